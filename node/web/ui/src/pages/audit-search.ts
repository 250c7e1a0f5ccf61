// One response of audit.events may be short or empty although more events match.
import { ask } from "../api"
import { inRows } from "./audit-groups"
import type { Events } from "./audit-event"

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
    found = { events: [...found.events, ...page.events], next: page.next, names: { ...found.names, ...page.names, ...page.titles } }
    if (!page.next || found.events.length >= limit || found.events.length && performance.now() - begun > enoughAfter) break
  }
  return found
}

const importPageSize = 1000
const importTimeMax = 10_000 // ms after which the rest of an import is left to the next page

/** Is search, and reads on to the beginning of an import, whose events take only one row. */
export async function searchRows(name: string, input: object, signal: AbortSignal): Promise<Events> {
  const found = await search(name, input, signal)
  const endsInImport = () => inRows(found.events.slice(-2))[0]?.length === 2
  const end = performance.now() + importTimeMax

  while (found.next && endsInImport() && performance.now() < end) {
    const page = await ask<Events>(name, { ...input, limit: importPageSize, after: found.next }, signal)
    found.events.push(...page.events)
    found.next = page.next
    Object.assign(found.names, page.names, page.titles)

    const rows = inRows(found.events)
    if (rows.length > pageSize) {
      const events = rows.slice(0, pageSize).flat()
      return { ...found, events, next: events.at(-1)!.place }
    }
    if (!page.events.length) break
  }
  return found
}
