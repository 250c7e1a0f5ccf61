// The work that has a value as an argument, such as all tasks of order 4711.
import { ask, type Item, type Page, type Run } from "./api"
import { useAnswer } from "./live"

const shownMax = 8

/** A search reads many records, so it waits for the end of the typing. */
const typingPause = 150 // ms

async function askAfterPause<T>(operation: string, input: object, signal: AbortSignal): Promise<T> {
  await new Promise(resolve => setTimeout(resolve, typingPause))
  signal.throwIfAborted()
  return ask<T>(operation, input, signal)
}

/** The newest runs and unstarted items. The flags say which lists may have more: a search reads only the newest records. */
export function useArgumentHits(text: string) {
  const input = text ? { text, argument: true, limit: shownMax, brief: true } : undefined
  const runs = useAnswer<Page<Run>>("run.search", input, [], askAfterPause)
  const queued = useAnswer<Page<Item>>("item.search", input && { ...input, status: "Queued" }, [], askAfterPause)
  const canceled = useAnswer<Page<Item>>("item.search", input && { ...input, status: "Canceled" }, [], askAfterPause)

  const unstarted = [queued, canceled].flatMap(answer => answer.value?.records ?? []).filter(item => !item.run)
  const mayHaveMore = (answer: typeof runs | typeof queued) => !!answer.value?.next || !!answer.error

  return {
    hits: [...unstarted, ...runs.value?.records ?? []].sort((a, b) => +new Date(b.created_date) - +new Date(a.created_date)),
    moreRuns: mayHaveMore(runs),
    moreItems: mayHaveMore(queued) || mayHaveMore(canceled),
    isPending: !!input && [runs, queued, canceled].some(answer => !answer.value && !answer.error),
  }
}
