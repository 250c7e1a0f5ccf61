// The state of the queues, which the Timeline, Queues and Runs share.
import { useAnswer, useReloading } from "../live"
import type { Queue, QueueCounts, QueueFunction, Queues, TimelineRow } from "../records"

export const askAgain = 2000 // ms

/** Work that has been due for fewer ms is on its way to a slot. It is api.BackedUpAfter. */
const backedUpAfter = 5000

/** Asks at an interval, and not after changes: work becomes due, and executors come and go, without an event. */
export function useQueues(pool?: string) {
  const answer = useAnswer<Queues>("run.queues", { pool })
  useReloading(answer, askAgain)
  return answer
}

/** Whether work that is due since a time has waited long enough to be worth a look. */
export const isLong = (since: string | undefined, now: string | number) => !!since && +new Date(now) - +new Date(since) >= backedUpAfter

/** Whether the due times of a schedule wait for an earlier run. They are no runs yet, so no queue counts them. */
export const isBehind = (row: TimelineRow, now: string) => !!row.trigger && isLong(row.next, now)

/** Since when the oldest due or blocked work has been due. */
export const oldestOf = (counts: QueueCounts) => [counts.oldest_due, counts.oldest_blocked].filter(Boolean).sort()[0]

export const targetOf = (counts: QueueFunction) => (counts.function ?? counts.automation)!

export const queuePage = (queue: Queue) => "/queues/" + queue.id.replaceAll("/", "%2F")

/** The name of a pool. If its tasks and its stored code both have a queue, it says which one this is. */
export function queueName(queue: Queue, all: Queue[]): string {
  if (!queue.pool) return "automations"

  const isAmbiguous = all.some(other => other.pool === queue.pool && other !== queue)
  return isAmbiguous ? `${queue.pool} (${queue.tasks ? "tasks" : "stored code"})` : queue.pool
}

/** Filters of the page Runs. */
export interface RunScope { pool?: string; function?: string }

/** The address of the runs that a count has. state is "running", or that of run.list. */
export function runsIn(state: string, scope: RunScope = {}): string {
  return "/runs?" + new URLSearchParams({ ...state === "running" ? { status: "Processing" } : { status: "Queued", state }, ...scope }).toString()
}

/** The forecast of a backlog, such as "gone in about 12 min". */
export function forecastWords(counts: QueueCounts, now: string): string {
  const { trend, stopped, done_at: done, arrivals_per_minute: arrivals, completions_per_minute: completions } = counts.forecast
  if (!isLong(oldestOf(counts), now)) return "keeps up"

  switch (trend) {
    case "draining": return "gone in " + roughly(+new Date(done!) - +new Date(now)) + (stopped ? `, except ${stopped.toLocaleString("en")} blocked` : "")
    case "growing": return `grows by ${rateWords(arrivals - completions)}`
    case "steady": return "stays at this size"
    case "waiting": return "no run has ended lately"
    case "stalled": return counts.due + counts.blocked > (stopped ?? 0) ? "stalled: no run ends" : "stalled: all blocked"
    default: return "too early to tell"
  }
}

/** "40 a minute", or "12 an hour" for a slow rate. */
export function rateWords(perMinute: number): string {
  const isSlow = perMinute > 0 && perMinute < 1
  return isSlow ? `${Math.ceil(perMinute * 60)} an hour` : `${Math.round(perMinute).toLocaleString("en")} a minute`
}

/** A forecast is too rough for a second unit. */
function roughly(ms: number): string {
  const minutes = ms / 60_000
  if (minutes < 1) return "under a minute"
  if (minutes < 100) return `about ${Math.round(minutes)} min`

  const hours = Math.round(minutes / 60)
  return hours < 48 ? `about ${hours} h` : `about ${Math.round(hours / 24).toLocaleString("en")} days`
}
