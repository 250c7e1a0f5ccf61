// What runs now, with the last line that it has printed, and what waits in a step.
import type { Page, Run } from "../api"
import { now, useAnswer } from "../live"
import { count, Empty } from "../parts"
import { may } from "../session"
import { keyOf, replacesName, titleOf } from "../title"
import { Doubt, Duration, ExecutorLink, useExecutors } from "./executor-parts"
import { LastLine } from "./last-line"
import { ProgressBar } from "./progress"
import { WaitingFor } from "./waiting"

const shownMax = 8, waitingMax = 4

const shortRun = 1000 // ms; shorter ones would only flicker

export function RunningNow() {
  const answer = useExecutors({ limit: shownMax })
  const executors = answer.value?.executors ?? []
  const more = executors.some(e => e.more_runs)
  const long = executors
    .flatMap(on => on.runs.map(run => ({ run, on, since: Date.parse(run.since) })))
    .filter(({ since }) => now.value - since > shortRun)
    .sort((a, b) => a.since - b.since)

  return <div class="sheet pad"><h2>Running now <small>for more than a second</small></h2>
    {long.map(({ run, on }) => <div class="line running" key={run.id}>
      <span><a href={"/runs/" + run.id} data-row>{titleOf(run)}</a> <small class="whole">on <ExecutorLink name={on.name} /></small></span><Duration run={run} on={on} />
      <Doubt run={run} on={on} />
      {may("run.logs") && <LastLine id={run.id} />}
      <ProgressBar of={{ ...run, status: "Processing" }} />
    </div>)}
    {more && <p><a class="text" href="/runs?status=Processing">All current runs</a></p>}
    {!long.length && !more && <Empty answer={answer} what="">Nothing has run for more than a second.</Empty>}
    <WaitingNow />
  </div>
}

function WaitingNow() {
  const page = useAnswer<Page<Run>>("run.list", { waiting: true, limit: waitingMax, brief: true }, ["run", "item"]).value
  const all = useAnswer<{ count: number }>("run.count", page?.next ? { waiting: true } : undefined, ["run", "item"]).value
  if (!page?.records.length) return null
  return <div class="later"><h2>Waiting</h2>
    {page.records.map(run => <div class="line" key={run.id}><a href={"/runs/" + run.id} data-row>{titleOf(run)}</a><small class="mono">{keyOf(run) ?? (!replacesName(run) && run.about)}</small>{run.waiting && <WaitingFor wait={run.waiting} />}</div>)}
    {page.next && <p><a class="text" href="/runs?status=Waiting">All {all ? count(all.count, "waiting run") : "waiting runs"}</a></p>}
  </div>
}
