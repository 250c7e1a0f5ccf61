// What changes at Belfry, as it happens. One connection a tab, and none while the tab is hidden.
import { signal } from "@preact/signals"
import { useEffect, useRef, useState } from "preact/hooks"
import { ApiError, ask, failure, known, type Meta } from "./api"
import { projectOf } from "./project"
import { place } from "./route"
import { loadSession, loggedOut, may } from "./session"

/** Without entities, it only tells where the log ends. */
interface Changes { seq: number; entities?: Record<string, { count: number; ids: string[] }> }

/** When the connection to the node broke off; 0 while it stands. */
export const lostSince = signal(0)
/** The time, once a second. */
export const now = signal(Date.now())

/** The record that a form has saved last, and the request that reads it. Else the next form could begin with the old one. */
export const saved = signal<{ by: string; record: Meta }>()

const reconnectAfter = 1000 // ms
const listeners = new Set<(changes?: Changes, hurry?: boolean) => void>()
let source: EventSource | undefined

setInterval(() => { if (!document.hidden) now.value = Date.now() }, 1000)
document.addEventListener("visibilitychange", connect)
addEventListener("pagehide", () => source?.close())
addEventListener("pageshow", connect)

/** Whether the node tells this user of changes. */
export const isLive = () => !loggedOut.value && may("run.list")

/** Connects, or disconnects a hidden tab and a user who may not see changes. */
export function connect(): void {
  source?.close()
  source = undefined
  if (!isLive()) lostSince.value = 0
  if (document.hidden || !isLive()) return
  now.value = Date.now()
  const mine = source = new EventSource("/api/changes")
  source.onmessage = event => {
    const changes: Changes = JSON.parse(event.data)
    const missed = changes.seq !== known.seq
    known.seq = changes.seq
    if (changes.entities && !lostSince.value) {
      listeners.forEach(listen => listen(changes))
    } else if (missed) { // the first message: anything may have changed before
      listeners.forEach(listen => listen())
    }
    lostSince.value = 0
  }
  source.onerror = () => {
    mine.close() // the browser does not try again after every error
    if (source !== mine) return
    lostSince.value ||= Date.now()
    void loadSession() // the stream does not tell whether the session has ended
    setTimeout(() => { if (source === mine) connect() }, reconnectAfter)
  }
}

/** Asks again, at once, for all that the page shows: somebody has just changed something here. */
export function refresh(): void {
  listeners.forEach(listen => listen(undefined, true))
}

/** Calls changed when a record of these entities, or with these ids, may have changed. */
export function onChange(watched: string[], changed: (hurry?: boolean) => void): () => void {
  const listen = (changes?: Changes, hurry?: boolean) => {
    const touched = !changes?.entities || Object.entries(changes.entities).some(([entity, { count, ids }]) =>
      watched.includes(entity) || count > ids.length && watched.some(id => id.includes("_")) || ids.some(id => watched.includes(id)))
    if (touched) changed(hurry)
  }
  listeners.add(listen)
  return () => listeners.delete(listen)
}

export interface Answer<T> {
  /** The latest answer. It stays while a newer one is on its way, and after an error. */
  value?: T
  error?: ApiError
  reload(): void
}

// Between two requests of one answer, in ms. After a slow answer, and after an error, the pause is longer.
const pauseMin = 250
const pauseMax = 2000

// A page that sums up more runs than this pauses longer in proportion, up to slowdownMax times as long.
const runsAtFullPace = 50_000
const slowdownMax = 30
// A list shows what runs now, so it pauses at most this many ms.
const listPauseMax = 5000
let slowdown = 1

/** Paces the page by the runs that the node reads for its summary. A page has at most one such summary. */
export function usePace(runs = 0): void {
  useEffect(() => {
    slowdown = Math.min(slowdownMax, Math.max(1, runs / runsAtFullPace))
    return () => { slowdown = 1 }
  }, [runs])
}

/** The pause after an answer that took so many ms. A single record keeps the full pace, as its user may wait for it. */
function pauseAfter(name: string, took: number): number {
  const pause = Math.min(pauseMax, Math.max(pauseMin, 30 * took))
  if (name.endsWith(".get")) return pause
  return name.endsWith(".list") ? Math.min(listPauseMax, pause * slowdown) : pause * slowdown
}

/** Answers that are shown again at once when somebody comes back to a page. A single record is not: forms begin with it. */
const lists = /\.(list|search|recent|timeline|stats|events)$/

const hidden = new ApiError("hidden", "hidden for your role")

/**
 * Asks, and asks again when one of the watched entities or ids changes. A slow answer is asked for less
 * often. No input: nothing is asked. The same holds if the user's role forbids the request.
 */
export function useAnswer<T>(name: string, input: object | undefined, watched: string[] = [], askFor: (name: string, input: object, signal: AbortSignal) => Promise<T> = ask): Answer<T> {
  const refused = !!input && !may(name) && name !== "run.get" && !("approver" in input) // approvers need no role
  const key = input && !refused ? JSON.stringify([name, input, watched, projectOf(name, input)]) : undefined
  const [state, setState] = useState<{ key?: string; value?: T; error?: ApiError; reload(): void }>({ reload() {} })
  useEffect(() => {
    if (!key) return
    const abort = new AbortController(), { kept } = place.peek()
    let timer = 0, busy = false, due = false, soon = false, failed = false
    const load = async () => {
      busy = true
      due = soon = failed = false
      const begun = performance.now()
      try {
        const value = await askFor(name, input!, abort.signal)
        if (abort.signal.aborted) return
        if (lists.test(name)) kept.set(key, value)
        setState({ key, value, reload })
      } catch (caught) {
        if (abort.signal.aborted) return
        const error = failure(caught)
        failed = true
        due ||= error.passing || error.code === "offline"
        setState(last => ({ key, value: last.key === key ? last.value : undefined, error, reload }))
      }
      busy = false
      const pause = soon ? 0 : failed ? 1000 : pauseAfter(name, performance.now() - begun)
      timer = window.setTimeout(() => { timer = 0; if (due) load() }, pause)
    }
    const reload = (hurry = false) => {
      due = true
      if (hurry) {
        soon = true
        clearTimeout(timer)
        timer = 0
      }
      if (!busy && !timer) load()
    }
    const stop = onChange(watched, reload)
    load()
    return () => {
      abort.abort()
      clearTimeout(timer)
      stop()
      if (place.peek().kept === kept) kept.delete(key) // another question is asked here now
    }
  }, [key])
  if (refused) return { error: hidden, reload: state.reload }
  const shown = state.key === key ? state.value as Meta | undefined : undefined, own = name.endsWith(".get") ? saved.value : undefined
  if (own?.by === name && own.record.id === shown?.id && own.record.revision > shown.revision) return { ...state, value: own.record as T }
  return state.key === key ? state : { value: key ? place.value.kept.get(key) as T | undefined : undefined, reload: state.reload }
}

/** Asks again at an interval in ms, for what no change tells of. 0 turns that off. */
export function useReloading({ reload }: Answer<unknown>, every: number): void {
  useEffect(() => {
    if (!every) return undefined
    const timer = setInterval(() => { if (!document.hidden) reload() }, every)
    return () => clearInterval(timer)
  }, [reload, every])
}

/** The value of an answer. The last one stays while the question has changed and its answer is on its way. */
export function useLast<T>(answer: Answer<T>): T | undefined {
  const last = useRef<T | undefined>(undefined)
  if (answer.value || answer.error) last.current = answer.value
  return last.current
}
