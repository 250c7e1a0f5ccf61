// The page's address: a path such as /runs/run_…, and a query that holds the filters. Each entry of the browser's
// history keeps what the page showed there, so that going back returns to the same row.
import { signal } from "@preact/signals"
import { useState } from "preact/hooks"
import { isInManual } from "./manual"

interface Place {
  path: string
  query: URLSearchParams
  /** What the page keeps for this entry of the history while the tab is open. */
  kept: Map<string, unknown>
}

/** What the browser keeps for an entry: its name, and whether the page has an entry before it. */
interface State { entry: string; follows: boolean }

const entriesMax = 20 // whose lists are kept: one may take a megabyte
const entries = new Map<string, Map<string, unknown>>()
let state: State

function read(): Place {
  state = history.state as State | null ?? { entry: Math.random().toString(36).slice(2), follows: false }
  history.replaceState(state, "")
  const kept = entries.get(state.entry) ?? new Map<string, unknown>()
  entries.delete(state.entry)
  entries.set(state.entry, kept) // the latest is the last
  if (entries.size > entriesMax) entries.delete(entries.keys().next().value!)
  return { path: location.pathname, query: new URLSearchParams(location.search), kept }
}

/** A part of a path as text. One that is cut within an escape, such as "50%", stays as it is. */
export function decoded(part: string): string {
  try {
    return decodeURIComponent(part)
  } catch {
    return part
  }
}

export const place = signal(read())

/** A state of a list that is still there when somebody comes back to it. */
export function useHere<T>(name: string, first: T): [T, (value: T) => void] {
  const { kept } = place.value
  const [, draw] = useState({})
  if (!kept.has(name)) kept.set(name, first)
  return [kept.get(name) as T, value => { kept.set(name, value); draw({}) }]
}

/** Opens another page within this one. */
export function go(to: string, from?: Element, kept = new Map<string, unknown>()): void {
  leave(from)
  history.pushState({ entry: Math.random().toString(36).slice(2), follows: true } satisfies State, "", to)
  const next = read()
  kept.forEach((value, name) => next.kept.set(name, value))
  place.value = next
  scrollTo(0, 0)
}

/** Opens another page of a list, with the same selection. */
export function turnTo(cursor: string): void {
  const selected = [...place.peek().kept].filter(([name]) => name.startsWith("selected"))
  go(withQuery({ cursor }), undefined, new Map(selected))
}

/** Returns to where somebody came from, or to a page if that was elsewhere. */
export function goBack(otherwise: string): void {
  if (state.follows) history.back()
  else go(otherwise)
}

/** The address with some fields of the query set or removed (""). */
export function withQuery(fields: Record<string, string>): string {
  const query = new URLSearchParams(location.search)
  for (const [name, value] of Object.entries(fields)) {
    if (value) query.set(name, value)
    else query.delete(name)
  }
  return location.pathname + (query.size ? "?" + query : "")
}

/** Opens another page in place of this one, so that going back leads to the page before. */
export function replace(to: string): void {
  history.replaceState(state, "", to)
  place.value = read()
}

export function setQuery(fields: Record<string, string>): void {
  replace(withQuery(fields))
}

const rows = () => [...document.querySelectorAll<HTMLElement>("main [data-row]")]
const nameOf = (row: HTMLElement) => row.getAttribute("href") ?? row.dataset.row
const topOf = (row: HTMLElement) => row.getBoundingClientRect().top

/** Where somebody was on the page: the row with the focus, and how far down it stood. */
interface Spot { scrolled: number; row?: string; top: number }

/** Remembers where somebody is, before the page shows something else. */
function leave(from: Element | null = document.activeElement): void {
  const row = rows().find(row => (row.closest("tr, li, .line, .row") ?? row).contains(from))
  const spot: Spot = { scrolled: scrollY, row: row && nameOf(row), top: row ? topOf(row) : 0 }
  sessionStorage.setItem("spot " + state.entry, JSON.stringify(spot))
}

const settled = 2000 // ms after a list has come, until a page has its other parts, too

/**
 * Shows the spot where somebody was. Its row may come later, and others above it. So this goes on until the page has
 * settled, or somebody uses it.
 */
export function comeBack(): void {
  const text = sessionStorage.getItem("spot " + state.entry)
  if (!text) return
  const spot = JSON.parse(text) as Spot
  let found = false
  const show = () => {
    const away = (row: HTMLElement) => Math.abs(scrollY + topOf(row) - spot.scrolled - spot.top)
    const [row] = rows().filter(row => nameOf(row) === spot.row).sort((a, b) => away(a) - away(b)) // a page may name a record twice
    if (row && !found) {
      found = true
      row.focus({ preventScroll: true })
      setTimeout(() => end.abort(), settled)
    }
    if (row) scrollBy(0, topOf(row) - spot.top)
    else if (!found) scrollTo(0, spot.scrolled)
  }
  const later = new MutationObserver(show), end = new AbortController()
  later.observe(document.getElementById("app")!, { childList: true, subtree: true })
  end.signal.addEventListener("abort", () => later.disconnect())
  for (const use of ["wheel", "pointerdown", "keydown", "popstate"]) addEventListener(use, () => end.abort(), { signal: end.signal, capture: true })
}

history.scrollRestoration = "manual"
addEventListener("pagehide", () => leave())
addEventListener("popstate", () => {
  leave()
  place.value = read()
  comeBack()
})

/** Links within the page load nothing. */
document.addEventListener("click", event => {
  const link = (event.target as Element).closest?.("a")
  if (!link || event.defaultPrevented || event.button !== 0 || event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return
  const href = link.getAttribute("href") ?? "#" // links in pictures have no other fields
  const to = new URL(href, location.href)
  if (to.origin !== location.origin || link.hasAttribute("target") || link.hasAttribute("download") || href.startsWith("#")) return
  if (isInManual(to.pathname)) return // the node renders those pages

  event.preventDefault()
  go(to.pathname + to.search, link)
})

const hoursMax = 100_000 // about 11 years

/** The hours that a parameter of the address has, as in "6" or "24h"; undefined for any other text. */
export function hoursIn(text: string | null): number | undefined {
  const hours = Number(text?.replace(/h$/, ""))
  return hours > 0 && hours <= hoursMax ? hours : undefined
}
