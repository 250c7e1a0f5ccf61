// The audit log shows the events of an import as one row.
import { count } from "../parts"
import type { Event } from "./audit-event"

/** A large import takes several requests. They are at most this far apart, in ms. */
const pauseMax = 10_000

const verbOf = (event: Event) => event.type.split(".").at(-1)!

/** An import also changes the items whose keys it replaces. */
const isInBulk = (event: Event) => event.entity === "item" && event.causeindex !== undefined

function belongTogether(a: Event, b: Event): boolean {
  if (!isInBulk(a) || !isInBulk(b) || a.actor !== b.actor || a.subject === b.subject) return false
  return a.cause === b.cause || Math.abs(Date.parse(a.time) - Date.parse(b.time)) <= pauseMax
}

/** Splits events into rows, and keeps their order. */
export function inRows(events: Event[]): Event[][] {
  const rows: Event[][] = []
  for (const event of events) {
    const row = rows.at(-1)
    if (row && belongTogether(row.at(-1)!, event)) row.push(event)
    else rows.push([event])
  }
  return rows
}

/** Such as "created 200 items, canceled 3 items". */
export function summaryOf(events: Event[]): string {
  const verbs = events.map(verbOf)
  return [...new Set(verbs)].map(verb => `${verb} ${count(verbs.filter(other => other === verb).length, "item")}`).join(", ")
}
