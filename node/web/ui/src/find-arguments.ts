// The work that has a value as an argument, such as all tasks of order 4711.
import { ask, type Page, type Run } from "./api"
import { useAnswer } from "./live"

const shownMax = 20

/** A search reads many records, so it waits for the end of the typing. */
const typingPause = 150 // ms

async function askAfterPause<T>(operation: string, input: object, signal: AbortSignal): Promise<T> {
  await new Promise(resolve => setTimeout(resolve, typingPause))
  signal.throwIfAborted()
  return ask<T>(operation, input, signal)
}

/** The newest jobs, begun or not. There may be more, since one request reads only the newest records. */
export function useArgumentHits(text: string) {
  const input = text ? { text, argument: true, unstarted: true, without_built_in: true, limit: shownMax, brief: true } : undefined
  const { value, error } = useAnswer<Page<Run>>("run.search", input, [], askAfterPause)

  return { hits: value?.records ?? [], isCut: !!value?.next || !!error, isPending: !!input && !value && !error }
}
