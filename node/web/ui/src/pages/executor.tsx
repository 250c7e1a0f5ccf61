// One executor: its code, what it runs now, and its recent runs.
import { Fragment } from "preact"
import type { Page, Run } from "../api"
import { Fact, Facts } from "../facts"
import { JobStatus } from "../job-status"
import { useAnswer } from "../live"
import { count, Empty, ErrorNote, useHeading, When } from "../parts"
import type { Executor, ExecutorRun } from "../records"
import { may } from "../session"
import { useShowMore } from "../show-more"
import { titleOf } from "../title"
import { useCluster } from "./cluster-status"
import { DrainAction } from "./drain"
import { Doubt, Duration, EarlierCode, isSilent, Slots, State, TasksMark, useExecutors } from "./executor-parts"
import { LastLine } from "./last-line"
import { ProgressBar } from "./progress"
import { useReload } from "./reload"

const firstRuns = 20 // only these show their output, which takes a request each
const recentMax = 10

export function ExecutorPage({ id: name }: { id: string }) {
  const answer = useExecutors({ name })
  const drained = useCluster().value?.drained
  const reload = useReload(name)
  useHeading(name)

  const e = answer.value?.executors[0]
  return <>
    <div class="head"><h1>{name}</h1>{e && <State of={e} />}<a class="text" href="/executors">All executors</a><span class="grow" />
      {e && !drained && <DrainAction name={name} drained={e.drained} />}{e && !isSilent(e) && reload.button}
    </div>
    {answer.value && <ErrorNote error={answer.error} />}
    {reload.outcome}
    {e
      ? <><ExecutorFacts of={e} /><Running of={e} /></>
      : <div class="sheet"><Empty answer={answer} what="">No executor with this name sends heartbeats. If it is only paused or cut off, its code may still run.</Empty></div>}
    <Recent name={name} />
  </>
}

/** Only the bare name celery also finds the Celery tasks of the pool default, which such an executor runs. */
function pageOfPool(e: Executor, pool: string): string {
  if (e.app && pool === "celery") return "/queues/celery"
  return `/queues/${e.app ? "app" : "code"}:${encodeURIComponent(pool)}`
}

function ExecutorFacts({ of: e }: { of: Executor }) {
  const { release } = e
  return <Facts>
    <Fact label="Pools">{e.pool && e.pool.split(",").map((pool, n) => <Fragment key={pool}>{n > 0 && ", "}{pool === "*" ? "all" : <a href={pageOfPool(e, pool)}>{pool}</a>}</Fragment>)}</Fact>
    <Fact label="Slots"><Slots of={e} /></Fact>
    <Fact label="Python">{e.python}</Fact>
    <Fact label="Application">{e.app && <><code>{e.app}</code>, {count(e.tasks ?? 0, "task")}</>}</Fact>
    <Fact label="Version">{release && <><code>{release.hash}</code> <TasksMark of={release} />{release.task && <>, such as <code>{release.task}</code></>}</>}</Fact>
    <Fact label="Loaded">{release?.loaded && <When at={release.loaded} />}</Fact>
    <Fact label="Directory">{release?.directory && <code>{release.directory}</code>}</Fact>
  </Facts>
}

function Running({ of: e }: { of: Executor }) {
  const { shown, more } = useShowMore(e.runs, firstRuns)
  return <div class="sheet pad"><h2>Running now, the longest first</h2>
    {shown.map((run, n) => <RunLine key={run.id} run={run} on={e} showsOutput={n < firstRuns && may("run.logs")} />)}
    {more}
    {!!e.more_runs && <p><a class="text" href={"/runs?status=Processing&executor=" + encodeURIComponent(e.name)}>{count(e.more_runs, "more run")}</a></p>}
    {!shown.length && !e.more_runs && <p class="soft last">{isSilent(e) ? "It has no unfinished run. But it is silent, so the code of its recent runs may still run." : "Nothing."}</p>}
    {!!e.starting && <p class="soft last">{count(e.starting, "run")} had not begun at its last heartbeat.</p>}
  </div>
}

function RunLine({ run, on, showsOutput }: { run: ExecutorRun; on: Executor; showsOutput: boolean }) {
  const notes = [
    run.attempt > 1 && `attempt ${run.attempt}`,
    run.async && "async",
  ].filter(Boolean)

  return <div class="line running">
    <span><a href={"/runs/" + run.id} data-row>{titleOf(run)}</a> <small>{notes.join(", ")}</small><EarlierCode run={run} /></span><Duration run={run} on={on} />
    <Doubt run={run} on={on} />
    {showsOutput && <LastLine id={run.id} />}
    <ProgressBar of={{ ...run, status: "Processing" }} />
  </div>
}

function Recent({ name }: { name: string }) {
  const answer = useAnswer<Page<Run>>("run.list", { executor: name, limit: recentMax, brief: true }, ["run", "item"])
  const runs = answer.value?.records ?? []
  return <>
    <div class="head later"><h2>Recent runs</h2><span class="grow" /><a class="text" href={"/runs?executor=" + encodeURIComponent(name)}>All its runs</a></div>
    <div class="sheet">{runs.length
      ? <table>
        <thead><tr><th>Run</th><th>Status</th><th>Started</th></tr></thead>
        <tbody>{runs.map(run => <tr key={run.id}>
          <td><a href={"/runs/" + run.id} data-row>{titleOf(run)}</a></td><td><JobStatus of={run} /></td><td><When at={run.started_date} /></td>
        </tr>)}</tbody>
      </table>
      : <Empty answer={answer} what="runs" />}
    </div>
  </>
}
