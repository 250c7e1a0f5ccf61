// The API: the same requests and answers as over NATS. node/api/README.md describes them.

import { signal } from "@preact/signals"
import { bulkChanges, reads } from "./operations"
import { warnOfPastedKey } from "./pasted-key"
import { projectOf } from "./project"
import type { Trigger as Answer } from "./records"
import { loadSession, loggedOut, session } from "./session"

export type { Automation, Error as Failure, Function as Func, Item, LogLine as Line, Meta, Ref, Retry, Rule, Run, Status } from "./records"
export type Trigger = Answer & { time_zone: string } // the API always names the zone
export type Data = Record<string, unknown>
export interface Page<R> {
  records: R[]
  next: string
  /** Why records may be missing. */
  incomplete?: string
  /** How many records a search has looked at. */
  searched?: number
}

/** What Belfry says of a request that it did not carry out. */
export class ApiError extends Error {
  /** The pause that the node asks for before a retry, in ms; 0 if it asks for none. */
  retryAfter = 0

  constructor(readonly code: string, message: string, public field = "") {
    super(message)
  }
  /** The same request may succeed in a moment. */
  get passing(): boolean { return this.code === "unavailable" || this.code === "timeout" }
}

/** A question instead of an answer. Somebody who sends the same form again says yes. */
export class Question extends ApiError {
  constructor(message: string, /** What the button says then. */ readonly yes: string, field = "") {
    super("question", message, field)
  }
}

const numbers = /(?:^|[:,[])\s*(-?\d[\d.eE+-]*)(?=\s*(?:[,\]}]|$))/g // also some within strings, which only costs time
const rawJSON = (JSON as { rawJSON?: (text: string) => unknown }).rawJSON // browsers have had it since 2023 to 2025

/** Reads JSON. A number that JavaScript would change, such as 20.0 or a long id, stays as it was written. */
export function parseJSON(text: string): unknown {
  const exact = [...text.matchAll(numbers)].every(([, number]) => String(Number(number)) === number)
  if (!rawJSON || exact) return JSON.parse(text)

  const keep = (_: string, value: unknown, at?: { source?: string }) =>
    typeof value === "number" && at?.source && String(value) !== at.source ? rawJSON(at.source) : value
  return JSON.parse(text, keep)
}

/** Refuses a bulk change with an empty filter. A name of one space would select almost everything. */
function refuseEmptyFilters(name: string, input: object): void {
  if (!bulkChanges.has(name)) return

  for (const [field, value] of Object.entries(input)) {
    const empty = value === undefined || value === null || typeof value === "string" && !value.trim()
    if (empty && field !== "reason" && field !== "project") throw new ApiError("invalid", `The filter “${field}” is blank: type a value, or clear it.`)
  }
}

const tries = 3

/** Whether a request waits for the packages of a function. */
export const resolving = signal(false)

/** An id for a request that is sent several times. */
export function requestId(): string {
  return crypto.getRandomValues(new Uint32Array(4)).reduce((text, n) => text + n.toString(36).padStart(7, "0"), "")
}

/**
 * Sends a request, such as ask("trigger.pause", {id}). A change that got no answer, or whose outcome is
 * unknown, is sent again under the same id, so it is never done twice. So is one whose packages an executor still resolves:
 * the executor gives up after some minutes. A change that a busy node refuses is sent again after its Retry-After.
 */
export async function ask<T>(name: string, input: object, signal?: AbortSignal, id = requestId()): Promise<T> {
  refuseEmptyFilters(name, input)

  const project = projectOf(name, input)
  const request = project ? { ...input, project } : input

  const warning = !reads.has(name) && warnOfPastedKey(name, input)
  if (warning) throw new ApiError("pasted_key", warning)

  let waits = false
  try {
    for (let failed = 0; ;) {
      try {
        return await send<T>(name, request, id, signal)
      } catch (error) {
        const { code, field, retryAfter } = failure(error)
        if (code === "timeout" && field === "open") continue // it continues the deletion of a rule, or a bulk change

        const busy = code === "unavailable" && retryAfter > 0 && !reads.has(name)
        if (code === "resolving") resolving.value = waits = true
        else if (!busy && !["offline", "timeout"].includes(code) || ++failed === tries) throw error
        await new Promise(resolve => setTimeout(resolve, busy ? retryAfter : 300 * (failed || 1)))
      }
    }
  } finally {
    if (waits) resolving.value = false
  }
}

/** Asks for all pages of a list. */
export async function askAll<R>(name: string, filters: object, signal?: AbortSignal): Promise<Page<R>> {
  const records: R[] = []
  for (let cursor = ""; ;) {
    const page = await ask<Page<R>>(name, { ...filters, cursor, limit: 1000 }, signal)
    records.push(...page.records)
    if (!page.next) return { records, next: "" }
    cursor = page.next
  }
}

/** Adds a response of a search to its earlier ones. */
export function joined<R>(earlier: Page<R>, part: Page<R>): Page<R> {
  return {
    records: [...earlier.records, ...part.records],
    next: part.next,
    searched: (earlier.searched ?? 0) + (part.searched ?? 0),
    incomplete: earlier.incomplete ?? part.incomplete,
  }
}

/** Awaits the rest of an action whose first part is stored. If the rest fails, its error says what is done. */
export async function afterStoring<T>(done: string, rest: Promise<T>): Promise<T> {
  try {
    return await rest
  } catch (caught) {
    const error = failure(caught)
    error.message = `${done}, but the rest has failed: ${error.message}`
    throw error
  }
}

const atOnce = 8

/**
 * Does something with each record, some at a time, and tells now and then how many are left. What failed
 * is told in one error at the end.
 */
export async function each<R extends { name: string }>(records: R[], act: (record: R) => unknown, tell: (left: number) => void): Promise<void> {
  const rest = [...records], failed: string[] = []
  const timer = setInterval(() => tell(rest.length), 1000)
  await Promise.all(Array.from({ length: atOnce }, async () => {
    for (let record = rest.shift(); record; record = rest.shift()) {
      try {
        await act(record)
      } catch (error) {
        failed.push((records.length > 1 ? record.name + ": " : "") + failure(error).message)
      }
    }
  }))
  clearInterval(timer)
  if (failed.length) throw new ApiError("several", (records.length > 1 ? `${failed.length} of ${records.length} failed. ` : "") + failed[0])
}

/** What this page knows of the log. Pages that ask the same after the same change share one answer. */
export const known = { seq: 0, wroteAt: -Infinity }

const ownChange = 1000 // ms in which an answer may not be older than what was changed here

const sessionEnded = () => new ApiError("unauthorized", "your session had ended: try again")

async function send<T>(name: string, input: object, id: string, signal?: AbortSignal): Promise<T> {
  if (loggedOut.peek()) throw sessionEnded() // the node would log a refusal
  const headers: Record<string, string> = { "Content-Type": "application/json" }
  // A read that waits is sent again at once. With a shared response, it would spin.
  const mayShare = !("wait" in input) && known.seq && performance.now() - known.wroteAt > ownChange
  if (!reads.has(name)) headers["Belfry-Request-Id"] = id
  else if (mayShare) headers["Belfry-Seq"] = String(known.seq)
  let response: Response, text: string
  try {
    // The origin, because browsers refuse a relative address if that of the page holds the password of a proxy.
    response = await fetch(location.origin + "/api/" + name.replace(".", "/"), {
      method: "POST",
      headers,
      body: JSON.stringify(input),
      signal,
    })
    text = await response.text() // the connection may break within an answer
  } catch (error) {
    if (signal?.aborted) throw error
    throw new ApiError("offline", "Belfry does not respond: is the node running?")
  }
  if (!reads.has(name)) known.wroteAt = performance.now()
  if (response.ok) return parseJSON(text) as T
  if (response.status === 401 || response.status === 403) void loadSession() // the session may have ended, or the role changed

  const error = errorOf(response.status, text)
  const mayBeStored = error.field === "Belfry-Request-Id"
  if (error.code === "unauthorized" && !mayBeStored && session.peek()?.logged_in) throw sessionEnded() // the node speaks of tokens

  error.retryAfter = 1000 * Number(response.headers.get("Retry-After")) || 0
  throw error
}

/** The error that an answer stands for. */
export function errorOf(status: number, text: string): ApiError {
  const { code = "internal", message = `the node responded with status ${status}`, field = "" } = errorIn(text) ?? {}
  // People on the page cannot call the operation that some messages name.
  return new ApiError(code, message.replace(/: see [a-z]+\.list(, or give a name as "name")?$/, ""), field)
}

/** The error of an answer; undefined if a proxy has written it. */
function errorIn(text: string): { code?: string; message?: string; field?: string } | undefined {
  try {
    return (JSON.parse(text) as { error?: object }).error
  } catch {
    return undefined
  }
}

/** Any error as one that can be shown. */
export function failure(error: unknown): ApiError {
  return error instanceof ApiError ? error : new ApiError("internal", String(error))
}
