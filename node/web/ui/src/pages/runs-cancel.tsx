// Cancels many open runs, on the server: those that are selected, or all that match the filters.
import { ApiError, ask, type Page, requestId, type Run } from "../api"
import { askFirst, count, type Fields, reasonField, say } from "../parts"
import { withPageProject } from "../project"
import type { CanceledMany } from "../records"

/** The ids of runs, or filters of run.list. */
interface Which { ids?: string[]; [filter: string]: unknown }

const itemPrefix = /^sci_/

/** Whether the list has items that have not begun. It shows each with the item's id, and the request takes that of its run. */
const listsItems = (which: Which) => which.ids ? which.ids.some(id => itemPrefix.test(id)) : !!(which.unstarted || which.state || which.pool)

/** Counts the runs and asks. Runs that are created while the question is open are spared. */
export async function askCancelRuns(which: Which, done?: () => void): Promise<void> {
  const options = withPageProject({ runs_only: !listsItems(which) })
  const request = { ...(which.ids ? { ids: which.ids.map(id => id.replace(itemPrefix, "run_")) } : await upToNewest(which)), ...options }
  const { matched } = await ask<CanceledMany>("run.cancel_many", { ...request, dry_run: true })
  if (!matched) throw noneOpen()

  const act = async ({ reason }: Fields) => {
    const sum = await untilCanceled({ ...request, reason })
    const left = sum.matched - sum.canceled
    say(`${count(sum.canceled, "run")} canceled${left > 0 ? `, ${left.toLocaleString("en")} not ended yet` : ""}`)
    done?.()
  }

  const source = which.ids ? "These are selected." : Object.keys(which).length ? "These match the filters." : "No filter is set, so this includes all unfinished runs."
  askFirst({
    manual: "failures#cancel-a-run",
    title: `Cancel ${count(matched, "unfinished run")}?`, yes: `Cancel ${count(matched, "run")}`, no: "Keep them", danger: true, act, fields: reasonField,
    says: <>
      <p>{source}</p>
      <p>Running code is stopped, and the runs that they have called end too. Schedules continue, {request.runs_only ? "and items that have not begun stay queued" : "but the listed items that have not begun are canceled too. These cannot be rerun"}.</p>
    </>,
  })
}

const noneOpen = () => new ApiError("invalid", "There is no unfinished run to cancel: all have ended.")

/** Bounds the filters by the node's clock, since that of the browser may be wrong. */
async function upToNewest(filters: Which): Promise<Which> {
  const newest = (await ask<Page<Run>>("run.list", { ...filters, limit: 1 })).records[0]
  if (!newest) throw noneOpen()
  return { ...filters, until: new Date(+new Date(newest.created_date) + 1).toISOString() }
}

/** Sends the request until nothing is left: each continues for some seconds at most. */
async function untilCanceled(request: Which): Promise<CanceledMany> {
  const id = requestId() // the response has the sum of all requests with this id
  for (let last = -1; ;) {
    const sum = await ask<CanceledMany>("run.cancel_many", request, undefined, id)
    if (sum.canceled >= sum.matched || sum.canceled === last) return sum

    say(`${count(sum.matched - sum.canceled, "run")} to go…`)
    last = sum.canceled
  }
}
