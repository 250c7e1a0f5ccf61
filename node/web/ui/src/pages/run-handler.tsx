// The links between a failed run and its failure handler.
import type { Item, Run } from "../api"
import { useAnswer } from "../live"
import { addressOf, Hidden, hides, StatusMark } from "../parts"
import { ErrorInFull } from "./run-error"

/** id is that of the handler's run, or of its item until that begins. */
export function HandledBy({ id }: { id: string }) {
  const handler = useAnswer<Run | Item>(id.startsWith("run_") ? "run.get" : "item.get", { id }, ["item"]).value
  return <p class="sheet pad note">
    <a class="text" href={addressOf(id)}>Its failure handler</a>{handler && <>: {handler.function?.name} <StatusMark status={handler.status} /></>}
  </p>
}

export function HandledFailure({ run }: { run: Run }) {
  const failure = run.handles
  if (!failure) return null

  return <div class="sheet pad note">
    <p>It handles <a class="text" href={addressOf(failure.run)}>a failed run of {failure.function}</a>.{failure.doubt && ` That run may have done its work: ${failure.doubt}.`}</p>
    {hides(run, "handles.error") ? <>The error is <Hidden />.</> : <ErrorInFull error={failure.error} />}
  </div>
}
