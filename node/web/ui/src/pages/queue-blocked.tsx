// Why the work of a queue is blocked, and what starts it.
import type { ComponentChildren } from "preact"
import { addressOf, RefLink } from "../parts"
import type { Queue, QueueFunction } from "../records"
import { useShowMore } from "../show-more"
import { heldWords } from "./held"
import { runsIn } from "./queue-state"

const shownMax = 5

export function BlockedWork({ queues }: { queues: Queue[] }) {
  const all = queues.flatMap(queue => (queue.functions ?? []).filter(counts => counts.blocked > 0).map(counts => ({ queue, counts })))
  const { shown, more } = useShowMore(all, shownMax)
  if (!all.length) return null

  return <div class="sheet pad later"><h2>Why work is blocked</h2>
    {shown.map(({ queue, counts }) => <Blocked key={(counts.function ?? counts.automation)?.id} queue={queue} counts={counts} />)}
    {more}
  </div>
}

function Blocked({ queue, counts }: { queue: Queue; counts: QueueFunction }) {
  const target = (counts.function ?? counts.automation)!
  const reasons = Object.entries(counts.blocked_by ?? {})

  return <div class="line">
    <RefLink to={target} />
    <a class="text" href={runsIn("blocked", { pool: queue.id, function: target.id })}>{counts.estimated && "≈ "}{counts.blocked.toLocaleString("en")} blocked</a>
    {reasons.map(([reason, runs]) => <div class="cause" key={reason}>
      <b>{reasons.length > 1 && `${runs.toLocaleString("en")} × `}{heldWords({ reason })}.</b> {remedyOf(reason, queue, counts)}
    </div>)}
  </div>
}

function remedyOf(reason: string, queue: Queue, counts: QueueFunction): ComponentChildren {
  const itsPage = <a class="text" href={addressOf((counts.function ?? counts.automation)!.id)}>its page</a>
  const limit = <a class="text" href="/limits">limit</a>
  const executors = <a class="text" href="/executors">executors</a>

  switch (reason) {
    case "function_paused": return <>Resume it on {itsPage}.</>
    case "paused": return <>Resume the {limit} or the <a class="text" href="/rules">rule</a> that the blocked runs name.</>
    case "snoozed": return <>The work starts when the snooze ends. To end it sooner, open a blocked run.</>
    case "concurrency": case "group_concurrency": case "rate": case "group_rate": return <>The runs take turns. To start more, raise the {limit}.</>
    case "one_at_a_time": return <>A blocked run names the run that it waits for. Let that one end, or cancel it.</>
    case "no_executor": return <>Start an executor for the pool {queue.pool}{counts.app && <> with the application {counts.app}</>}. If one runs, a blocked run says what it is missing.</>
    case "drained": return <>End the drain of the {executors} or the cluster with <code>belfry cluster drain --undo</code>, after the maintenance.</>
    case "old_executor": return <>Upgrade the {executors} of this pool.</>
    case "preparing": return <>The work starts when they are ready. A blocked run shows the error if that fails.</>
    case "secrets_key": return <>Set the <a class="text" href="/secrets">secret</a> again, or restore secrets.key.</>
    case "restored": return <>Check the overdue work, then leave recovery mode as the notice above says.</>
    default: return <>Open a blocked run for the details.</>
  }
}
