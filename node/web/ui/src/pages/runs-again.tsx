// Runs many runs again, on the server: those that are selected, or all that match the filters.
import type { ComponentChildren } from "preact"
import { useState } from "preact/hooks"
import { ApiError, ask, failure, type Page, requestId, type Run } from "../api"
import { refresh, useAnswer } from "../live"
import { askFirst, count, type Fields, say } from "../parts"
import { withPageProject } from "../project"
import { go } from "../route"
import { me } from "../session"
import type { RetriedMany } from "../records"
import { Doubts, Warnings } from "./doubts"

/** The runs by their status, the failed ones if it is not set; the filters are those of run.list. */
interface Which { status?: string; ids?: string[]; [filter: string]: unknown }

const rerunAnyway = "Select runs to rerun them anyway. For a settled due time, first undo the settlement in its ledger."

/** latest is a rerun of one of these runs. Backfills or other users may have done the rest. */
function repeatedWords(repeated: number, latest?: Run): string {
  if (!latest) return "already rerun or backfilled"

  return `${latest.created_by} has already rerun ${repeated === 1 ? "it" : "them, or other runs have taken over their work"}`
}

/** What is left out, and who has run it again already. */
function LeftOut({ of: { repeated, deleted, doubtful = 0, settled = 0, called = 0, steps_gone: gone = 0, repeated_batch: batch } }: { of: RetriedMany }) {
  const latest = useAnswer<Page<Run>>("run.list", batch ? { batch, limit: 1 } : undefined).value?.records[0]
  return <>
    {repeated > 0 && <p class="soft">{count(repeated, "run")} {repeated === 1 ? "is" : "are"} left out: {repeatedWords(repeated, latest)}.</p>}
    {doubtful > 0 && <p class="soft">{count(doubtful, "run")} {doubtful === 1 ? "is" : "are"} left out: the work may have been done.</p>}
    {settled > 0 && <p class="soft">{count(settled, "run")} {settled === 1 ? "is" : "are"} left out: a later run has completed, the failure is resolved or settled, or it was a test run or the call of a step. {rerunAnyway}</p>}
    {called > 0 && <p class="soft">{count(called, "called run")} {called === 1 ? "is" : "are"} left out: the caller may make the same call again. Rerun the caller, or rerun one call from its own page.</p>}
    {gone > 0 && <p class="soft">{count(gone, "run")} {gone === 1 ? "is" : "are"} left out: retention has pruned the first steps, so they cannot be kept.</p>}
    {deleted > 0 && <p class="soft">{count(deleted, "run")} {deleted === 1 ? "is" : "are"} left out: the function or the user was deleted.</p>}
  </>
}

/** The buttons of a result. The runs of a backfill have no batch to show. */
const offerToShow = (batch?: string) => batch ? { yes: "Show the new runs", no: "Close", act: () => go("/runs?batch=" + batch) } : { yes: "Close", no: "", act() {} }

/** Says that others were faster, and offers to show their runs. */
function sayNone(found: RetriedMany, status: string): void {
  if (found.doubtful) throw new ApiError("conflict", "No rerun has started, since the work may have been done meanwhile. Open this dialog again to see why.")
  if (!found.repeated && found.called) throw new ApiError("invalid", "Called runs are rerun through their caller. Rerun the caller, or rerun one call from its own page.")
  if (!found.repeated && found.settled) throw new ApiError("invalid", "No failed run needs attention. " + rerunAnyway)
  if (!found.repeated && !found.note) throw new ApiError("invalid", `There is no ${status} run to rerun${found.deleted ? ": the function or the user was deleted" : found.steps_gone ? ": retention has pruned the first steps, so they cannot be kept" : ""}.`)
  askFirst({ manual: "failures#rerun-many-runs", title: "Nothing is left to rerun", says: <><LeftOut of={found} /><Warnings note={found.note} /></>, ...offerToShow(found.repeated_batch) })
}

/**
 * Counts the runs and asks. Then it runs those again that it has counted, and offers to show the new ones. what says
 * which runs these are, if no filter of the page does.
 */
export async function askRunAgain(which: Which, done?: () => void, what?: ComponentChildren): Promise<void> {
  const status = (which.status ?? "Failed").toLowerCase()
  const isUndone = status !== "completed" // users rerun completed runs to do all their work again
  const { cautious, found } = await countRuns(withPageProject({ ...which, ...(isUndone ? { keep_steps: true } : { repeat: true }) }))
  const request = { ...cautious, repeat: true }
  if (!found.matched && !found.doubtful) return sayNone(found, status)

  const all = found.doubtful ? await ask<RetriedMany>("run.retry_many", { ...request, seq: found.seq, dry_run: true }) : found
  const filtered = Object.keys(which).some(name => name !== "status" && name !== "top_level")
  const act = async ({ doubtful }: Fields) => {
    const answer = await untilRetried({ ...(doubtful ? request : cautious), seq: found.seq })
    done?.()
    refresh()
    if (!answer.retried) return sayNone(answer, status)
    askFirst({ manual: "failures#rerun-many-runs", title: `${count(answer.retried, "rerun")} started`, says: <LeftOut of={answer} />, ...offerToShow(answer.batch) })
  }
  askFirst({
    manual: "failures#rerun-many-runs",
    title: `Rerun ${found.doubtful && found.matched ? "up to " : ""}${count(all.matched, status + " run")}?`, yes: "Rerun", act,
    says: <>
      <p>{what ?? (which.ids ? "These are selected." : filtered ? "These match the filters." : "No filter is set, so this includes all of them.")}</p>
      <p>Each gets its own data again, and the newest code runs{!cautious.run_as && " as the same user as before"}. {isUndone
        ? "Steps that have finished are kept."
        : "All their work is done again, and so is that of the tasks which follow them in a chain."}</p>
    </>,
    fields: () => <>
      <Plan cautious={found} all={all} />
      {!!cautious.run_as && <p><label><input type="checkbox" required /> Run them as me ({me()}), also those of other users</label></p>}
    </>,
  })
}

/** Sends a dry run. If the role cannot rerun the work as its own users, the returned request names the present user. */
async function countRuns(cautious: Which): Promise<{ cautious: Which; found: RetriedMany }> {
  try {
    return { cautious, found: await ask<RetriedMany>("run.retry_many", { ...cautious, dry_run: true }) }
  } catch (error) {
    if (failure(error).field !== "run_as" || cautious.run_as) throw error
    return countRuns({ ...cautious, run_as: me() })
  }
}

/** What the dry runs say, without and with the runs whose work may have been done. */
function Plan({ cautious, all }: { cautious: RetriedMany; all: RetriedMany }) {
  const [includes, setIncludes] = useState(false)
  const plan = includes ? all : cautious

  return <>
    {!!cautious.doubtful && <>
      <div class="warning" role="alert">
        <p><b>Check first, since the work of {count(cautious.doubtful, "run")} may have been done.</b></p>
        <Doubts doubts={cautious.doubts ?? []} />
      </div>
      <p><label>
        <input type="checkbox" name="doubtful" required={!cautious.matched} checked={includes} onChange={event => setIncludes(event.currentTarget.checked)} /> Also rerun work that may have been done
      </label></p>
      <p role="status"><b>This starts {count(plan.matched, "rerun")}.</b></p>
    </>}
    <LeftOut of={plan} />
    <Warnings note={plan.note} />
  </>
}

/** Sends the request until nothing is left: each goes on for some seconds at most. */
async function untilRetried(which: Which): Promise<RetriedMany> {
  const id = requestId() // answers with the sum of all that were sent under it
  for (let last = 0; ;) {
    const answer = await ask<RetriedMany>("run.retry_many", which, undefined, id)
    if (answer.retried >= answer.matched || answer.retried === last) return answer
    say(`${count(answer.retried, "rerun")} started, ${count(answer.matched - answer.retried, "run")} to go…`)
    last = answer.retried
  }
}
