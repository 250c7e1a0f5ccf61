import type { ComponentChildren, VNode } from "preact"
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks"
import { pieces, plain } from "../ansi"
import type { Line } from "../api"
import { count } from "../parts"
import { timeOfDay } from "../time"
import type { LeftOut } from "../records"

/** Lines that the page shows: from the first up to the one before the second. */
type Range = [from: number, to: number]

const wholeMax = 1000 // lines that are shown at once: many more make the page slow
const headLines = 5, endLines = 15, more = 500 // of a longer output: beginning and end fit on a screen

function atFirst(lines: number, follows: boolean): Range[] {
  return lines <= wholeMax ? [[0, lines]] : [[0, headLines], [lines - (follows ? more : endLines), lines]]
}

/** Shows another range, too, and the few lines between two ranges. */
function widen(ranges: Range[], from: number, to: number): Range[] {
  const sorted = [...ranges, [from, to] as Range].sort((a, b) => a[0] - b[0]), joined: Range[] = []
  for (const [start, end] of sorted) {
    const last = joined.at(-1)
    if (last && start <= last[1] + endLines * 6) last[1] = Math.max(last[1], end)
    else joined.push([start, end])
  }
  return joined
}

interface LogProps { lines: Line[]; live: Line[]; leftOut?: LeftOut; missing?: string; /** Whether the last line stays in view until somebody scrolls up. */ follow: boolean }

/** Lines of output with a search. Of a long output, the beginning and the end are shown. */
export function Log({ lines, live, leftOut, missing, follow }: LogProps) {
  const box = useRef<HTMLPreElement>(null), follows = useRef(follow)
  const [opened, setOpened] = useState<Range[]>() // once somebody has opened more, it stays open
  const [query, setQuery] = useState(""), [hit, setHit] = useState(-1)
  const texts = useTexts(lines)
  const sought = query.toLowerCase()
  const hits = useMemo(() => sought ? texts.flatMap((text, n) => text.includes(sought) ? [n] : []) : [], [sought, lines])
  const last = useRef<Range[]>([])
  const ranges = opened ? widen(opened, Math.min(opened.at(-1)![1], lines.length), lines.length)
    : follow && !follows.current && last.current.length ? widen(last.current, last.current.at(-1)![1], lines.length) : atFirst(lines.length, follow)
  last.current = ranges

  const open = (from: number, to: number) => setOpened(widen(ranges, from, to))
  const goTo = (n: number) => {
    const line = hits[n]
    if (line === undefined) return
    follows.current = false
    open(Math.max(0, line - endLines), Math.min(lines.length, line + endLines))
    setHit(n)
  }
  const step = (by: number) => goTo(hits.length ? ((hit < 0 && by < 0 ? 0 : hit) + by + hits.length) % hits.length : -1)
  const lost = leftOut ? `; ${count(leftOut.lines, "line")} ${leftOut.lines === 1 ? "was" : "were"} not kept` : missing ? `; lost: ${missing}` : ""
  const current = hits[hit]
  const rows = useMemo(() => new Map<number, VNode>(), [sought]) // made once, since lines do not change
  const row = (n: number) => {
    if (n === current) return <Row key={n} line={lines[n]!} sought={sought} current />
    const known = rows.get(n) ?? <Row key={n} line={lines[n]!} sought={sought} />
    rows.set(n, known)
    return known
  }
  useLayoutEffect(() => { if (follows.current && box.current) box.current.scrollTop = box.current.scrollHeight }, [lines, live])
  useLayoutEffect(() => {
    const b = box.current, row = b?.querySelector<HTMLElement>("[aria-current]")
    if (b && row) b.scrollTop += row.getBoundingClientRect().top - b.getBoundingClientRect().top - b.clientHeight / 3
  }, [current])
  return <>
    {lines.length > headLines && <div class="pad bare output" role="search">
      <input type="search" placeholder="Search the output" aria-label="Search the output" value={query}
        onInput={event => { setQuery(event.currentTarget.value); setHit(-1) }}
        onKeyDown={event => { if (event.key === "Enter") step(event.shiftKey ? -1 : 1) }} />
      {query && <>
        <span class="soft" role="status">{hit >= 0 ? `${(hit + 1).toLocaleString("en")} of ${count(hits.length, "line")}` : hits.length ? count(hits.length, "line") : "No line has it" + lost}</span>
        <button type="button" aria-label="Previous match" disabled={!hits.length} onClick={() => step(-1)}>↑</button>
        <button type="button" aria-label="Next match" disabled={!hits.length} onClick={() => step(1)}>↓</button>
      </>}
    </div>}
    <pre class="log" ref={box} tabIndex={0} aria-label="Output" onScroll={({ currentTarget: b }) => { follows.current = b.scrollTop + b.clientHeight > b.scrollHeight - 20 }}>
      {ranges.flatMap(([from, to], n) => [
        n > 0 && <Hidden key={"before" + from} from={ranges[n - 1]![1]} to={from} leftOut={leftOut} open={open} />,
        ...lines.slice(from, to).map((_, n) => row(from + n)),
      ])}
      {live.map((line, n) => <Row key={"live" + n} line={line} sought="" />)}
    </pre>
  </>
}

/** A line without colours, followed by its extra fields. */
export function lineText(line: Line): string {
  return plain(line.text) + extraText(line)
}

function extraText({ extra }: Line): string {
  return extra === undefined ? "" : "  " + JSON.stringify(extra)
}

/** The lines as they are searched. Lines that have come before are not read again. */
function useTexts(lines: Line[]): string[] {
  const texts = useRef<string[]>([])
  for (let n = texts.current.length; n < lines.length; n++) texts.current.push(lineText(lines[n]!).toLowerCase())
  return texts.current
}

/** Stands in place of lines that are not shown yet. */
function Hidden({ from, to, leftOut, open }: { from: number; to: number; leftOut?: LeftOut; open: (from: number, to: number) => void }) {
  const lost = leftOut && leftOut.line >= from && leftOut.line < to ? `, and ${count(leftOut.lines, "line")} that Belfry did not keep` : ""
  const few = to - from <= more
  return <p class="hidden">
    <span>{count(to - from, "more line")}{lost}</span>
    {few ? <button type="button" onClick={() => open(from, to)}>Show them</button> : <>
      <button type="button" onClick={() => open(from, from + more)}>Show the next {more}</button>
      <button type="button" onClick={() => open(to - more, to)}>Show the last {more}</button>
    </>}
  </p>
}

function Row({ line, sought, current }: { line: Line; sought: string; current?: boolean }) {
  return <div aria-current={current || undefined}>
    <span>{timeOfDay(new Date(line.time), true)}.{line.time.slice(20, 23)}</span>
    <span title={line.stream}>
      {pieces(line.text).map(({ text, look }) => look ? <span class={look}>{marked(text, sought)}</span> : marked(text, sought))}
      {line.extra !== undefined && <span class="soft" title="Extra fields">{marked(extraText(line), sought)}</span>}
    </span>
  </div>
}

/** A text in which what was sought is marked. */
function marked(text: string, sought: string): ComponentChildren {
  const lower = sought && text.toLowerCase()
  if (!lower || !lower.includes(sought)) return text
  const parts: ComponentChildren[] = []
  let at = 0
  for (let next = lower.indexOf(sought); next >= 0; next = lower.indexOf(sought, at)) {
    parts.push(text.slice(at, next), <mark>{text.slice(next, next + sought.length)}</mark>)
    at = next + sought.length
  }
  return [...parts, text.slice(at)]
}
