// One response of audit.events may be short or empty although more events match.
import { ask } from "../api"
import type { Events } from "./history"

const pageSize = 100
const searchesMax = 20 // requests for one page, when few events match
const enoughAfter = 1000 // ms after which a page may be short

/** Fills a page, also when the matching events lie far apart in the log. */
export async function search(name: string, input: { limit?: number }, signal: AbortSignal): Promise<Events> {
  const { limit = pageSize } = input
  let found: Events = { events: [], next: "", names: {} }
  const begun = performance.now()
  for (let n = 0; n < searchesMax; n++) {
    const page = await ask<Events>(name, { ...input, limit: limit - found.events.length, ...(found.next && { after: found.next }) }, signal)
    found = { events: [...found.events, ...page.events], next: page.next, names: { ...found.names, ...page.names } }
    if (!page.next || found.events.length >= limit || found.events.length && performance.now() - begun > enoughAfter) break
  }
  return found
}
