// The queues: a row for each pool, and how all of them have developed.
import { Help } from "../manual"
import { Empty, ErrorNote } from "../parts"
import type { Queue } from "../records"
import { CountCells, CountHeads, CountNotes, Forecast, Slots } from "./queue-counts"
import { QueueHistory } from "./queue-history"
import { isLong, oldestOf, queuePage, useQueues } from "./queue-state"

export function Queues() {
  const answer = useQueues()
  const all = answer.value

  return <>
    <div class="head"><h1>Queues</h1><span class="grow" /><Help page="web-ui#see-whether-a-queue-is-backed-up" /></div>
    {all && answer.error?.code !== "offline" && <ErrorNote error={answer.error} />}
    <div class="sheet">
      {all?.queues.length
        ? <table class="queues">
          <thead><tr><th>Pool</th><CountHeads /><th class="num">Busy slots</th><th>At this rate</th></tr></thead>
          <tbody>{backedUpFirst(all.queues, all.now).map(queue => <Row key={queue.id} queue={queue} now={all.now} />)}</tbody>
        </table>
        : <Empty answer={answer} what="queues">No pool has an executor or unfinished work.</Empty>}
    </div>
    {all && <CountNotes of={all} />}
    <QueueHistory title="All queues over time" />
  </>
}

function backedUpFirst(queues: Queue[], now: string): Queue[] {
  const rank = (queue: Queue) => isLong(oldestOf(queue), now) ? 0 : 1

  return queues.toSorted((a, b) => rank(a) - rank(b))
}

function Row({ queue, now }: { queue: Queue; now: string }) {
  return <tr>
    <td>
      <a class="text" href={queuePage(queue)} data-row>{queue.pool ?? "automations"}</a>
      {queue.pool && <small> {queue.tasks ? "tasks" : "stored code"}</small>}
    </td>
    <CountCells counts={queue} scope={{ pool: queue.id }} now={now} />
    <td class="num" data-label="Busy slots"><Slots queue={queue} /></td>
    <td data-label="At this rate"><Forecast counts={queue} queues={[queue]} now={now} /></td>
  </tr>
}
