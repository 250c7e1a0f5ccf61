// The remedies for a run that has ended, such as Rerun and Resolve, and their outcomes.
import { ask, type Page, type Run } from "../api"
import { Action, askFirst, count, say, When } from "../parts"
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

const messagesShown = 10

/** What a resolution covers: the runs of the failure up to this one, at any age. Their messages may differ in numbers. */
async function describeResolved(run: Run) {
  const covered = { failure: run.id, ended_since: "2000-01-01T00:00:00Z", ended_until: new Date(Date.parse(run.modified_date) + 1).toISOString() }
  const [{ count: runs }, { records }] = await Promise.all([
    ask<{ count: number }>("run.count", covered),
    ask<Page<Run>>("run.list", { ...covered, brief: true, limit: 100 }),
  ])

  const counts = new Map<string, number>()
  for (const { error } of records) {
    const message = error ? `${error.type}: ${error.message}` : "(not shown)"
    counts.set(message, (counts.get(message) ?? 0) + 1)
  }

  const isPart = records.length < runs
  return <>
    <p>
      This resolves <b>{count(runs, "run")} with {isPart && "at least "}{count(counts.size, "message")}</b>.
      It covers the runs up to this one that failed at the same place with a similar message. Nothing runs again.
    </p>
    {isPart && <p>The newest {records.length} have these messages:</p>}
    <ul>
      {[...counts].slice(0, messagesShown).map(([message, n]) => <li key={message}><span class="bad mono">{message.slice(0, 200)}</span> ({count(n, "run")})</li>)}
      {counts.size > messagesShown && <li>{count(counts.size - messagesShown, "other message")}</li>}
    </ul>
  </>
}

export function ResolveAction({ run }: { run: Run }) {
  if (!mayNeedAttention(run)) return null

  const act = async () => {
    await ask("run.resolve", { id: run.id })
    say("It is resolved, until this error occurs again")
  }
  const confirm = async () => askFirst({ manual: "failures#resolve-a-failure", title: `Resolve ${titleOf(run)}?`, yes: "Resolve", act, says: await describeResolved(run) })
  return <Action needs="run.resolve" act={confirm}>Resolve…</Action>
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
