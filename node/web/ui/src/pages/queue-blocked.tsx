// Why the work of a queue is blocked, and what starts it.
import type { ComponentChildren } from "preact"
import { addressOf, RefLink } from "../parts"
import type { Queue, QueueFunction } from "../records"
import { useShowMore } from "../show-more"
import { useCluster } from "./cluster-status"
import { DrainAction } from "./drain"
import { ExecutorLink } from "./executor-parts"
import { heldWords } from "./held"
import { runsIn, targetOf } from "./queue-state"

const shownMax = 5

export function BlockedWork({ queues }: { queues: Queue[] }) {
  const all = queues.flatMap(queue => (queue.functions ?? []).flatMap(counts => Object.keys(counts.blocked_by ?? {}).sort().map(reason => ({ queue, counts, reason }))))
  const { shown, more } = useShowMore(all, shownMax)
  if (!all.length) return null

  return <div class="sheet pad later"><h2>Why work is blocked</h2>
    {shown.map(one => <Blocked key={targetOf(one.counts).id + one.reason} {...one} />)}
    {more}
  </div>
}

function Blocked({ queue, counts, reason }: { queue: Queue; counts: QueueFunction; reason: string }) {
  const runs = counts.blocked_by![reason]!.toLocaleString("en")

  return <div class="line">
    <span class="words"><RefLink to={targetOf(counts)} />: <b>{heldWords({ reason })}</b></span>
    <a class="text" href={runsIn(reason, { pool: queue.id, function: targetOf(counts).id })}>{counts.estimated && "≈ "}{runs} blocked</a>
    <div class="cause">{remedyOf(reason, queue, counts)}</div>
  </div>
}

function remedyOf(reason: string, queue: Queue, counts: QueueFunction): ComponentChildren {
  const itsPage = <a class="text" href={addressOf(targetOf(counts).id)}>its page</a>
  const limit = <a class="text" href="/limits">limit</a>
  const executors = <a class="text" href="/executors">executors</a>

  switch (reason) {
    case "function_paused": return <>Resume it on {itsPage}.</>
    case "paused": return <>Resume the {limit} or the <a class="text" href="/rules">rule</a> that the blocked runs name.</>
    case "snoozed": return <>The work starts when the snooze ends. To end it sooner, open a blocked run.</>
    case "concurrency": case "group_concurrency": case "rate": case "group_rate": return <>The runs take turns. To start more, raise the {limit}.</>
    case "one_at_a_time": return <>A blocked run names the run that it waits for. Let that one end, or cancel it.</>
    case "no_executor": return <>Start an executor for the pool {queue.pool}{counts.app && <> with the application {counts.app}</>}. If one runs, a blocked run says what it is missing.</>
    case "drained": return <EndDrains queue={queue} />
    case "old_executor": return <>Upgrade the {executors} of this pool.</>
    case "preparing": return <>The work starts when they are ready. A blocked run shows the error if that fails.</>
    case "secrets_key": return <>Set the <a class="text" href="/secrets">secret</a> again, or restore secrets.key.</>
    case "restored": return <>Check the overdue work, then leave recovery mode as the notice above says.</>
    default: return <>Open a blocked run for the details.</>
  }
}

function EndDrains({ queue }: { queue: Queue }) {
  const cluster = useCluster().value
  if (!cluster) return null
  if (cluster.drained) return <>The whole cluster is drained. <DrainAction drained /></>

  const drained = queue.executors?.filter(executor => executor.drained) ?? []
  if (!drained.length) return <>After the maintenance, end the drain of its <a class="text" href="/executors">executors</a>.</>

  return <>{drained.map(({ name }) => <div key={name}><ExecutorLink name={name} /> is drained. <DrainAction name={name} drained /></div>)}</>
}
