// Runs many runs again, on the server: those that are selected, or all that match the filters.
import type { ComponentChildren } from "preact"
import { ApiError, ask, type Page, requestId, type Run } from "../api"
import { refresh, useAnswer } from "../live"
import { askFirst, count, say } from "../parts"
import { go } from "../route"
import { actsForOthers, me } from "../session"
import type { RetriedMany } from "../records"

/** The runs by their status, the failed ones if it is not set; the filters are those of run.list. */
interface Which { status?: string; ids?: string[]; [filter: string]: unknown }

/** What is left out, and who has run it again already. */
function LeftOut({ of: { repeated, deleted, settled = 0, called = 0, steps_gone: gone = 0, repeated_batch: batch } }: { of: RetriedMany }) {
  const latest = useAnswer<Page<Run>>("run.list", batch ? { batch, limit: 1 } : undefined).value?.records[0]
  return <>
    {repeated > 0 && <p class="soft">{count(repeated, "run")} {repeated === 1 ? "is" : "are"} left out: {latest?.created_by ?? "somebody"} has already rerun {repeated === 1 ? "it" : "them"}.</p>}
    {settled > 0 && <p class="soft">{count(settled, "run")} {settled === 1 ? "is" : "are"} left out: a later run has completed, the failure is resolved, or it was a test run or the call of a step. Select runs to rerun them anyway.</p>}
    {called > 0 && <p class="soft">{count(called, "called run")} {called === 1 ? "is" : "are"} left out: the caller may make the same call again. Rerun the caller, or rerun one call from its own page.</p>}
    {gone > 0 && <p class="soft">{count(gone, "run")} {gone === 1 ? "is" : "are"} left out: retention has pruned the first steps, so they cannot be kept.</p>}
    {deleted > 0 && <p class="soft">{count(deleted, "run")} {deleted === 1 ? "is" : "are"} left out: the function or the user was deleted.</p>}
  </>
}

const show = (batch?: string) => () => go("/runs?batch=" + batch)

/** Says that others were faster, and offers to show their runs. */
function sayNone(found: RetriedMany, status: string): void {
  if (!found.repeated && found.called) throw new ApiError("invalid", "Called runs are rerun through their caller. Rerun the caller, or rerun one call from its own page.")
  if (!found.repeated && found.settled) throw new ApiError("invalid", "No failed run needs attention. Select runs to rerun them anyway.")
  if (!found.repeated) throw new ApiError("invalid", `There is no ${status} run to rerun${found.deleted ? ": the function or the user was deleted" : found.steps_gone ? ": retention has pruned the first steps, so they cannot be kept" : ""}.`)
  askFirst({ manual: "failures#rerun-many-runs", title: "Nothing is left to rerun", says: <LeftOut of={found} />, yes: "Show the new runs", no: "Close", act: show(found.repeated_batch) })
}

/**
 * Counts the runs and asks. Then it runs those again that it has counted, and offers to show the new ones. what says
 * which runs these are, if no filter of the page does.
 */
export async function askRunAgain(which: Which, done?: () => void, what?: ComponentChildren): Promise<void> {
  const status = (which.status ?? "Failed").toLowerCase()
  const found = await ask<RetriedMany>("run.retry_many", { ...which, dry_run: true, keep_steps: status === "failed" })
  if (!found.matched) return sayNone(found, status)
  const filtered = Object.keys(which).some(name => name !== "status" && name !== "top_level")
  const act = async () => {
    const answer = await untilRetried({ ...which, seq: found.seq, keep_steps: status === "failed" })
    done?.()
    refresh()
    if (!answer.retried) return sayNone(answer, status)
    askFirst({ manual: "failures#rerun-many-runs", title: `${count(answer.retried, "rerun")} started`, says: <LeftOut of={answer} />, yes: "Show the new runs", no: "Close", act: show(answer.batch) })
  }
  askFirst({
    manual: "failures#rerun-many-runs",
    title: `Rerun ${count(found.matched, status + " run")}?`, yes: "Rerun", act,
    says: <>
      <p>{what ?? (which.ids ? "These are selected." : filtered ? "These match the filters." : "No filter is set, so this includes all of them.")}</p>
      <p>Each gets its own data again, and the newest code runs as {actsForOthers() ? "the same user as before" : `you (${me()})`}.{status === "failed" && " Steps that have finished are kept."}</p>
      <LeftOut of={found} />
    </>,
  })
}

/** Sends the request until nothing is left: each goes on for some seconds at most. */
async function untilRetried(which: Which): Promise<RetriedMany> {
  const id = requestId() // answers with the sum of all that were sent under it
  for (let last = 0; ;) {
    const answer = await ask<RetriedMany>("run.retry_many", which, undefined, id)
    if (answer.retried >= answer.matched || answer.retried === last) return answer
    say(`${count(answer.matched - answer.retried, "run")} to go…`)
    last = answer.retried
  }
}
