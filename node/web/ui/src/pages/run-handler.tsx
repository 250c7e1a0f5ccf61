// The failure for which a failure handler runs.
import type { Run } from "../api"
import { addressOf, Hidden, hides } from "../parts"
import { ErrorInFull } from "./run-error"

export function HandledFailure({ run }: { run: Run }) {
  const failure = run.handles
  if (!failure) return null

  return <div class="sheet pad note">
    <p>It handles <a class="text" href={addressOf(failure.run)}>a failed run of {failure.function}</a>.{failure.doubt && ` That run may have done its work: ${failure.doubt}.`}</p>
    {hides(run, "handles.error") ? <>The error is <Hidden />.</> : <ErrorInFull error={failure.error} />}
  </div>
}
