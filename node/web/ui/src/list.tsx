// Lists whose rows do not move under the pointer: what is new waits behind a button.
import type { ComponentChildren } from "preact"
import { useEffect, useRef, useState } from "preact/hooks"
import type { ApiError, Meta, Page } from "./api"
import { BuiltInOptions, useFunctionNames, useNames } from "./fields"
import { now, useAnswer, useLast } from "./live"
import { hoursIn, place, setQuery, turnTo, useHere, withQuery } from "./route"
import { type Searching, usePage } from "./search"
import { dayAfter, fromInput, isTime, midnight, toInput } from "./time"

export interface List<R> {
  answer: Searching<R> & { reload(): void }
  value?: R[]
  error?: ApiError
  /** How many records came since. */
  waiting: number
  showNew(): void
  next: string
  incomplete?: string
}

const pageSize = 100
const open = ["Queued", "Processing"]

/** One page of a list, with the filters and the cursor of the address. Its rows stay where they are, and up to date. */
export function useList<R extends Meta>(name: string, filters: { text?: string; status?: string; until?: string; [filter: string]: unknown }, watched: string[]): List<R> {
  const cursor = place.value.query.get("cursor") ?? ""
  const key = String(place.value.query)
  const [shown, setShown] = useHere<{ key: string; ids: Set<string>; newest?: string } | undefined>("rows", undefined)
  const { ids, newest } = shown?.key === key ? shown : {}
  // Later runs would push the last rows off the page. So it goes on to end where it did, and they are counted.
  const end = newest && name === "run.list" && !cursor && !open.includes(filters.status!) && !filters.text ? new Date(+new Date(newest) + 1).toISOString() : undefined
  const answer = usePage<R>(name, { ...filters, ...(end && { until: end }), cursor, limit: pageSize }, watched)
  const later = useAnswer<Page<R>>(name, end && !filters.until ? { ...filters, since: end, limit: pageSize } : undefined, watched)
  const last = useLast(answer), page = answer.sofar ?? last
  const known = ids && page?.records.filter(r => ids.has(r.id))
  useEffect(() => { // an empty list shows its first rows at once
    const records = answer.value?.records
    if (records && !known?.length && (!ids || records.length)) setShown({ key, ids: new Set(records.map(r => r.id)), newest: records[0]?.created_date })
  }, [answer.value, key, shown])
  const value = known?.length ? known : page?.records
  return {
    answer, value, error: answer.error, next: page?.next ?? "", incomplete: page?.incomplete,
    waiting: (later.value?.records.length ?? 0) + (page && value ? page.records.length - value.length : 0),
    showNew: () => setShown(undefined),
  }
}

/** What stands above and below the rows of a list. */
export function NewRows({ list, noun }: { list: List<unknown>; noun: string }) {
  const n = list.waiting
  return n ? <p><button type="button" onClick={list.showNew}>{n < pageSize ? n : `${pageSize} or more`} new {noun}{n === 1 ? "" : "s"}</button></p> : null
}

/**
 * Keeps each row in its place while the page is open, also if the server no longer lists it. Otherwise a row could move just
 * before a click, and the click would hit another one. New rows are added at the end. At first the page shows max rows;
 * showAll shows the others, too.
 */
export function useSteady<R extends { id: string }>(list?: R[], max = Infinity) {
  const [{ rows, later }] = useState({ rows: new Map<string, R>(), later: new Set<string>() })
  const [, draw] = useState({})
  const first = !rows.size
  list?.forEach((row, n) => {
    if (first && n >= max) later.add(row.id)
    if (!later.has(row.id)) rows.set(row.id, row)
  })
  const showAll = () => { later.clear(); draw({}) }
  const listed = new Set(list?.map(row => row.id))
  return { rows: [...rows.values()], more: [...later].filter(id => listed.has(id)).length, listed, showAll }
}

interface Order { held: boolean; key: string; places: Map<string, number> }

/** Sorts, but moves no row while the pointer or the focus is on the rows. */
export function useOrder<R extends { id: string; name: string }>(list: R[], order: (row: R) => string | number, key: string) {
  const [last] = useHere<Order>("order", { held: false, key: "", places: new Map() })
  const { held, places } = last
  const compare = (a: string | number, b: string | number) => a < b ? -1 : a > b ? 1 : 0
  const sorted = list.map(row => [order(row), row] as const).sort(([a, x], [b, y]) =>
    held && key === last.key && compare(places.get(x.id) ?? Infinity, places.get(y.id) ?? Infinity) || compare(a, b) || compare(x.name, y.name)).map(([, row]) => row)
  last.key = key
  last.places = new Map(sorted.map((row, n) => [row.id, n]))
  const hold = () => { last.held = true }
  const release = () => { last.held = false }
  return { list: sorted, hold: { onMouseEnter: hold, onMouseLeave: release, onFocusIn: hold, onFocusOut: release } }
}

/** What somebody has selected of a list. */
export interface Selection<R> {
  /** The rows here that can be selected. */
  rows: R[]
  chosen: R[]
  /** How many of the chosen ones are on other pages of the list. */
  elsewhere: number
  has(row: R): boolean
  select(rows: R[], on: boolean): void
  clear(): void
}

/**
 * Selects rows that can be selected, of all that are shown. In a list with pages, the rows of the other pages stay selected
 * until the filters change.
 */
export function useSelection<R extends Meta>(shown: R[], can: (row: R) => boolean = () => true, pages = false): Selection<R> {
  const [selected, setSelected] = useHere("selected" + (pages ? withQuery({ cursor: "" }) : ""), new Map<string, R>())
  const here = new Set(shown.map(row => row.id)), rows = shown.filter(can)
  const others = pages ? [...selected.values()].filter(row => !here.has(row.id)) : []
  const has = (row: R) => selected.has(row.id)
  const select = (some: R[], on: boolean) => {
    some.forEach(row => on ? selected.set(row.id, row) : selected.delete(row.id)) // the other pages have the same map
    setSelected(selected)
  }
  return { rows, chosen: [...rows.filter(has), ...others], elsewhere: others.length, has, select, clear: () => { selected.clear(); setSelected(selected) } }
}

/** "3 selected, 2 on other pages". */
export function Selected({ of: { chosen, elsewhere } }: { of: Selection<unknown> }) {
  return <span class="soft" role="status">{chosen.length.toLocaleString("en")} selected{elsewhere > 0 && `, ${elsewhere.toLocaleString("en")} on other pages`}</span>
}

/** Selects a row, or all of them. */
export function SelectBox<R extends Meta>({ of, row }: { of: Selection<R>; row?: R }) {
  return <input type="checkbox" aria-label={row ? `Select ${row.name}` : "Select all"} data-key={row && "x"} disabled={!of.rows.length}
    checked={row ? of.has(row) : of.rows.length > 0 && of.rows.every(of.has)} onChange={event => of.select(row ? [row] : of.rows, event.currentTarget.checked)} />
}

export function Pages({ list }: { list: { next: string; incomplete?: string } }) {
  const later = place.value.query.get("cursor")
  if (!later && !list.next && !list.incomplete) return null
  return <>
    {list.incomplete && <p role="status">This list is incomplete: {list.incomplete}.</p>}
    <p class="buttons">
      {later && <button type="button" onClick={() => turnTo("")}>First page</button>}
      {list.next && <button type="button" onClick={() => turnTo(list.next)}>Next page</button>}
    </p>
  </>
}

/** A filter that is kept in the address. */
export function Choice({ name, label, options, children }: { name: string; label: string; options: Record<string, string>; children?: ComponentChildren }) {
  return <select aria-label={label} value={place.value.query.get(name) ?? ""} onChange={event => setQuery({ [name]: event.currentTarget.value, cursor: "" })}>
    {Object.entries(options).map(([value, text]) => <option key={value} value={value}>{text}</option>)}
    {children}
  </select>
}

/**
 * One end of a range of times, kept in the address. A date alone stands for the whole day: the time in the address is then
 * midnight, and that of the end is the midnight after the day.
 */
export function Bound({ name, label, end }: { name: string; label: string; end?: boolean }) {
  const asked = place.value.query.get(name) ?? "" // the node says if it is no time
  const [date = "", clock = ""] = toInput(isTime(asked) ? asked : "").split("T")
  const whole = clock === "00:00", day = end && whole ? dayAfter(date, -1) : date
  const set = (day: string, time: string) => setQuery({ [name]: day && (fromInput(time ? `${day}T${time}` : `${end ? dayAfter(day) : day}T00:00`) ?? ""), cursor: "" })
  return <span class="bound">
    <label>{label} <input name={name} type="date" value={day} onChange={event => set(event.currentTarget.value, whole ? "" : clock)} /></label>{" "}
    <input type="time" aria-label={`${label}, time of day`} value={whole ? "" : clock} disabled={!day} onChange={event => set(day, event.currentTarget.value)} />
  </span>
}

const pastOptions = { "": "Any time", today: "Today", yesterday: "Yesterday", "1h": "The last hour", "24h": "The last 24 hours", "168h": "The last 7 days", between: "Between…" }

/** A filter by a time in the past. pastFilter reads it. */
export function PastChoice() {
  return <>
    <Choice name="range" label="Time" options={pastOptions} />
    {place.value.query.get("range") === "between" && <><Bound name="since" label="from" /><Bound name="until" label="to" end /></>}
  </>
}

/** The range of PastChoice, as the API takes it: to the minute, so that the same request is not sent each second. */
export function pastFilter(): Record<string, string> {
  const range = place.value.query.get("range"), minute = 60_000
  if (!range || range === "between") return range ? filtersOf("since", "until") : {}
  if (range === "today") return { since: midnight(now.peek()) }
  if (range === "yesterday") return { since: midnight(now.peek(), -1), until: midnight(now.peek()) }

  const hours = hoursIn(range) // without them, the node says that this is no time
  return { since: hours ? new Date(Math.floor(now.peek() / minute - hours * 60) * minute).toISOString() : range }
}

/** A filter by function, by rule, or by the user that something runs as. A single user is no choice. */
export function RefChoice({ of }: { of: "function" | "user" | "rule" }) {
  const rule = of === "rule" && place.value.query.get(of) // it may have been deleted
  const functions = useFunctionNames(of === "function")
  const names = { ...functions.own, ...useNames(of === "function" ? "automation" : of, rule ? { id: rule } : undefined) } // the filter takes automations, too
  if (Object.keys(names).length < { function: 0, rule: 1, user: 2 }[of]) return null
  return <Choice name={of === "user" ? "running_user" : of} label={{ function: "Function", rule: "Rule", user: "User" }[of]} options={{ "": `Any ${of}`, ...names }}>
    <BuiltInOptions of={functions.builtIn} chosen={place.value.query.get(of) ?? ""} />
  </Choice>
}

export const statusOptions = { "": "Any status", Queued: "Queued", Processing: "Running", Completed: "Completed", Failed: "Failed", Canceled: "Canceled" }
export const runStatusOptions: Record<string, string> = { ...statusOptions, Waiting: "Waiting" }

/**
 * A search field that is kept in the address, a moment after the last key, and before a button is pressed:
 * what it does then is done to what was typed.
 */
export function Search({ label, name = "name" }: { label: string; name?: string }) {
  const input = useRef<HTMLInputElement>(null), timer = useRef(0)
  const value = place.value.query.get(name) ?? ""
  useEffect(() => { if (!timer.current) input.current!.value = value }, [value])
  useEffect(() => {
    const leaves = ["pointerdown", "focusout", "click"] // a tap may leave the focus where it is
    leaves.forEach(type => document.addEventListener(type, keep, true))
    return () => {
      leaves.forEach(type => document.removeEventListener(type, keep, true))
      clearTimeout(timer.current)
    }
  }, [name])
  const keep = () => {
    if (!timer.current) return
    clearTimeout(timer.current)
    timer.current = 0
    setQuery({ [name]: input.current!.value, cursor: "" })
  }
  const change = () => {
    clearTimeout(timer.current)
    timer.current = window.setTimeout(keep, 150)
  }
  return <input ref={input} type="search" placeholder={label} aria-label={label} onInput={change} />
}

/** The fields of the query that are filters and are set. */
export function filtersOf(...names: string[]): Record<string, string> {
  return Object.fromEntries(names.flatMap(name => {
    const value = place.value.query.get(name)
    return value ? [[name, value]] : []
  }))
}
