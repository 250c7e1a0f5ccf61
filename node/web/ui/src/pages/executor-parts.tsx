// The facts of an executor, which its page, the list of executors and the Timeline share.
import { now, useAnswer, useReloading } from "../live"
import type { AppRelease, Executor, ExecutorRun, Executors } from "../records"
import { age, span } from "../time"

const askAgain = 2000 // ms; no event tells of heartbeats

export function useExecutors(input: { name?: string; limit?: number; per_executor?: number }) {
  const answer = useAnswer<Executors>("cluster.executors", input, ["cluster"])
  useReloading(answer, askAgain)
  return answer
}

export const ExecutorLink = ({ name }: { name: string }) => <a class="text mono" href={"/executors/" + encodeURIComponent(name)}>{name}</a>

export const isSilent = (e: Executor) => !e.alive || !!e.silent_ms

export const runCount = (e: Executor) => e.runs.length + (e.more_runs ?? 0)

export function stateOf(e: Executor): [icon: string, words: string, colour: string] {
  const isIdle = !runCount(e) && !e.starting

  if (e.stopping && (isIdle || !isSilent(e))) return ["◔", "stopping", "soft"]
  if (isSilent(e)) return ["✕", e.silent_ms ? `silent for ${age(e.silent_ms)}` : "silent", "bad"]
  if (e.drained) return ["⊘", isIdle ? "drained" : "draining", "soft"]
  if (e.app && !e.tasks) return ["✕", "has no tasks", "bad"]
  if (e.reload_failed) return ["✕", "reload failed", "bad"]
  return ["✓", "alive", "ok"]
}

export function State({ of }: { of: Executor }) {
  const [icon, words, colour] = stateOf(of)
  return <span class={"st " + colour}><i aria-hidden="true">{icon}</i>{words}</span>
}

/** The last heartbeat of a silent executor is too old to show its slots. */
export function Slots({ of: e }: { of: Executor }) {
  if (isSilent(e)) return <span class="soft">unknown</span>
  return <><span class="whole">{e.busy} of {e.slots} busy</span>{!!e.async_runs && <span class="whole">, and {e.async_runs} async</span>}</>
}

/** Whether its tasks are those of the last apply. */
export function TasksMark({ of: { tasks, task } }: { of: AppRelease }) {
  if (tasks === "applied") return <span class="ok">tasks as applied</span>
  if (!tasks) return null
  return <span class="differs" title={task}>{tasks === "differ" ? "tasks differ from the applied ones" : "has tasks that are not applied"}</span>
}

/** For how long a run has been on its executor. */
export function Duration({ run, on }: { run: ExecutorRun; on: Executor }) {
  const colour = run.may_hang || isSilent(on) ? "bad" : "busy"
  return <span class={"mono whole " + colour}>{age(now.value - Date.parse(run.since))}</span>
}

/** The version beside a run is that of its executor, which may have reloaded since the run began. */
export function EarlierCode({ run }: { run: ExecutorRun }) {
  return run.before_reload ? <> <small class="differs">runs the code from before the last reload</small></> : null
}

/** Why a run may be stuck, if Belfry knows a reason. */
export function Doubt({ run, on }: { run: ExecutorRun; on: Executor }) {
  if (isSilent(on)) return <small class="bad doubt">Its executor is silent, so its state is unknown.</small>
  if (!run.may_hang) return null
  return <small class="bad doubt">May hang: {run.slowest_ms ? `recent runs took at most ${span(run.slowest_ms)}` : "it has no timeout, and no earlier run has completed"}.</small>
}
