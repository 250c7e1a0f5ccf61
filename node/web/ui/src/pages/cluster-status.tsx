// The cluster's status, which all pages share.
import { useEffect } from "preact/hooks"
import { useAnswer, useReloading } from "../live"
import { count } from "../parts"
import type { ClusterStatus, Hold } from "../records"
import { cutAt } from "./retention"

const askAgain = 5000 // ms

/** The state of the cluster. Not all of it is in events, so it is also asked for every few seconds. */
export function useCluster() {
  const answer = useAnswer<ClusterStatus>("cluster.status", {}, ["node", "partitions", "cluster"])
  useReloading(answer, askAgain)
  const history = answer.value?.history
  useEffect(() => { if (history) cutAt.value = history.limited_by ? history.since : "" }, [history])
  return answer
}

/** Stands above each page from a restore until its resume. */
export function OnHold({ hold }: { hold: Hold }) {
  return <div class="sheet pad failed hold" role="alert">
    <h2>Recovery mode: Belfry starts no runs after a restore</h2>
    <p>Overdue: {count(hold.runs, "run")} and {count(hold.triggers, "schedule")}. They may have run since the backup.</p>
    {hold.waiting && <details><summary>This includes {count(hold.waiting.count, "run")} whose wait is over or whose call is overdue</summary>
      {hold.waiting.runs.map(run => <div key={run}><a class="text" href={"/runs/" + run}>{run}</a></div>)}
      {hold.waiting.count > hold.waiting.runs.length && <a class="text" href="/runs?status=Queued">All queued runs</a>}
    </details>}
    {hold.backfills && <details><summary>{count(hold.backfills.count, "backfill")} may have continued after the backup, and a skip ends {hold.backfills.count === 1 ? "it" : "them"}</summary>
      {hold.backfills.triggers.map(t => <div key={t.id}><a class="text" href={"/schedules/" + t.id}>{t.name}</a></div>)}
    </details>}
    <p>Check them, then run <code>belfry cluster resume --overdue run</code> or <code>--overdue skip</code>.</p>
  </div>
}
