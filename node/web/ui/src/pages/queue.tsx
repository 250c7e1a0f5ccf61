// One queue, or both queues of a pool: its counts, why work is blocked, its history, its functions and its executors.
import { Fact, Facts } from "../facts"
import { useOrder } from "../list"
import { Help } from "../manual"
import { Empty, ErrorNote, RefLink, useHeading } from "../parts"
import type { Queue, QueueExecutor, Queues } from "../records"
import { ExecutorLink } from "./executor-parts"
import { BlockedWork } from "./queue-blocked"
import { Count, CountCells, CountHeads, CountNotes, Forecast, Oldest } from "./queue-counts"
import { QueueHistory } from "./queue-history"
import { rateWords, targetOf, useQueues } from "./queue-state"

const kinds: Record<string, string> = { app: "tasks", code: "stored code" }

/** id is that of a queue, such as app:mail, or the name of a pool. */
export function QueuePage({ id }: { id: string }) {
  const answer = useQueues(id)
  const all = answer.value

  const [kind = "", pool = ""] = /^(app|code|automations):(.*)/.exec(id)?.slice(1) ?? ["", id] // the name of a pool may have colons
  const title = pool ? "Pool " + pool : "Automations"
  useHeading(title)

  return <>
    <div class="head">
      <h1>{title}</h1><span class="soft">{kinds[kind]}</span><span class="grow" />
      <a class="text" href={"/runs?pool=" + encodeURIComponent(id)}>Its runs</a><Help page="web-ui#see-whether-a-queue-is-backed-up" />
    </div>
    {all && answer.error?.code !== "offline" && <ErrorNote error={answer.error} />}
    {all?.queues.length
      ? <><Totals of={all} pool={id} /><CountNotes of={all} /><BlockedWork queues={all.queues} /></>
      : <div class="sheet"><Empty answer={answer} what="">This pool has no executor and no unfinished work.</Empty></div>}
    {(all || !answer.error) && <QueueHistory title="Over time" pool={id} />}
    {all?.queues.some(queue => queue.functions?.length) && <Functions of={all} />}
    {!!pool && !!all?.queues.length && <Executors queues={all.queues} />}
  </>
}

function Totals({ of: { total, queues, now }, pool }: { of: Queues; pool: string }) {
  const { arrivals_per_minute: arrivals, completions_per_minute: completions, window_ms: period } = total.forecast
  const scope = { pool }

  return <Facts>
    <Fact label="Due now"><Count state="due" of={total} scope={scope} /></Fact>
    <Fact label="Oldest"><Oldest counts={total} now={now} /></Fact>
    <Fact label="Running"><Count state="running" of={total} scope={scope} /></Fact>
    <Fact label="Retrying"><Count state="retrying" of={total} scope={scope} /></Fact>
    <Fact label="Blocked"><Count state="blocked" of={total} scope={scope} /></Fact>
    <Fact label="Due later"><Count state="later" of={total} scope={scope} /></Fact>
    <Fact label="Arrivals">{period > 0 && rateWords(arrivals)}</Fact>
    <Fact label="Completions">{period > 0 && rateWords(completions)}</Fact>
    <Fact label="At this rate"><Forecast counts={total} queues={queues} now={now} /></Fact>
  </Facts>
}

function Functions({ of: { queues, now } }: { of: Queues }) {
  const rows = queues.flatMap(queue => (queue.functions ?? []).map(counts => ({ id: targetOf(counts).id, name: targetOf(counts).name ?? "", counts, queue })))
  const order = useOrder(rows, row => -row.counts.due - row.counts.blocked, "")

  return <div class="sheet later"><h2 class="pad bare">Functions</h2>
    <table class="queues" {...order.hold}>
      <thead><tr><th>Name</th><CountHeads /><th>At this rate</th></tr></thead>
      <tbody>{order.list.map(({ id, counts, queue }) => <tr key={id}>
        <td><RefLink to={targetOf(counts)} /></td>
        <CountCells counts={counts} scope={{ pool: queue.id, function: id }} now={now} />
        <td data-label="At this rate"><Forecast counts={counts} queues={[queue]} now={now} /></td>
      </tr>)}</tbody>
    </table>
  </div>
}

function Executors({ queues }: { queues: Queue[] }) {
  const executors = queues.flatMap(queue => queue.executors ?? [])

  return <div class="sheet later"><h2 class="pad bare">Executors</h2>
    {executors.length
      ? <table class="queues">
        <thead><tr><th>Name</th><th>Runs</th><th class="num">Busy slots</th><th>Note</th></tr></thead>
        <tbody>{executors.map(executor => <ExecutorRow key={executor.name} of={executor} />)}</tbody>
      </table>
      : <p class="soft pad">{queues.some(queue => queue.executor_count) ? "Your token does not show executors." : "No executor serves this pool."}</p>}
  </div>
}

function ExecutorRow({ of }: { of: QueueExecutor }) {
  const notes = [of.drained && "drained, so it gets no new runs", of.shared && "also serves other pools", of.async_runs && `${of.async_runs} async runs without a slot`]

  return <tr>
    <td><ExecutorLink name={of.name} /></td>
    <td>{of.app ? "tasks of " + of.app : "stored code"}</td>
    <td class="num" data-label="Busy slots">{of.busy} of {of.slots}</td>
    <td class="soft">{notes.filter(Boolean).join("; ")}</td>
  </tr>
}
