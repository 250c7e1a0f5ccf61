// What needs attention: failures, each with all its runs, work that is not being done, rules that fail, and paused schedules.
import type { ComponentChildren } from "preact"
import { useState } from "preact/hooks"
import { ask, askAll, type Page, type Rule, type Trigger } from "../api"
import { useSteady } from "../list"
import { useAnswer, useReloading } from "../live"
import { onDemand } from "../on-demand"
import { Action, count, Empty, Hidden, hides, say, When } from "../parts"
import { scheduleTitle, titleOf } from "../title"
import { usePause } from "./history"
import { askRunAgain } from "./runs-again"
import { askResume } from "./schedule-actions"
import { Undone } from "./undone"
import type { Failure, FailureMessage, FailuresView, ResolvedFailure } from "../records"

const RunAgain = onDemand(async () => (await import("./run")).RunAgain) // its module has the whole page of a run

const shownMax = 8
export const askAgain = 15_000 // ms; work becomes overdue without an event
const ruleErrorShown = 24 * 60 * 60 * 1000 // ms

/** A change of the rule after its error may have mended it. */
const fails = (r: Rule) => !!r.last_error_date && r.last_error_date >= r.modified_date && Date.now() - Date.parse(r.last_error_date) < ruleErrorShown

/** Why a response may leave out blocked work, or "". */
function gapOf(view?: FailuresView): string {
  if (view?.attention_incomplete) return "The list of blocked work is incomplete, as the backlog is too large to read."
  return view?.unanswered ? `Refused deliveries and dropped messages may be missing, as these nodes did not respond: ${view.unanswered.join(", ")}.` : ""
}

export function Attention() {
  const answer = useAnswer<FailuresView>("run.failures", {}, ["run", "item", "trigger", "function", "automation", "limit", "rule"])
  useReloading(answer, askAgain)
  const paused = useAnswer<Page<Trigger>>("trigger.list", { active: false, limit: shownMax }, ["trigger"])
  const rules = useAnswer<Page<Rule>>("rule.list", {}, ["rule", "message"], askAll).value?.records.filter(fails) ?? []
  const [again, setAgain] = useState<Failure>()
  const { more = 0, resolved, attention = [], more_attention = 0 } = answer.value ?? {}
  const gap = gapOf(answer.value)
  const failures = useSteady(answer.value?.failures, shownMax), done = useSteady(resolved)
  const isOpen = (of: Failure) => failures.listed.has(of.id) || more > 0 && !done.listed.has(of.id) // more may have pushed it off the list
  return <div class="sheet pad"><h2>Needs attention</h2>
    {failures.rows.map(of => isOpen(of) ? <FailedLine key={of.id} of={of} again={() => setAgain(of)} /> : <OverLine key={of.id} of={of} by={resolved?.find(one => one.id === of.id)?.resolved_by} />)}
    {failures.more > 0 && <p><button type="button" class="link text" onClick={failures.showAll}>Show {failures.more} more</button></p>}
    {!failures.more && more > 0 && <p class="soft">{count(more, "older failure")} will appear when you resolve some of these.</p>}
    <Undone entries={attention} more={more_attention} reload={answer.reload} />
    {gap && <p class="soft">{gap}</p>}
    {rules.slice(0, shownMax).map(r => <div class="line" key={r.id}>
      <a href={"/rules/" + r.id} data-row>{r.name}</a><small><When at={r.last_error_date} away={false} seconds={false} /></small>
      <small class="bad why" title={r.last_error}>The rule {r.function ?? r.automation ? "made no item" : "sent no signal"}: {r.last_error ?? <Hidden />}</small>
    </div>)}
    {rules.length > shownMax && <p><a class="text" href="/rules">All rules</a></p>}
    {paused.value?.records.map(t => <PausedLine key={t.id} of={t} />)}
    {paused.value?.next && <p><a class="text" href="/schedules?name=paused">All paused schedules</a></p>}
    {!gap && !failures.listed.size && !attention.length && !rules.length && !paused.value?.records.length && <Empty answer={answer.value ? paused : answer} what="">Nothing needs attention.</Empty>}
    {done.rows.length > 0 && <details class="later"><summary>{count(done.listed.size, "failure")} resolved</summary>
      {done.rows.map(of => <ResolvedLine key={of.id} of={of} over={!done.listed.has(of.id)} />)}</details>}
    {again && <RunAgain id={again.run} name={titleOf(again)} close={() => setAgain(undefined)} />}
  </div>
}

function PausedLine({ of: t }: { of: Trigger }) {
  const pause = usePause(t) ?? (t.modified_date === t.created_date ? { actor: t.created_by, time: t.created_date } : undefined) // it was created paused
  return <div class="line">
    <a href={"/schedules/" + t.id} data-row>{scheduleTitle(t)}</a><small>{pause && <When at={pause.time} away={false} seconds={false} />}</small>
    <small>paused{pause && ` by ${pause.actor}`}{t.paused_until && <> until <When at={t.paused_until} away={false} /></>}{t.pause_reason && `: “${t.pause_reason}”`}</small>
    <Action needs="trigger.resume" runsAs={t.running_user} act={() => askResume([t])}>Resume…</Action>
  </div>
}

const errorOf = (of: Failure) => hides(of, "error") ? <>failed; the error is <Hidden /></> : `${of.error.type}: ${of.error.message}`

/** The error of a failure: its place, and each of its different messages with its runs. */
function Cause({ of, isOpen }: { of: Failure; isOpen?: boolean }) {
  const others = `/runs?failure=${of.run}&except_messages=${of.messages?.map(one => one.run).join(",")}`

  return <div class="cause">
    <small class="bad mono why" title={of.error.message}>{of.messages ? of.error.type : errorOf(of)}</small>
    {of.messages && <ul>
      {of.messages.map(one => <li key={one.run}><small>
        <a class="bad mono" href={"/runs/" + one.run}>{one.message || "(no message)"}</a>{" "}
        {one.count > 1 ? <RunsWithMessage of={of} message={one} isOpen={isOpen} /> : count(one.count, "run")}
      </small></li>)}
      {!!of.other_runs && <li><small><a class="text" href={others}>{count(of.other_runs, "run")} with other messages</a></small></li>}
    </ul>}
    {!!of.other_runs && <small>To rerun a part, <a class="text" href={"/runs?failure=" + of.run}>search these runs</a> for a text of their message.</small>}
    {of.place && <small>{of.place}</small>}
  </div>
}

/** Runs that differ only in a number may need different remedies, such as those with HTTP 503 and HTTP 402. */
function RunsWithMessage({ of, message: { run, message, count: runs }, isOpen }: { of: Failure; message: FailureMessage; isOpen?: boolean }) {
  const rerun = () => askRunAgain({ failure: run, same_message: true }, undefined, <FailedWith of={of}>{of.error.type}: {message}</FailedWith>)

  // The button stays after a resolution, so that the rows below do not move.
  return <>
    {isOpen ? <a class="text" href={`/runs?failure=${run}&same_message=true`}>{count(runs, "run")}</a> : count(runs, "run")}{" "}
    {of.chord !== "lost" && <Action needs="run.retry_many" disabled={!isOpen || !canRerun(of)} label={`Rerun these… ${message}`} act={rerun}>Rerun these…</Action>}
  </>
}

const canRerun = (of: Failure) => of.rerunning !== of.count

function FailedWith({ of, children }: { of: Failure; children: ComponentChildren }) {
  return <><b>{(of.function ?? of.automation)?.name}</b> failed with <span class="bad mono">{children}</span></>
}

/** A failure: what, when, why, and what to do. */
function FailedLine({ of, again }: { of: Failure; again: () => void }) {
  const target = of.function ?? of.automation
  const done = async () => {
    await ask("run.resolve", { id: of.run })
    say(`${titleOf(of)} is resolved, until this error occurs again`)
  }
  const askAgain = () => askRunAgain({ failure: of.run }, undefined, <><FailedWith of={of}>{errorOf(of)}</FailedWith>{of.messages && " and similar messages"}</>)
  const rerun = of.chord ? "Rerun its members…" : "Rerun…"
  return <div class="line failure">
    <a href={"/runs/" + of.run} data-row>{titleOf(of)}</a><small><When at={of.last} away={false} seconds={false} /></small>
    <Cause of={of} isOpen />
    <small>
      {of.count > 1 && <><a class="text" href={"/runs?failure=" + of.run}>{count(of.count, "run")}</a> since <When at={of.first} away={false} seconds={false} /></>}
      {of.resolved_by && <> again after {of.resolved_by} resolved it</>}
      {target?.name && !titleOf(of).startsWith(target.name) && <> {target.name}</>}
      {!!of.rerunning && <b class="busy"> {count(of.rerunning, "rerun")} queued or running</b>}
    </small>
    <span class="buttons">
      {of.chord !== "lost" && <Action needs="run.retry" shortcut="r" disabled={!canRerun(of)} label={`${rerun} ${titleOf(of)}`} act={() => of.count > 1 || of.chord ? askAgain() : again()}>{rerun}</Action>}
      <Action needs="run.resolve" label={`Resolve: ${titleOf(of)}`} act={done}>Resolve</Action>
    </span>
  </div>
}

/** Stands in the place of a failure that needs no attention any more. A second click on "Done with it" does nothing. */
function OverLine({ of, by }: { of: Failure; by?: string }) {
  return <div class="line failure over">
    <a href={"/runs/" + of.run} data-row>{titleOf(of)}</a><small><When at={of.last} away={false} seconds={false} /></small>
    <Cause of={of} />
    <small>{by ? `resolved by ${by}` : "resolved"}</small>
    <span class="buttons">
      {by && <Action needs="run.reopen" label={`Undo: resolve ${titleOf(of)}`} act={() => ask("run.reopen", { id: of.run })}>Undo</Action>}
      <Action needs="run.resolve" disabled act={() => {}}>Resolve</Action>
    </span>
  </div>
}

function ResolvedLine({ of, over }: { of: ResolvedFailure; over: boolean }) {
  const target = of.automation ? "/automations/" + of.automation.id : "/functions/" + of.function?.id
  return <div class="line">
    <a href={of.run.startsWith("run_") ? "/runs/" + of.run : target}>{(of.function ?? of.automation)?.name}</a><small>{of.resolved_by}, <When at={of.resolved_date} away={false} seconds={false} /></small>
    <small class="mono why">{of.error || <Hidden />}</small>
    <Action needs="run.reopen" disabled={over} act={() => ask("run.reopen", { id: of.run })}>Reopen</Action>
  </div>
}
