// Folds away the tasks that Celery and Belfry add to an application. The node says which these are.
import { askAll, type Func, type Page } from "../api"
import { useAnswer } from "../live"
import { place, setQuery } from "../route"

/** The address keeps the choice. */
export const showsBuiltIn = () => place.value.query.has("built_in")

/** Whether the node has any built-in task. */
export const useHasBuiltIn = (wanted: boolean) => useAnswer<Page<Func>>("function.list", wanted ? {} : undefined, ["function"], askAll).value?.records.some(f => f.built_in)

/** Beside a list that leaves built-in tasks out. what is such as "3 built-in tasks". */
export function BuiltInFold({ what }: { what: string }) {
  const shows = showsBuiltIn()
  return <button type="button" class="link fold" aria-expanded={shows} onClick={() => setQuery({ built_in: shows ? "" : "true", cursor: "" })}>{shows ? "Hide" : "Show"} {what}</button>
}

/** A list of one function, schedule or item has nothing to fold away. Nor has that of a pool, whose counts include built-in tasks. */
export const mayFoldBuiltIn = () => !["function", "trigger", "item", "pool"].some(name => place.value.query.get(name))
