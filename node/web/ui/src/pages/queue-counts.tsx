// The counts of a queue or of one of its functions. Each links to the runs that it counts.
import { addressOf } from "../parts"
import type { Queue, QueueCounts, Queues } from "../records"
import { age, moment } from "../time"
import { forecastWords, isLong, oldestOf, queuePage, type RunScope, runsIn } from "./queue-state"

export function CountHeads() {
  return <><th class="num">Due now</th><th>Oldest</th><th class="num">Running</th><th class="num">Retrying</th><th class="num">Blocked</th></>
}

export function CountCells({ counts, scope, now }: { counts: QueueCounts; scope: RunScope; now: string }) {
  return <>
    <td class="num" data-label="Due now"><Count state="due" of={counts} scope={scope} /></td>
    <td data-label="Oldest"><Oldest counts={counts} now={now} /></td>
    <td class="num" data-label="Running"><Count state="running" of={counts} scope={scope} /></td>
    <td class="num" data-label="Retrying"><Count state="retrying" of={counts} scope={scope} /></td>
    <td class="num" data-label="Blocked"><Count state="blocked" of={counts} scope={scope} /></td>
  </>
}

export function Count({ state, of, scope }: { state: "due" | "blocked" | "running" | "retrying" | "later"; of: QueueCounts; scope: RunScope }) {
  if (!of[state]) return <span class="none">0</span>

  const text = (of.estimated && (state === "due" || state === "blocked") ? "≈ " : "") + of[state].toLocaleString("en")
  return <a class="text" href={runsIn(state, scope)} aria-label={`${text} ${state}`}>{text}</a>
}

export function Oldest({ counts, now }: { counts: QueueCounts; now: string }) {
  const since = oldestOf(counts)
  if (!since) return <span class="none">–</span>

  return <a class="text whole" href={addressOf(counts.oldest_id ?? "")} title={"Due at " + moment(since, +new Date(now))}>{age(+new Date(now) - +new Date(since))}</a>
}

export function Slots({ queue }: { queue: Queue }) {
  if (!queue.pool) return <span class="none">–</span>
  if (!queue.executor_count) return <span class={queue.blocked ? "bad" : "none"}>no executor</span>

  return <>
    <a class="text" href={queuePage(queue)}>{queue.busy} of {queue.slots}</a>
    {queue.async_runs && <span class="whole">, and {queue.async_runs.toLocaleString("en")} async</span>}
    {queue.shared && <small> shared</small>}
  </>
}

/** Only a backlog that will not go by itself stands out. The counts are those of the queues, or a part of them. */
export function Forecast({ counts, queues, now }: { counts: QueueCounts; queues: Queue[]; now: string }) {
  const isBackedUp = isLong(oldestOf(counts), now)
  const isServed = queues.every(queue => !queue.pool || queue.executor_count)
  if (!isBackedUp && !isServed) return <span class="none">–</span>

  const tones: Record<string, [icon: string, colour: string]> = { growing: ["↗", "late"], stalled: ["■", "bad"], draining: ["↘", ""], steady: ["→", ""] }
  const [icon, colour] = isBackedUp ? tones[counts.forecast.trend] ?? ["○", ""] : ["✓", "ok"]
  const basis = counts.forecast.window_ms ? `By the last ${age(counts.forecast.window_ms)}` : undefined

  return <span class={"st " + colour} title={basis}><i aria-hidden="true">{icon}</i>{forecastWords(counts, now)}</span>
}

/** Says where the counts are not exact. */
export function CountNotes({ of }: { of: Queues }) {
  return <>
    {of.incomplete && <p role="status">The node has just started and is still loading due work, so the backlog may be larger.</p>}
    {of.total.estimated && <p class="soft">≈ A sample has divided this work into due and blocked. The sum of both is exact.</p>}
  </>
}
