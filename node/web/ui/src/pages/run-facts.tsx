// Where a run came from, and when, where and as whom it ran.
import type { Item, Run } from "../api"
import { Fact, Facts } from "../facts"
import { useAnswer } from "../live"
import { count, RefLink, sentenceOf, When } from "../parts"
import { span } from "../time"
import { keyOf, taskIDOf, titleOf } from "../title"
import { ExecutorLink } from "./executor-parts"
import { cancelReason } from "./history"
import { KeyLink } from "./origin"
import { PoolLink } from "./pool-link"
import { stepsOf } from "./steps"
import { Took } from "./took"
import { traceID } from "./trace"

export function RunFacts({ run }: { run: Run }) {
  const hasSteps = stepsOf(run).length > 0 // each wait has ended an attempt, so their number would mislead
  const isRetrying = run.status === "Queued" && !run.held && !!run.retry_at

  return <Facts>
    <Fact label={run.automation ? "Automation" : "Function"}><Code run={run} /></Fact>
    <Fact label="Started by"><Source run={run} /></Fact>
    <Fact label="Due"><When at={run.scheduled_for} seconds /></Fact>
    <Fact label="Start delay">{run.lateness_ms !== undefined && span(Math.max(0, run.lateness_ms))}</Fact>
    <Fact label={durationLabel(run)}>{run.started_date && <Took run={run} />}</Fact>
    <Fact label="Attempt">{!hasSteps && run.attempt}</Fact>
    <Fact label="Next attempt">{isRetrying && <When at={run.retry_at} seconds />}</Fact>
    <Fact label={hasSteps ? "Last executor" : "Executor"}>{run.executor && <ExecutorLink name={run.executor} />}</Fact>
    <Fact label="Pool">{run.pool && <PoolLink name={run.pool} />}</Fact>
    <Fact label="Runs as"><RefLink to={run.running_user} /></Fact>
    <Fact label="Task id">{taskIDOf(run) && <span class="mono">{run.name}</span>}</Fact>
    <Fact label="Key">{keyOf(run) && <KeyLink to="runs" name={run.key!} />}</Fact>
    <Fact label="Rerun of">{run.retry_of && <a href={"/runs/" + run.retry_of}>an earlier run</a>}</Fact>
    <Fact label="Its successors">{run.outcome && (run.outcome.run ? <a href={"/runs/" + run.outcome.run}>{run.outcome.status}</a> : run.outcome.status)}</Fact>
    <Fact label="Continues the work of">{run.first_run && <a href={"/runs/" + run.first_run}>an earlier run</a>}</Fact>
    <Fact label="Trace">{traceID(run)}</Fact>
    <Fact label="Canceled" wide>{run.cancel_reason && `by ${run.canceled_by}: ${cancelReason(run)}`}</Fact>
    <Fact label="Cold start" wide>{run.cold_start && `A new worker spent ${span(run.cold_start.load_ms)} loading the function. ${sentenceOf(run.cold_start.words)}`}</Fact>
  </Facts>
}

function durationLabel(run: Run): string {
  if (run.status === "Processing") return "Running for"
  return run.waiting ? "Has lasted" : "Took"
}

function Code({ run }: { run: Run }) {
  const version = run.draft ? "an unsaved draft" : run.function_version && `version ${run.function_version}`

  return <><RefLink to={run.function ?? run.automation} />{!!version && <> <small>{version}</small></>}</>
}

function Source({ run }: { run: Run }) {
  if (run.called_by) return <>{run.called_by.step ? `the step “${run.called_by.step}”` : "a step"} of <Caller id={run.called_by.run} /></>
  if (run.source.kind === "trigger") return <Schedule run={run} />

  const direct = run.try ? "a test run" : "a manual run"
  const source = run.source.kind === "item" ? <a href={"/items/" + run.source.id}>a scheduled item</a> : direct
  return <>{source}{run.rule && <> of the rule <RefLink to={run.rule} /><Messages run={run} /></>}</>
}

function Schedule({ run }: { run: Run }) {
  const link = <a href={"/schedules/" + run.source.id}>its schedule</a>

  if (run.backfill) return <>a backfill of {link}</>
  return run.manual ? <>a manual run of {link}</> : link
}

function Caller({ id }: { id: string }) {
  const caller = useAnswer<Run>("run.get", { id }).value

  return <a href={"/runs/" + id}>{caller ? titleOf(caller) : "another run"}</a>
}

/** How many messages a rule has combined in the run's item, if there are several. */
function Messages({ run }: { run: Run }) {
  const item = useAnswer<Item>("item.get", run.source.kind === "item" ? { id: run.source.id } : undefined).value
  const messages = item?.count ?? 1

  return messages > 1 ? <>, for {count(messages, "message")}</> : null
}
