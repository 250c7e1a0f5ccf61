import type { ComponentChildren } from "preact"
import { useState } from "preact/hooks"
import { Action, addressOf, count, Hidden, hides, When, Empty } from "../parts"
import { filtersOf, NewRows, Pages, RefChoice, Search, SelectBox, Selected, type Selection, useList, useSelection } from "../list"
import type { ApiError, Meta, Run } from "../api"
import { resultText } from "../file-reference"
import { JobStatus } from "../job-status"
import { useAnswer, usePace } from "../live"
import { place, setQuery } from "../route"
import { Contents, Searched, searchField, searchFilter, SearchScope, unfinishedSearch } from "../search"
import { may, seesContents } from "../session"
import { titleOf } from "../title"
import { BuiltInFold, mayFoldBuiltIn, showsBuiltIn, useHasBuiltIn } from "./built-in"
import { useCalled } from "./called"
import { HeldBriefly, useHeld } from "./held"
import { cancelReason } from "./history"
import { Origin, Target } from "./origin"
import { HistoryBegins } from "./retention"
import { ExecutorChoice, PoolChoice, queueFilter, StateChoice, StatusChoice, useStateChanges } from "./run-queue-filters"
import { type OtherTime, otherTime, TimeChoice, timeFilter } from "./run-times"
import { askRunAgain } from "./runs-again"
import { askCancelRuns } from "./runs-cancel"
import { TaskIDHits } from "./task"
import { Took } from "./took"
import { WaitingFor } from "./waiting"

export function Runs() {
  const filters: { text?: string; status?: string; [filter: string]: unknown } = {
    ...searchFilter(), ...filtersOf("key", "rule", "status", "function", "running_user", "trigger", "item", "failure", "batch", "called_by"), ...queueFilter(), ...timeFilter(), ...flag("untriggered"), ...flag("in_stats"),
    ...(place.value.query.get("failure") && { ...flag("same_message"), ...filtersOf("except_messages") }),
    ...(place.value.query.get("status") === "Waiting" && { status: "Queued", waiting: true }),
  }
  const folded = !Object.keys(filters).length // a filter may select a called run without its caller
  const searches = !!(filters.text || filters.name || filters.key)
  const foldsBuiltIn = folded || searches && mayFoldBuiltIn()
  const fold = foldsBuiltIn && !showsBuiltIn() && { without_built_in: true }
  const listed = { ...filters, ...fold, ...searches && { unstarted: true } }
  const list = useList<Run>("run.list", { ...listed, ...folded && { top_level: true }, brief: true }, ["run", "item", "trigger"])
  const hasBuiltIn = useHasBuiltIn(foldsBuiltIn)
  const byText = !!filters.text // changes of all that match take no text
  useHeld(list.answer, byText ? [] : list.value)
  useStateChanges(list.answer, !byText)
  const status = filters.status ?? (filters.state ? "Queued" : "Failed") // of the runs that can be run again here
  const selection = useSelection(list.value ?? [], run => isOpen(run) || run.status === status && hasBegun(run), true), { chosen } = selection
  const toCancel = chosen.filter(isOpen).map(run => run.id)
  const toRerun = chosen.filter(run => !isOpen(run)).map(run => run.id)
  const searchesFailure = byText && !!filters.failure && !chosen.length && selection.rows.length > 0
  const hasAllMatches = !!list.answer.value && !list.next && !list.incomplete && !place.value.query.get("cursor")
  return <>
    <div class="head">
      <h1>Runs</h1>{chosen.length ? <Selected of={selection} /> : byText ? <Searched answer={list.answer} /> : <Count filters={listed} />}{!chosen.length && <SearchScope />}<span class="grow" />
      {toCancel.length > 0 && <Action key="cancel" needs="run.cancel_many" danger act={() => askCancelRuns({ ids: toCancel }, selection.clear)}>Cancel…</Action>}
      {!chosen.length && !byText && list.value?.some(isOpen) && <Action key="cancel all" needs="run.cancel_many" danger act={() => askCancelRuns(folded ? filters : listed)}>Cancel all unfinished…</Action>}
      {chosen.length > 0
        ? <>{toRerun.length > 0 && <Action needs="run.retry_many" shortcut="r" act={() => askRunAgain({ status, ids: toRerun }, selection.clear)}>Rerun…</Action>}<button type="button" onClick={selection.clear}>Clear</button></>
        : ended.includes(status) && !byText && (list.value?.some(hasBegun) || !!list.next) && <Action needs="run.retry_many" act={() => askRunAgain(allOf({ ...filters, ...searches && fold }))}>Rerun all {status.toLowerCase()}…</Action>}
      {searchesFailure && (hasAllMatches
        ? <Action key="rerun matches" needs="run.retry_many" act={() => askRunAgain({ ids: selection.rows.map(run => run.id) }, undefined, "These match the search.")}>Rerun all that match…</Action>
        : may("run.retry_many") && <span class="soft">To rerun the matches, select them on each page.</span>)}
    </div>
    <div class="head">
      <Search {...searchField()} />
      {seesContents() && <Search label="Key, or lead/42/*" name="key" />}
      <StatusChoice />
      <StateChoice />
      <PoolChoice />
      <ExecutorChoice />
      <RefChoice of="function" />
      <RefChoice of="rule" />
      <RefChoice of="user" />
      <TimeChoice />
      {hasBuiltIn && <BuiltInFold what="built-in tasks" />}
      <Source of="trigger" /><Source of="item" /><Source of="run" name="called_by" /><Only name="untriggered">Scheduled items, manual runs</Only><Only name="in_stats">Without canceled runs, reruns and test runs</Only><Only name="failure">With the same error</Only>{!!filters.failure && <><Only name="same_message">With the same message</Only><Only name="except_messages">With other messages</Only></>}<Only name="batch">Reruns of one batch</Only>
    </div>
    <HistoryBegins />
    <TaskIDHits text={filters.text} />
    <NewRows list={list} noun="run" />
    <RunTable list={list} time={otherTime()} selection={may("run.retry_many") ? selection : undefined} none={unfinishedSearch(list.answer) ?? (searches ? noMatch() : undefined)} />
    <Pages list={list} />
  </>
}

const noMatch = () => seesContents() ? "No run matches." : "No run matches. Your role searches only names."

/** The filters of "Run all … again". With the status Failed, the node would also rerun tries and resolved failures. */
function allOf({ status = "Failed", ...filters }: { status?: string }) {
  if (status !== "Failed") return { ...filters, status }
  return Object.keys(filters).length ? filters : { top_level: true }
}

/** A filter of the address that is on or off. */
const flag = (name: string) => place.value.query.has(name) && { [name]: true }

/** "1,208 runs", counted on the server. */
function Count({ filters }: { filters: object }) {
  const answer = useAnswer<{ count: number }>("run.count", filters, ["run", "item", "trigger"])
  const readsRuns = Object.keys({ ...timeFilter(), ...filtersOf("pool", "executor", "state") }).length > 0 // the node keeps no count for these
  usePace(readsRuns ? answer.value?.count : 0)
  useStateChanges(answer)
  return <span class="soft">{answer.value && count(answer.value.count, "run")}</span>
}

const ended = ["Completed", "Failed", "Canceled"]
const isOpen = (run: Run) => !ended.includes(run.status)
/** An item without a run stands in the list under its own id, and cannot be rerun. */
const hasBegun = (run: Run) => run.id !== run.source.id

/** A filter of the address that has no field. A click takes it away. */
function Only({ name, children }: { name: string; children: ComponentChildren }) {
  return place.value.query.get(name) ? <button type="button" onClick={() => setQuery({ [name]: "", cursor: "" })}>{children} <span aria-hidden="true">✕</span></button> : null
}

/** The schedule, item or caller that the address limits the runs to. A click takes that away. */
function Source({ of, name = of }: { of: "trigger" | "item" | "run"; name?: string }) {
  const id = place.value.query.get(name)
  const record = useAnswer<Meta>(of + ".get", id ? { id } : undefined).value
  return <Only name={name}>Only runs {of === "run" ? "called by" : "of"} <span class="reason">{record ? titleOf(record) : id}</span></Only>
}

/** Runs as rows. Other pages show the runs of one schedule or function with it: of leaves out what all have in common. */
export function RunTable({ list, of, none, selection, time }: { time?: OtherTime; list: { value?: Run[]; error?: ApiError }; of?: "schedule"; none?: string; selection?: Selection<Run> }) {
  return <div class="sheet">
    {list.value?.length
      ? <table>
        <thead><tr>{selection && <th><SelectBox of={selection} /></th>}<th>Status</th>{!of && <th>Name</th>}<th>{time?.title ?? "Due"}</th><th class="num">Took</th><th class="less says">Result or error</th></tr></thead>
        <tbody>{list.value.map(run => <Row key={run.id} run={run} of={of} time={time} selection={selection} />)}</tbody>
      </table>
      : <Empty answer={list} what="runs">{none || undefined}</Empty>}
  </div>
}

/** A run, and below it those that it has called, if somebody unfolds them. */
function Row({ run, of, selection, nested, time }: { run: Run; time?: OtherTime; of?: "schedule"; selection?: Selection<Run>; nested?: boolean }) {
  const [open, setOpen] = useState(false), called = useCalled(open ? run.id : undefined)
  return <>
    <tr class={nested ? "called" : ""} aria-selected={selection?.has(run)}>
      {selection && <td>{selection.rows.includes(run) && <SelectBox of={selection} row={run} />}</td>}
      <td><JobStatus of={run} /></td>
      {!of &&
        <td>
          <a href={addressOf(run.id)} data-row>{titleOf(run)}</a><Target of={run} />{run.try && <small> {run.draft ? "draft" : "tried"}</small>}<Origin of={run} />
          <Contents of={run} />
          {run.called && <button type="button" class="link fold" aria-expanded={open} onClick={() => setOpen(!open)}>
            {count(run.called.runs, "called run")}{run.called.failed > 0 && <span class="bad">, {run.called.failed.toLocaleString("en")} failed</span>}
          </button>}
        </td>}
      <td>{of ? <a href={"/runs/" + run.id} data-row><When at={run.scheduled_for} /></a> : <When at={time ? time.of(run) : run.scheduled_for} />}{of && run.manual && <small> {run.backfill ? "backfill" : "manual"}</small>}</td>
      <td class="num" data-label={run.status === "Processing" || run.waiting ? "for" : "took"}><Took run={run} /></td>
      <td class="mono less says"><Says run={run} /></td>
    </tr>
    {called?.map(call => <Row key={call.id} run={call} time={time} selection={selection} nested />)}
    {called && called.length < (run.called?.runs ?? 0) && <tr class="called"><td /><td colSpan={6}><a class="text" href={"/runs?called_by=" + run.id}>All called runs</a></td></tr>}
  </>
}

/** The error of a run, or its result, in one line. */
function Says({ run }: { run: Run }) {
  const cut = (text: string) => text.length > 80 ? text.slice(0, 80) + "…" : text
  if (run.held) return <HeldBriefly held={run.held} />
  if (run.waiting) return <WaitingFor wait={run.waiting} />
  if (hides(run, "error") || hides(run, "result") || hides(run, "result_excerpt")) return <Hidden />
  if (run.successor) return <span class="soft">handed its work on</span>
  if (run.error) return <span class="bad">{run.retry_at && !run.has_steps && `Attempt ${run.attempt}: `}{cut(`${run.error.type}: ${run.error.message}`)}</span>
  if (run.cancel_reason) return <span class="soft">{cut(cancelReason(run)!)}</span>
  return <span class="soft">{cut(run.result == null ? run.result_excerpt ?? "" : resultText(run.result))}</span>
}
