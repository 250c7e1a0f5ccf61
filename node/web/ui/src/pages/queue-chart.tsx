// How a queue has developed: its backlog, its delay, and what arrived and ended, on one axis of time.
import type { ComponentChildren } from "preact"
import { useLayoutEffect, useRef, useState } from "preact/hooks"
import { now } from "../live"
import type { QueueHistoryView, QueueStep } from "../records"
import { age, moment, span } from "../time"
import { axis, axisLabel, left } from "./time-axis"

const height = 64 // pixels

const number = (n: number) => n.toLocaleString("en")
const sum = (values: number[]) => values.reduce((all, value) => all + value, 0)

/** The last interval has only begun, so its counts would look like a drop. */
const whole = (counts: number[]) => counts.slice(0, -1).some(n => n > 0) ? counts.slice(0, -1) : counts

export function QueueChart({ history }: { history: QueueHistoryView }) {
  const drawing = useRef<HTMLDivElement>(null)
  const [width, setWidth] = useState(600)
  useLayoutEffect(() => { if (drawing.current) setWidth(drawing.current.clientWidth) }) // it follows the window with each response

  const { steps, step_ms: length } = history
  const from = +new Date(history.since)
  const to = +new Date(history.until)
  const x = (at: number) => (Math.min(at, to) - from) / Math.max(1, to - from) * width
  const edges = [...steps.map(step => x(+new Date(step.from))), width]

  const backlog = steps.map(step => step.backlog)
  const delay = steps.map(step => step.delay_ms)
  const arrived = steps.map(step => step.arrived)
  const ended = steps.map(step => step.ended)
  const busiest = Math.max(...arrived, ...ended)

  const shaded = steps.map((step, n) => step.unknown_waits ? `M${edges[n]!} 0H${edges[n + 1]!}V${height}H${edges[n]!}Z` : "").join("")
  const unknown = shaded && <path class="unknown" d={shaded} />

  const began = history.backed_up_since && +new Date(history.backed_up_since)
  const overlay = <>
    {!!began && began > from && <line class="began" x1={x(began)} x2={x(began)} y1="0" y2={height} />}
    {steps.map((step, n) => <rect key={step.from} x={edges[n]} width={edges[n + 1]! - edges[n]!} height={height}><title>{described(step)}</title></rect>)}
  </>

  return <div class="queue-chart">
    <Panel width={width} title="Backlog" says="due work that has not started" top={number(Math.max(...backlog))}>
      {unknown}<path class="area" d={stairs(edges, backlog) + `V${height}H0Z`} /><path class="solid" d={stairs(edges, backlog)} />{overlay}
    </Panel>
    <Panel width={width} title="Delay" says="the longest wait for a start" top={span(Math.max(...delay))}>
      {unknown}<path class="solid" d={stairs(edges, delay)} />{overlay}
    </Panel>
    <Panel width={width} title="Arrivals and completions" top={`${number(busiest)} in ${age(length)}`}
      says={<><span class="whole"><i class="dashed" /> {number(sum(arrived))} became due</span> <span class="whole"><i class="solid" /> {number(sum(ended))} ended for good</span></>}>
      <path class="solid" d={stairs(edges, whole(ended), busiest)} /><path class="dashed" d={stairs(edges, whole(arrived), busiest)} />{overlay}
    </Panel>
    <div class="axis" ref={drawing} aria-hidden="true">
      {axis(from, to, width).filter(time => x(time) > 20 && x(time) < width - 55).map(time => <span key={time} ref={left(x(time))}>{axisLabel(time, to - from)}</span>)}
      <b>now</b>
    </div>
    {shaded && <p><small>In the grey periods, the backlog and the delay may have been higher. Belfry keeps only the first and the last wait of a run with retries or steps.</small></p>}
    <Numbers steps={steps} />
  </div>
}

/** A line that has each value for the width of its interval. most is the value at the top. */
function stairs(edges: number[], values: number[], most = Math.max(...values)): string {
  const y = (value: number) => (height - 1 - value / Math.max(1, most) * (height - 2)).toFixed(1)

  return `M0 ${y(values[0]!)}` + values.map((value, n) => `V${y(value)}H${edges[n + 1]!.toFixed(1)}`).join("")
}

/** top is the value at the upper edge of the drawing. */
function Panel({ width, title, says, top, children }: { width: number; title: string; says: ComponentChildren; top: string; children: ComponentChildren }) {
  return <figure>
    <figcaption><b>{title}</b><small>{says}</small><small>up to {top}</small></figcaption>
    <svg height={height} viewBox={`0 0 ${width} ${height}`} preserveAspectRatio="none" aria-hidden="true">{children}</svg>
  </figure>
}

const backlogOf = (step: QueueStep) => number(step.backlog) + (step.unknown_waits ? " or more" : "")

function described(step: QueueStep): string {
  return `${moment(step.from, now.peek())}: backlog ${backlogOf(step)}, delay ${span(step.delay_ms)}, ${number(step.arrived)} became due, ${number(step.ended)} ended`
}

/** The chart as text. It leaves out the intervals in which the queue was idle. */
function Numbers({ steps }: { steps: QueueStep[] }) {
  const [isOpen, setOpen] = useState(false)
  const active = steps.filter(step => step.arrived || step.ended || step.backlog || step.delay_ms || step.unknown_waits).toReversed()

  return <details onToggle={event => setOpen(event.currentTarget.open)}>
    <summary>Show as a table</summary>
    {isOpen && <table class="cells">
      <thead><tr><th>From</th><th class="num">Backlog</th><th class="num">Delay</th><th class="num">Arrived</th><th class="num">Ended</th></tr></thead>
      <tbody>{active.map(step => <tr key={step.from}>
        <td>{moment(step.from, now.peek())}</td>
        <td class="num">{backlogOf(step)}</td>
        <td class="num">{span(step.delay_ms)}</td>
        <td class="num">{number(step.arrived)}</td>
        <td class="num">{number(step.ended)}</td>
      </tr>)}</tbody>
    </table>}
  </details>
}
