// Finds a Celery group, or a task that was not sent, for a search. Neither has an item or a run.
import { useAnswer } from "./live"
import type { LineageView } from "./records"

const idLengthMin = 8 // so that the first letters of a name cost no request

/** name says what has the id, if anything does. */
export function useCanvasHit(text: string): { name?: string; address: string; isSearching: boolean } {
  const mayBeID = text.length >= idLengthMin && !/\s|^(run|sci)_/.test(text)
  const answer = useAnswer<LineageView>("run.family", mayBeID ? { id: text } : undefined)

  const row = answer.value?.rows.find(({ asked, status }) => asked && !status)
  const name = row && (row.kind === "unsent" ? `${row.title || "A task"}, which was not sent` : `A ${row.kind} of ${row.size ?? 0}`)
  return { name, address: "/runs/" + encodeURIComponent(text), isSearching: mayBeID && !answer.value && !answer.error }
}
