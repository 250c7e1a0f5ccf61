// The history of a queue. It has its own request, so the counts above it never wait for it.
import { ask } from "../api"
import { Choice } from "../list"
import { useAnswer, usePace, useReloading } from "../live"
import { Empty, ErrorNote } from "../parts"
import type { QueueHistoryView } from "../records"
import { place } from "../route"
import { age, moment } from "../time"
import { QueueChart } from "./queue-chart"
import { HistoryBegins } from "./retention"

const periods: Record<string, string> = { "10": "The last 10 minutes", "": "The last hour", "360": "The last 6 hours", "1440": "The last 24 hours", "10080": "The last 7 days" }

const askAgain = 5000 // ms

/** Without a pool, it has all work. */
export function QueueHistory({ title, pool }: { title: string; pool?: string }) {
  const chosen = place.value.query.get("minutes") ?? ""
  const minutes = Number(Object.hasOwn(periods, chosen) && chosen || 60)

  // The period moves with each request. As a part of the input, it would make each one a new question.
  const askUntilNow = (name: string, _input: object, signal: AbortSignal) =>
    ask<QueueHistoryView>(name, { pool, since: new Date(Date.now() - minutes * 60_000 + 1000).toISOString() }, signal)
  const answer = useAnswer("run.queue_history", { pool, minutes }, [], askUntilNow)
  const history = answer.value
  useReloading(answer, askAgain)
  usePace(history?.scanned)

  return <div class="sheet pad later">
    <div class="head"><h2>{title}</h2>{history && <BackedUp history={history} />}<span class="grow" /><Choice name="minutes" label="Period" options={periods} /></div>
    {history?.history_since && <HistoryBegins from={history.since} />}
    {history && answer.error?.code !== "offline" && <ErrorNote error={answer.error} />}
    {history?.steps.some(step => step.arrived || step.ended || step.backlog)
      ? <QueueChart history={history} />
      : <Empty answer={answer} what="">No work became due or ended in this period.</Empty>}
  </div>
}

function BackedUp({ history: { backed_up_since: began, since, until } }: { history: QueueHistoryView }) {
  if (!began) return <span>Not backed up now</span>

  const time = moment(began, +new Date(until), false)
  return <b class="late">{began < since ? `Backed up since ${time} or earlier` : `Backed up since ${time}, for ${age(+new Date(until) - +new Date(began))}`}</b>
}
