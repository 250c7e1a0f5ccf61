// What a user can do about a run that has ended, and what has become of that.
import { ask, type Run } from "../api"
import { Action, askFirst, say, When } from "../parts"
import { titleOf } from "../title"
import { ExecutorLink, isSilent, useExecutors } from "./executor-parts"
import { askRunAgain } from "./runs-again"

/** The run that stands for a chord would only fail again, so the node reruns the failed members in its place. */
export function RerunAction({ run, open }: { run: Run; open: () => void }) {
  if (run.chord === "lost") return null
  if (!run.chord) return <Action needs="run.retry" shortcut="r" act={open}>Rerun…</Action>

  const chord = { name: run.name, function: run.function?.id }
  return <Action needs="run.retry_many" shortcut="r" act={() => askRunAgain(chord, undefined, "These are the failed members of the chord.")}>Rerun its members…</Action>
}

/** Test runs and called runs need no attention, and a rerun that has ended stands in the place of its run. */
function mayNeedAttention(run: Run): boolean {
  const isReplaced = run.latest_rerun?.status === "Completed" || run.latest_rerun?.status === "Failed"
  return run.status === "Failed" && !run.try && !run.called_by && !run.resolved_by && !isReplaced
}

export function ResolveAction({ run }: { run: Run }) {
  if (!mayNeedAttention(run)) return null

  const act = async () => {
    await ask("run.resolve", { id: run.id })
    say("It is resolved, until this error occurs again")
  }
  const says = "This run and the earlier runs with the same error no longer need attention. Nothing runs again."
  return <Action needs="run.resolve" act={() => askFirst({ manual: "failures#resolve-a-failure", title: `Resolve ${titleOf(run)}?`, yes: "Resolve", act, says })}>Resolve…</Action>
}

export function Resolution({ run }: { run: Run }) {
  if (!run.resolved_by) return null

  return <p class="sheet pad note">
    This failure was resolved by {run.resolved_by}, <When at={run.resolved_date} seconds={false} />.{" "}
    <Action needs="run.reopen" act={() => ask("run.reopen", { id: run.id })}>Reopen</Action>
  </p>
}

export function sayCanceled(ended: { stopped?: Run["stopped"] }): void {
  say(ended.stopped === "unconfirmed" ? "Its executor has not confirmed the cancel, so the code may still run" : "It is canceled")
}

/** For a run whose stop is unconfirmed. An executor that returns is told to stop the code. */
export function UnconfirmedStop({ executor }: { executor: string }) {
  const { value } = useExecutors({ name: executor, limit: 1 })
  const isHeard = value?.executors.some(e => !isSilent(e))

  return <p class="sheet pad failed" role="alert">
    The executor <ExecutorLink name={executor} /> has not confirmed that the code stopped.{" "}
    {value && (isHeard ? "So the code may have continued after the cancel." : "It is silent, and the code may still run there: check its machine.")}
  </p>
}
