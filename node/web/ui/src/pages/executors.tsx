// All executors, each with what it runs now.
import { Search } from "../list"
import { now } from "../live"
import { count, Empty, ErrorNote } from "../parts"
import type { Executor } from "../records"
import { place } from "../route"
import { may } from "../session"
import { useShowMore } from "../show-more"
import { titleOf } from "../title"
import { useCluster } from "./cluster-status"
import { DrainAction } from "./drain"
import { Doubt, Duration, EarlierCode, isSilent, runCount, Slots, State, stateOf, TasksMark, useExecutors } from "./executor-parts"
import { LastLine } from "./last-line"
import { useReload } from "./reload"

const runsOfEach = 4
const firstRows = 50
const rowsWithOutput = 5 // each one polls
const longRun = 60_000 // ms; ordering by shorter runs would keep the rows moving

const needsAttention = (e: Executor) => stateOf(e)[2] === "bad" || e.runs.some(run => run.may_hang)

/** When its longest run began, if that is a long one. */
function busySince(e: Executor): number {
  const since = e.runs[0] ? Date.parse(e.runs[0].since) : now.value
  return Math.min(since, now.value - longRun)
}

export function Executors() {
  const answer = useExecutors({ per_executor: runsOfEach })
  const drained = useCluster().value?.drained
  const reload = useReload()

  const all = answer.value?.executors ?? []
  const text = place.value.query.get("name")?.toLowerCase() ?? ""
  const matching = all
    .filter(e => [e.name, e.pool, e.app].some(field => field?.toLowerCase().includes(text)))
    .sort((a, b) => +needsAttention(b) - +needsAttention(a) || busySince(a) - busySince(b))
  const { shown, more } = useShowMore(matching, firstRows)

  return <>
    <div class="head"><h1>Executors</h1>{!!all.length && <Summary of={all} />}<span class="grow" />
      <Search label="Filter by name, pool or app" /><DrainAction drained={drained} />{reload.button}
    </div>
    {answer.value && <ErrorNote error={answer.error} />}
    {reload.outcome}
    <div class="sheet">{shown.length
      ? <table class="executors">
        <thead><tr><th>Executor</th><th>State</th><th>Running now, the longest first</th><th>Version</th><th><span class="unseen">Actions</span></th></tr></thead>
        <tbody>{shown.map((e, n) => <Row key={e.name} of={e} mayDrain={!drained} withOutput={n < rowsWithOutput && may("run.logs")} />)}</tbody>
      </table>
      : <Empty answer={answer} what="">{all.length ? "No executor matches." : <>No executor answers, so no run starts. If you have none, start one with <code>belfry exec</code>.</>}</Empty>}
    </div>
    {more}
    {!!answer.value?.more && <p class="soft">And {count(answer.value.more, "more executor")}.</p>}
  </>
}

function Summary({ of }: { of: Executor[] }) {
  const heard = of.filter(e => !isSilent(e))
  const busy = heard.reduce((sum, e) => sum + e.busy, 0)
  const slots = heard.reduce((sum, e) => sum + e.slots, 0)

  return <span class="soft">{busy.toLocaleString("en")} of {count(slots, "slot")} busy, on {count(heard.length, "executor")}</span>
}

function Row({ of: e, mayDrain, withOutput }: { of: Executor; mayDrain: boolean; withOutput: boolean }) {
  const address = "/executors/" + encodeURIComponent(e.name)
  return <tr>
    <td><a class="mono" href={address} data-row><b>{e.name}</b></a>{e.pool && <div><small>{e.pool.includes(",") ? "pools" : "pool"} {e.pool.replaceAll(",", ", ")}</small></div>}</td>
    <td><State of={e} />{!isSilent(e) && <div><small><Slots of={e} /></small></div>}</td>
    <td class="now">
      {e.runs.map((run, n) => <div class="timed" key={run.id}>
        <Duration run={run} on={e} />
        <span><a href={"/runs/" + run.id}>{titleOf(run)}</a>{run.attempt > 1 && <small class="whole"> attempt {run.attempt}</small>}<EarlierCode run={run} /></span>
        <Doubt run={run} on={e} />
        {withOutput && n === 0 && now.value - Date.parse(run.since) > longRun && <LastLine id={run.id} />}
      </div>)}
      {!!e.more_runs && <a class="text" href={address}>{count(e.more_runs, e.runs.length ? "more run" : "run")}</a>}
      {!!e.starting && <div class="soft">{count(e.starting, "run")} just started or next in line</div>}
      {!runCount(e) && !e.starting && <span class="soft">Nothing</span>}
    </td>
    <td class="version"><Version of={e} /></td>
    <td>{mayDrain && <DrainAction name={e.name} drained={e.drained} />}</td>
  </tr>
}

function Version({ of: { app, release, python } }: { of: Executor }) {
  if (!app) return python ? <>Stored functions<div><small>Python {python}</small></div></> : null
  return <>
    <code>{app}</code> {release && <small class="mono">{release.hash}</small>}
    {release?.directory && <div><small class="mono" title={release.directory}>{lastParts(release.directory)}</small></div>}
    {release && <div><small><TasksMark of={release} /></small></div>}
  </>
}

/** The end of a path names the release, as in releases/2027-01-04. */
function lastParts(path: string): string {
  const parts = path.split("/")
  return parts.length > 3 ? "…/" + parts.slice(-2).join("/") : path
}
