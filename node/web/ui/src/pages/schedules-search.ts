// Loads the schedules of the list. The browser sorts and searches them, so with very many it loads only a part.
import { ask, type Page, type Trigger } from "../api"
import { filtersOf } from "../list"
import { useAnswer } from "../live"
import { place } from "../route"
import { seesContents } from "../session"

const loadedMax = 2000 // about 1 MB, which each run loads again

/** The filters that the node applies. Bulk changes take them too. */
export interface Filters { function?: string; key?: string; where?: Record<string, string> }

async function askNewest(name: string, filters: object, signal: AbortSignal): Promise<Page<Trigger>> {
  const records: Trigger[] = []
  for (let cursor = ""; ;) {
    const page = await ask<Page<Trigger>>(name, { ...filters, cursor, limit: 1000 }, signal)
    records.push(...page.records)
    if (!page.next || records.length >= loadedMax) return { records, next: page.next }
    cursor = page.next
  }
}

/** Splits a search into the words for the browser, and conditions such as customer=42 for the node. */
function readSearch(text: string) {
  const words: string[] = [], where: Record<string, string> = {}
  for (const word of text.split(/\s+/).filter(Boolean)) {
    const [, path, value] = /^([^=]+)=(.+)$/.exec(word) ?? []
    if (path && value && seesContents()) where[path] = value
    else words.push(word)
  }
  return { words, where }
}

/** total is the number of the schedules that match the filters, if some of them are not loaded. */
export function useSchedules() {
  const { words: typed, where } = readSearch(place.value.query.get("name") ?? "")
  const words = typed.map(word => word.toLowerCase())
  const filters: Filters = { ...filtersOf("function", "key"), ...(Object.keys(where).length > 0 && { where }) }

  const answer = useAnswer<Page<Trigger>>("trigger.list", filters, ["trigger", "run"], askNewest)
  const isPart = !!answer.value?.next
  const total = useAnswer<{ count: number }>("trigger.count", isPart ? filters : undefined, ["trigger"]).value?.count
  const search = words.includes("paused") ? { active: false } : { name: words.join(" ") }
  const found = useAnswer<Page<Trigger>>("trigger.list", isPart && words.length ? { ...filters, ...search } : undefined, ["trigger", "run"], askNewest)
  const mayBeKey = isPart && typed.length === 1 && !filters.key && seesContents()
  const keyed = useAnswer<Page<Trigger>>("trigger.list", mayBeKey ? { ...filters, key: typed[0] + "*" } : undefined, ["trigger", "run"], askNewest)

  const loaded = [answer, found, keyed].flatMap(part => part.value?.records ?? [])
  return { answer, all: [...new Map(loaded.map(t => [t.id, t])).values()], filters, words, total }
}
