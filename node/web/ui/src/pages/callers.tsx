// The functions whose code may call or schedule a function or an automation.
import { useAnswer } from "../live"
import { addressOf, When } from "../parts"
import type { FunctionCaller, FunctionCallers } from "../records"

/** The callers of one record, or of all. */
export const useCallers = (id?: string) => useAnswer<FunctionCallers>("function.callers", { function: id }, ["function"])

export function CallerLines({ callers }: { callers: FunctionCaller[] }) {
  return <>{callers.map(c => <div class="line" key={c.function.id}>
    <a href={addressOf(c.function.id)} data-row>{c.function.name}</a>
    {c.on_failure && <small>uses it as its failure handler</small>}
    {c.last_call && <small>called it <When at={c.last_call} /></small>}
    {(c.in_code || c.in_unfinished_runs) && <small>{c.in_code ? "its code names it" : "its unfinished runs name it"}</small>}
  </div>)}</>
}

/** For the dialog that deletes a record. */
export function CallersWarning({ id }: { id: string }) {
  const { value, error } = useCallers(id)
  if (!value) return <span class="soft">{error ? "Its callers could not be checked. " : "Looking for its callers… "}</span>
  if (!value.callers.length) return null

  const handled = value.callers.filter(c => c.on_failure)
  if (handled.length) return <strong role="alert">It is the failure handler of {handled.map(c => c.function.name).join(", ")}. Change that setting first. </strong>
  return <strong role="alert">{value.callers.map(c => c.function.name).join(", ")} may still call it. Such a call fails after the deletion. </strong>
}
