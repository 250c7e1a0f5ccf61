// The runs that the steps of a run have called.
import type { Page, Run } from "../api"
import { useAnswer } from "../live"

const failedShown = 20, othersShown = 10

/** Some of them, the failed ones first; undefined while they load, and without an id. */
export function useCalled(id?: string): Run[] | undefined {
  const failed = useAnswer<Page<Run>>("run.list", id ? { called_by: id, status: "Failed", limit: failedShown, brief: true } : undefined, ["run"]).value?.records
  const latest = useAnswer<Page<Run>>("run.list", id ? { called_by: id, limit: othersShown, brief: true } : undefined, ["run"]).value?.records
  return failed && latest && [...failed, ...latest.filter(run => !failed.some(other => other.id === run.id))]
}
