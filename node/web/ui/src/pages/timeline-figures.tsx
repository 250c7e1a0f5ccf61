// The four figures with which the Timeline opens. Each has two lines of details, so that nothing below them moves.
import type { ComponentChildren } from "preact"
import { count } from "../parts"
import type { Queue, Queues, TimelineView } from "../records"
import { age } from "../time"
import { isBehind, isLong, oldestOf, queueName, queuePage, runsIn, useQueues } from "./queue-state"
import { cutAt } from "./retention"

const number = (n: number) => n.toLocaleString("en")

/** range is the time before and after now, such as "6 h". */
export function Figures({ timeline, range }: { timeline?: TimelineView; range: string }) {
  const { value: queues, error } = useQueues()
  const behind = timeline?.rows.filter(row => isBehind(row, timeline.now)).length ?? 0

  return <ul class="figures" aria-label="Summary">
    {timeline ? <Failed timeline={timeline} range={range} /> : <Figure name="failed" to="/runs?status=Failed" />}
    {queues ? <Late queues={queues} behind={behind} /> : <Figure name="late" to="/queues" first={error && "unknown at the moment"} />}
    <Figure name="running" value={queues?.total.running ?? timeline?.running} to={runsIn("running")} first={<a class="text" href="/executors">on which executors</a>} />
    {timeline ? <Upcoming timeline={timeline} range={range} retrying={queues?.total.retrying} /> : <Figure name="upcoming" to="#chart" />}
  </ul>
}

interface FigureProps { name: string; value?: number; to: string; tone?: string; first?: ComponentChildren; second?: ComponentChildren }

function Figure({ name, value, to, tone, first, second }: FigureProps) {
  return <li class="sheet">
    <a href={to} class={tone}><b>{value === undefined ? "…" : number(value)}</b> {name}</a>
    <small>{first}</small>{" "}
    <small>{second}</small>
  </li>
}

function Failed({ timeline: t, range }: { timeline: TimelineView; range: string }) {
  const runs = `/runs?range=between&since=${t.since}&until=${t.until}`
  const all = <a class="text" href={runs + "&by=created"}>{count(t.runs, "run")}</a>

  return <Figure name="failed" value={t.failed} to={runs + "&status=Failed"} tone={t.failed ? "bad" : ""}
    first={cutAt.value > t.since ? "since history begins" : "in the last " + range} second={<>{all} began</>} />
}

/** behind counts the schedules whose due times wait. */
function Late({ queues: { now, total, queues, incomplete }, behind }: { queues: Queues; behind: number }) {
  const late = total.due + total.blocked
  const oldest = oldestOf(total)
  if (incomplete) return <Figure name="late" value={late} to="/queues" first="or more: still counting" />

  const blocked = total.blocked > 0 && <a class="text" href={runsIn("blocked")}>{number(total.blocked)} blocked</a>
  if (!late || !isLong(oldest, now)) {
    const calm = late ? "due for seconds only" : "the queues keep up"
    const schedules = behind > 0 && <a class="text late" href="#chart">{count(behind, "schedule")} behind</a>
    return <Figure name="late" value={late} to="/queues" first={schedules || calm} second={blocked} />
  }

  const lateQueues = queues.filter(lateIn).sort((a, b) => lateIn(b) - lateIn(a))
  const blocking = queues.filter(queue => queue.blocked > 0)
  const where = blocking.length > 1 ? ` in ${blocking.length} queues` : blocking.map(queue => lateQueues.length > 1 ? " in " + queueName(queue, queues) : "")

  return <Figure name="late" value={late} to="/queues" tone="late"
    first={<>oldest {age(+new Date(now) - +new Date(oldest!))}{blocked && <span class="less">; {blocked}{where}</span>}</>}
    second={<LateQueues late={lateQueues} all={queues} />} />
}

const lateIn = (queue: Queue) => queue.due + queue.blocked

/** "in pool mail", "91 in pool mail, 2 in gpu", or "91 in pool mail, 5 in 3 others". late has the largest first. */
function LateQueues({ late: [largest, ...others], all }: { late: Queue[]; all: Queue[] }) {
  if (!largest) return null

  const link = (queue: Queue) => <a class="text" href={queuePage(queue)}>{queueName(queue, all)}</a>
  const inLargest = <>in {largest.pool && "pool "}{link(largest)}</>
  if (!others.length) return inLargest

  const rest = others.reduce((sum, queue) => sum + lateIn(queue), 0)
  return <>{number(lateIn(largest))} {inLargest}, {number(rest)} in {others.length === 1 ? link(others[0]!) : <a class="text" href="/queues">{others.length} others</a>}</>
}

/** The due times of schedules are no records, so only the chart shows all upcoming starts. */
function Upcoming({ timeline: t, range, retrying = 0 }: { timeline: TimelineView; range: string; retrying?: number }) {
  const upcoming = t.due - (t.due_late ?? 0)
  const items = t.upcoming_items ?? 0
  const itemList = `/items?status=Queued&built_in=true&due=between&due_after=${new Date(+new Date(t.now) + 1).toISOString()}&due_before=${t.until}`

  return <Figure name="upcoming" value={upcoming} to={upcoming === items ? itemList : "#chart"} first={"in the next " + range} second={<>
    {items > 0 && <a class="text" href={itemList}>{count(items, "item")}</a>}
    {items > 0 && retrying > 0 && ", "}
    {retrying > 0 && <a class="text" href={runsIn("retrying")}>{number(retrying)} retrying</a>}
  </>} />
}
