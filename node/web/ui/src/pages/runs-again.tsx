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
    {repeated > 0 && <p class="soft">{count(repeated, "run")} {repeated === 1 ? "is" : "are"} left out: {latest?.created_by ?? "somebody"} has run {repeated === 1 ? "it" : "them"} again already.</p>}
    {settled > 0 && <p class="soft">{count(settled, "run")} {settled === 1 ? "is" : "are"} left out: a later run has completed, somebody is done with the failure, or it was a try or the call of a step. Select runs to repeat them all the same.</p>}
    {called > 0 && <p class="soft">{count(called, "called run")} {called === 1 ? "is" : "are"} left out: the caller may make the same call again. Run the caller again, or one call from its own page.</p>}
    {gone > 0 && <p class="soft">{count(gone, "run")} {gone === 1 ? "is" : "are"} left out: the first steps are older than history, and cannot be kept.</p>}
    {deleted > 0 && <p class="soft">{count(deleted, "run")} {deleted === 1 ? "is" : "are"} left out: the function or the user was deleted.</p>}
  </>
}

const show = (batch?: string) => () => go("/runs?batch=" + batch)

/** Says that others were faster, and offers to show their runs. */
function sayNone(found: RetriedMany, status: string): void {
  if (!found.repeated && found.called) throw new ApiError("invalid", "A called run is left to its caller. Run the caller again, or one call from its own page.")
  if (!found.repeated && found.settled) throw new ApiError("invalid", "No failed run needs attention. Select runs to run them again all the same.")
  if (!found.repeated) throw new ApiError("invalid", `There is no ${status} run to run again${found.deleted ? ": the function or the user was deleted" : found.steps_gone ? ": the first steps are older than history, and cannot be kept" : ""}.`)
  askFirst({ title: "Nothing is left to run again", says: <LeftOut of={found} />, yes: "Show the new runs", no: "Close", act: show(found.repeated_batch) })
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
    askFirst({ title: `${count(answer.retried, "run")} started again`, says: <LeftOut of={answer} />, yes: "Show the new runs", no: "Close", act: show(answer.batch) })
  }
  askFirst({
    title: `Run ${count(found.matched, status + " run")} again?`, yes: "Run again", act,
    says: <>
      <p>{what ?? (which.ids ? "These are selected." : filtered ? "These match the filters." : "These are all there are. Set filters first to choose some.")}</p>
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
