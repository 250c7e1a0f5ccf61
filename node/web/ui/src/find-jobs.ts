// The searches of Ctrl K that read many jobs: by a part of the name, and by an argument, such as all tasks of order 4711.
import { useState } from "preact/hooks"
import { ask, failure, type Item, joined, type Page, type Run } from "./api"
import { useAnswer } from "./live"

const argumentHitsMax = 20
const itemsRead = 50 // many of their names are task ids, which may contain any digits

// How many jobs a search reads before it leaves the rest to the page Runs. A word is seldom an argument.
const searchedMax = 1_000_000
const searchedForWord = 20_000

/** The first request of a search is short. The further ones wait for the end of the typing. */
const typingPause = 150 // ms

export interface Hits<R> {
  hits: R[]
  /** The search has ended before the last job. */
  isCut: boolean
  /** It has no response yet. */
  isPending: boolean
  /** How many jobs it has read, while it continues. */
  searchedSoFar?: number
}

/** Asks until it has enough hits or has read enough jobs, and returns the hits as they come. */
function useHits<R>(operation: string, input: { limit: number } | undefined, most: number, askFor = ask<Page<R>>): Hits<R> {
  const key = JSON.stringify(input ?? null)
  const [progress, setProgress] = useState<{ key: string; sofar: Page<R> }>()

  const search = async (_: string, first: object, signal: AbortSignal): Promise<Page<R>> => {
    const { limit } = input!
    const continues = (page: Page<R>) => page.next && page.records.length < limit && (page.searched ?? most) < most

    let sofar = await askFor(operation, first, signal)
    for (let pause = typingPause; continues(sofar); pause = 0) {
      setProgress({ key, sofar })
      await new Promise(resolve => setTimeout(resolve, pause))
      sofar = joined(sofar, await askFor(operation, { ...first, cursor: sofar.next, limit: limit - sofar.records.length }, signal))
    }
    return sofar
  }

  const { value, error } = useAnswer<Page<R>>(operation, input && { ...input, project: undefined }, [], search)
  const sofar = progress?.key === key ? progress.sofar : undefined
  const page = value ?? sofar
  return {
    hits: page?.records ?? [], isCut: !!value?.next || !!error, isPending: !!input && !page && !error,
    searchedSoFar: value || error ? undefined : sofar?.searched,
  }
}

/** A node of the last release has no partial lists. */
async function askPartial(operation: string, input: object, signal?: AbortSignal): Promise<Page<Item>> {
  try {
    return await ask(operation, { ...input, partial: true }, signal)
  } catch (error) {
    if (failure(error).field !== "partial") throw error
    return ask(operation, input, signal)
  }
}

/** The items that are due next, and then those that have ended last. */
export function useNameHits(name: string): Hits<Item> {
  const input = name ? { name, limit: itemsRead, order: "due", brief: true } : undefined
  return useHits<Item>("item.list", input, searchedMax, askPartial)
}

/** The newest jobs, begun or not. */
export function useArgumentHits(text: string, looksLikeData: boolean): Hits<Run> {
  const input = text ? { text, argument: true, unstarted: true, without_built_in: true, limit: argumentHitsMax, brief: true } : undefined
  return useHits<Run>("run.search", input, looksLikeData ? searchedMax : searchedForWord)
}
