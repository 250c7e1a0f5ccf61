// What one can do with schedules, in the list and on the page of one.
import { ask, each, type Run, type Trigger } from "../api"
import { DataField } from "../data-form"
import { readUntil, untilField } from "../fields"
import { now } from "../live"
import { Action, askFirst, askToDelete, count, type Fields, json, readData, pauseReasonField, say } from "../parts"
import { go } from "../route"
import { actsFor, changesData } from "../session"
import { useShowMore } from "../show-more"
import { scheduleTitle } from "../title"
import { backfills } from "./schedule-backfill"

const one = (triggers: Trigger[]) => triggers.length === 1
const named = (triggers: Trigger[]) => one(triggers) ? scheduleTitle(triggers[0]!) : count(triggers.length, "schedule")
const tell = (left: number) => say(`${count(left, "schedule")} to go…`)

export const actsForAll = (triggers: Trigger[]) => triggers.every(t => actsFor(t.running_user))

const clockAheadMax = 10_000 // ms, as in node/command

/** An active schedule waits if the clock was ahead when it ran last. */
export const waits = (t: Trigger) => t.active && +new Date(t.decided_up_to ?? 0) > Date.now() + clockAheadMax
export const resumable = (t: Trigger) => !t.active || waits(t)

const lateMin = 3000 // ms: a run that is on time may take this long to show

/** Whether times of a schedule are due and wait for a run to end. */
export const behind = (t: Trigger) => t.active && (t.overlap === "queue" || t.catch_up === "all") && !!t.next_run && +new Date(t.next_run) < now.value - lateMin

export async function resume(triggers: Trigger[]): Promise<void> {
  await each(triggers.filter(resumable), t => ask("trigger.resume", { id: t.id }), tell)
  say(`${named(triggers)} ${one(triggers) ? "is" : "are"} resumed`)
}

const listedMax = 12

/** What the schedules are, and what is said of one alone. */
function Which({ triggers, alone }: { triggers: Trigger[]; alone: string }) {
  const { shown, more } = useShowMore(triggers, listedMax)
  if (one(triggers)) return <>{alone}</>
  return <>
    {shown.map(t => <p key={t.id}>{t.name}{t.key && <small> {t.key}</small>}{!t.active && <small> paused{t.pause_reason && `: “${t.pause_reason}”`}</small>}</p>)}
    {more}
  </>
}

export function askResume(triggers: Trigger[]): void {
  askFirst({
    manual: "schedules#pause-and-resume",
    title: `Resume ${named(triggers)}?`, yes: "Resume", act: () => resume(triggers),
    says: <Which triggers={triggers} alone={`It runs again when it is due: ${triggers[0]!.words ?? triggers[0]!.cron_schedule}.`} />,
  })
}

export function askRun(triggers: Trigger[]): void {
  const run = async () => {
    await each(triggers, t => ask("trigger.run", { id: t.id }), tell)
    say(`${named(triggers)} ${one(triggers) ? "runs" : "run"} now`)
  }
  askFirst({ manual: "schedules#run-it-now", title: `Run ${named(triggers)} now?`, yes: "Run now", act: run, says: <Which triggers={triggers} alone="It runs once now, in addition to its due times." /> })
}

export function askPause(triggers: Trigger[]): void {
  const pause = async (fields: Fields) => {
    await each(triggers.filter(t => t.active), t => ask("trigger.pause", { id: t.id, reason: fields.reason, ...readUntil(fields) }), tell)
    say(`${named(triggers)} ${one(triggers) ? "is" : "are"} paused`)
  }
  const says = "The schedule starts no runs during the pause. Runs in progress continue."
    + (triggers.some(behind) ? " Due times that are waiting for an earlier run are skipped." : "")
    + (triggers.some(backfills) ? " A run of the backfill that is already queued still starts." : "")
  askFirst({ manual: "schedules#pause-and-resume", title: `Pause ${named(triggers)}?`, yes: "Pause", act: pause, fields: error => <>{pauseReasonField(error)}{actsForAll(triggers) && untilField(error)}</>, says })
}

/** Shows whether a schedule is active. A click pauses or resumes it. */
export function Switch({ trigger: t, shortcut }: { trigger: Trigger; shortcut?: string }) {
  return <Action needs="trigger.pause" runsAs={t.active ? undefined : t.running_user} on={t.active} label={`${scheduleTitle(t)} is active`} shortcut={shortcut} act={() => t.active ? askPause([t]) : askResume([t])} />
}

/** Runs a schedule now with other data, once. */
export function RunWith({ trigger: t }: { trigger: Trigger }) {
  if (!changesData()) return null

  const run = async ({ data, overlap }: Fields) => {
    const edited = data !== json(t.data) // without data, the node copies it byte for byte
    const run = await ask<Run>("trigger.run", { id: t.id, ...(edited && { data: readData(data!) }), ...(overlap && { overlap }) })
    go("/runs/" + run.id)
  }
  const fields = (error?: import("../api").ApiError) => <>
    <DataField data={t.data} target={(t.function ?? t.automation)?.id} error={error} />
    <p><label><input type="checkbox" name="overlap" value="allow" /> Also if another run has not ended</label></p>
  </>
  return <Action needs="trigger.run" runsAs={t.running_user} act={() => askFirst({ manual: "schedules#run-it-now", title: `Run ${t.name} now?`, yes: "Run now", act: run, fields })}>Run with other data…</Action>
}

export function Delete({ trigger: t }: { trigger: Trigger }) {
  return <Action needs="trigger.delete" runsAs={t.running_user} danger act={() => askToDelete("trigger", t, "It will not run again. Its past runs stay in the list of runs, and you can restore the schedule.")}>Delete…</Action>
}
