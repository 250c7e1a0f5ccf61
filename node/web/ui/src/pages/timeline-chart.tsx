// Past runs and future starts on one axis, with a line for now.
import { useLayoutEffect, useRef, useState } from "preact/hooks"
import { now } from "../live"
import { count } from "../parts"
import { may } from "../session"
import { age, moment, timeOfDay } from "../time"
import type { TimelineRow, TimelineView } from "../records"
import { BuiltInFold, showsBuiltIn } from "./built-in"
import { isBehind, isLong } from "./queue-state"
import { axis, axisLabel, left } from "./time-axis"

/** Runs that are one mark. */
interface Past { from: string; count: number; failed?: number; canceled?: number; run?: string }

const markWidth = 7, markEvery = 9 // pixels: people must see and hit a mark

/** Marks that would touch become one: those of one slot. */
function joined<M extends Past>(marks: M[], slotOf: (at: string) => number): M[] {
  const slots = new Map<number, M>()
  for (const mark of marks) {
    const at = slotOf(mark.from), other = slots.get(at)
    slots.set(at, !other ? mark : {
      ...mark, from: other.from < mark.from ? other.from : mark.from, count: other.count + mark.count, run: undefined,
      failed: (other.failed ?? 0) + (mark.failed ?? 0), canceled: (other.canceled ?? 0) + (mark.canceled ?? 0),
    })
  }
  return [...slots.values()]
}

/** Where the drawing begins: a node without runs in the first hours needs no room for them. */
function begin(t: TimelineView): number {
  const since = +new Date(t.since), until = +new Date(t.until)
  const first = Math.min(...t.rows.flatMap(row => [...row.past.map(p => +new Date(p.from)), ...row.running.map(r => +new Date(r.started_date))]))
  return Math.max(since, Math.min(first, (since + until) / 2 - (until - since) / 12))
}

/** The row of a built-in task shows only if something is wrong with it. */
const isFoldable = (row: TimelineRow) => row.built_in && !row.late && !row.past.some(p => p.failed)

export function Chart({ timeline: t }: { timeline: TimelineView }) {
  const drawing = useRef<HTMLDivElement>(null), [width, setWidth] = useState(600)
  useLayoutEffect(() => { if (drawing.current) setWidth(drawing.current.clientWidth) }) // it follows the window each second
  if (!t.rows.length) return <div class="sheet pad"><p>Nothing ran, and nothing is due. {may("function.create") && <><a class="text" href="/functions?new=1">Write a function</a>, then <a class="text" href="/schedules?new=1">schedule it</a>.</>}</p></div>
  const from = begin(t), to = +new Date(t.until)
  const x = (at: string | number) => Math.max(0, (+new Date(at) - from) / (to - from) * width)
  const pixel = (to - from) / width, slot = t.step_ms * Math.ceil(markEvery * pixel / t.step_ms), present = x(now.value) // in ms
  const slotOf = (at: string | number) => Math.floor(+new Date(at) / slot)
  const inSlot = (at: string) => Math.max(0, Math.min(x(at), x((slotOf(at) + 1) * slot) - markWidth))
  // The edge and the line for now cut slots. A part that is too narrow for a mark belongs to the slot beside it.
  const firstPast = slotOf(from + markEvery * pixel), lastPast = slotOf(now.value - markWidth * pixel), firstDue = slotOf(now.value + markEvery * pixel)
  const pastSlot = (at: string) => Math.min(Math.max(slotOf(at), firstPast), lastPast)
  const slotEnd = (at: string) => new Date(((pastSlot(at) < lastPast ? pastSlot(at) : slotOf(now.value)) + 1) * slot).toISOString()
  return <div class="sheet tl">
    <div class="axis" ref={drawing} aria-hidden="true">
      {axis(from, to, width).map(time => ({ time, at: x(time) })).filter(({ at }) => at > 20 && at < width - 20 && Math.abs(at - present) > 50).map(({ time, at }) =>
        <span key={time} ref={left(at)}>{axisLabel(time, to - from)}</span>)}
      <span class="now-label" ref={left(Math.max(20, present))}>{timeOfDay(now.value, false)}</span>
    </div>
    {t.rows.filter(row => showsBuiltIn() || !isFoldable(row)).map(row => {
      const of = row.trigger ?? row.function ?? row.automation!
      const runs = row.trigger ? "/runs?trigger=" + of.id : "/runs?untriggered=true&function=" + of.id
      const lateSince = isLong(row.late_since, t.now) ? row.late_since : undefined
      const hasNamesake = !row.trigger && t.rows.some(other => other.trigger?.name === of.name) // a schedule may have the name of its task
      return <div class="row" key={of.id}>
        <a href={row.trigger ? "/schedules/" + of.id : "/items?function=" + of.id} data-row>
          {of.name || "deleted"}
          {row.trigger_key && <small> {row.trigger_key}</small>}
          {hasNamesake && <small> items, manual runs</small>}
          {lateSince && <small class="late whole"> {row.late!.toLocaleString("en")} late</small>}
          {isBehind(row, t.now) && <small class="late whole"> {age(+new Date(t.now) - +new Date(row.next!))} behind</small>}
          {row.waiting && <small class="busy whole"> {row.waiting.toLocaleString("en")} waiting</small>}
        </a>
        <svg role="group" aria-label={described(row)}>
          {lateSince && <Late count={row.late!} since={lateSince} from={Math.min(x(lateSince), present - markWidth)} to={present} list={runs + "&status=Queued&state=late"} />}
          {joined(row.past, pastSlot).map(p => <Tick key={p.from} x={Math.min(inSlot(p.from), present - markWidth)} kind={p.count > (p.failed ?? 0) + (p.canceled ?? 0) ? "ok" : "mute"} failed={(p.failed ?? 0) / p.count}
            title={`${moment(p.from, now.peek())}: ${count(p.count, "run")}${p.failed ? `, ${p.failed} failed` : ""}`}
            to={p.run && (p.failed ?? 0) < 2 ? "/runs/" + p.run : `${runs}&range=between&since=${p.from}&until=${slotEnd(p.from)}${p.failed ? "&status=Failed" : "&by=marked"}`} many={p.count > 1} />)}
          {row.running.map(r => <a key={r.run} href={"/runs/" + r.run}><title>{`${r.title ? r.title + ": " : ""}running for ${age(now.peek() - +new Date(r.started_date))}`}</title>
            <rect class="live" x={x(r.started_date)} y="13" width={Math.max(markWidth, present - x(r.started_date))} height="12" rx="2" fill="var(--busy)" /></a>)}
          {joined(upcomingOf(row), at => Math.max(slotOf(at), firstDue)).filter(f => x(f.from) < width - markWidth).map(f => <Tick key={f.from} x={Math.max(inSlot(f.from), present + 2)} kind="" title={`${moment(f.from, now.peek())}: ${count(f.count, "upcoming run")}`} many={f.count > 1} />)}
          {!row.future.length && row.next && <text x="99%" y="23" text-anchor="end" font-size="12" fill="var(--soft)">{moment(row.next, now.peek())} →</text>}
        </svg>
      </div>
    })}
    <div class="now" ref={left(present)} />
    {t.rows.some(isFoldable) && <p class="pad"><BuiltInFold what={count(t.rows.filter(isFoldable).length, "built-in task")} /></p>}
    {t.more > 0 && <p class="soft pad">{t.more} more {t.more === 1 ? "line has" : "lines have"} runs in this time. <a class="text" href="/schedules">All schedules</a></p>}
    <Legend />
  </div>
}

const colours = { completed: "ok", failed: "bad", canceled: "mute", running: "busy" }

/** Screen readers get the same from the label of each row. */
function Legend() {
  return <p class="legend" aria-hidden="true">
    {Object.entries(colours).map(([word, colour]) => <span key={word}><svg><rect x="3" width={markWidth} height="12" rx="1.5" fill={`var(--${colour})`} /></svg>{word}</span>)}
    <span><svg><path class="late" d="M0 7H12" /></svg>late</span>
    <span><svg><rect x="3" y="1" width="6" height="10" rx="1.5" fill="none" stroke="var(--mute)" stroke-width="1.5" /></svg>upcoming</span>
  </p>
}

/** The future starts of a row. The response puts its late runs among them, at now. */
function upcomingOf(row: TimelineRow): Past[] {
  return row.future.map(starts => ({ from: starts.from, count: starts.count - (starts.late ?? 0) })).filter(starts => starts.count > 0)
}

/** A dashed line below the marks, from the due time of the oldest late run until now. */
function Late({ count: runs, since, from, to, list }: { count: number; since: string; from: number; to: number; list: string }) {
  const title = `${count(runs, "late run")}, the oldest due since ${moment(since, now.peek(), false)}`

  return <a href={list} aria-label={title}><title>{title}</title><path class="late" d={`M${to} 35H${from}`} /></a>
}

const failedHeightMin = 3 // pixels: one failure among thousands stays visible

/** Several runs are a higher tick, and a tick with failures is the highest. Its red part is the share that failed. */
function Tick({ x, kind, failed = 0, title, to, many }: { x: number; kind: string; failed?: number; title: string; to?: string; many: boolean }) {
  const height = failed ? 30 : many ? 22 : 16
  const red = failed > 0 && <rect class="failed" x={x} y={19 - height / 2} width={markWidth} height={Math.max(failedHeightMin, failed * height)} rx="1.5" fill="var(--bad)" />
  const rect = kind
    ? <rect x={x} y={19 - height / 2} width={markWidth} height={height} rx="1.5" fill={`var(--${kind})`} />
    : <rect x={x + 0.75} y={19.75 - height / 2} width={markWidth - 1.5} height={height - 1.5} rx="1.5" fill="none" pointer-events="all" stroke="var(--mute)" stroke-width="1.5" />
  return to ? <a href={to} aria-label={title}><title>{title}</title>{rect}{red}</a> : <g><title>{title}</title>{rect}</g>
}

function described(row: TimelineRow): string {
  const sum = (list: { count: number }[]) => list.reduce((n, entry) => n + entry.count, 0)
  const failed = row.past.reduce((n, entry) => n + (entry.failed ?? 0), 0)
  return `${count(sum(row.past), "past run")}, ${failed} failed, ${row.running.length} running, ${row.waiting ?? 0} waiting, ${row.late ?? 0} late, ${sum(upcomingOf(row))} upcoming`
}
