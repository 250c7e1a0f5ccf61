// Where the old times of a schedule would end after a change, and where the new ones would begin.
import { useEffect, useState } from "preact/hooks"
import type { Trigger } from "../api"
import { now, useAnswer } from "../live"
import { sentenceOf } from "../parts"
import type { Seam } from "../records"
import { momentIn } from "../time"
import { cityOf, shownZone } from "../zones"

const typingPause = 200 // ms

/** Asks with a dry run. change has the fields of the update, and may be empty. */
export function useSeam(id: string, change: object): Seam | undefined {
  const typed = JSON.stringify(change)
  const [asked, setAsked] = useState(typed)
  useEffect(() => {
    const timer = setTimeout(() => setAsked(typed), typingPause)
    return () => clearTimeout(timer)
  }, [typed])

  return useAnswer<Trigger>("trigger.update", asked === "{}" ? undefined : { ...JSON.parse(asked), id, dry_run: true }).value?.seam
}

/** zone is the schedule's after the change. */
export function SeamNote({ trigger: t, change, zone }: { trigger: Trigger; change: object; zone: string }) {
  const seam = useSeam(t.id, change)
  if (!seam) return null

  const shown = (at: string | undefined, of: string) => at ? `${momentIn(shownZone(of), at, now.peek())} (${cityOf(shownZone(of))})` : "none"
  return <>
    <p class="soft">Last run before this change: {shown(seam.last, t.time_zone)}. First run after it: {shown(seam.next, zone)}.</p>
    {seam.warning && <div class="warning" role="alert"><p>{sentenceOf(seam.warning)}</p></div>}
  </>
}
