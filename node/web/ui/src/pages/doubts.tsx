// Warnings that a backfill or a rerun may do work again.
import { now } from "../live"
import type { Doubt } from "../records"
import { useShowMore } from "../show-more"
import { momentIn, utc } from "../time"
import { shownZone } from "../zones"

const doubtsAtFirst = 5
const doubtsMax = 1000 // api.DoubtsMax

export const runId = /\b(run_[0-9A-Z]{26})\b/

/** Opens a new tab, so that a dialog stays open. */
export function RunLink({ id }: { id: string }) {
  return <a class="text mono" href={"/runs/" + id} target="_blank" rel="noreferrer">{id}</a>
}

/** zone is that of the schedule, if all doubts are about one. */
export function Doubts({ doubts, zone }: { doubts: Doubt[]; zone?: string }) {
  const { shown, more } = useShowMore(doubts, doubtsAtFirst)

  return <>
    <ul class="doubts words">{shown.map(({ time, run, reason }, n) => <li key={n}>
      {time && <><time dateTime={time} title={utc(time)}>{momentIn(shownZone(zone), time, now.peek())}</time>: </>}
      {reason}
      {run && <div><RunLink id={run} /></div>}
    </li>)}</ul>
    {more}
    {doubts.length >= doubtsMax && <p class="soft">This list ends after {doubtsMax.toLocaleString("en")} entries. Choose a shorter period to check the others.</p>}
  </>
}

/** The note of a response, with links to the runs that it names. */
export function Warnings({ note }: { note?: string }) {
  if (!note) return null

  return <div class="warning words" role="alert">{note.split("\n").map(line => <p key={line}>
    <b>Warning:</b> {line.split(runId).map((part, n) => n % 2 ? <RunLink key={n} id={part} /> : part)}.
  </p>)}</div>
}
