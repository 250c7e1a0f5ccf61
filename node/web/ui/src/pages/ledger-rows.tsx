// The due times of a ledger as a table, and the runs that belong to none of them.
import { useState } from "preact/hooks"
import type { Status, Trigger } from "../api"
import { now } from "../live"
import { count, StatusMark } from "../parts"
import type { Ledger, LedgerRow, LedgerRun, Settlement } from "../records"
import { momentIn, toInput, utc } from "../time"
import { cityOf, shownZone } from "../zones"
import { skips } from "./history"
import { SettleButton } from "./ledger-settle"
import { Local, OutcomeMark, userWords } from "./ledger-words"

const reasons: Record<string, string> = {
  ...skips, closed: "the calendar had closed this day", missed: "it was missed", expired: "it was missed for too long", changed: "the schedule was changed while it waited",
}

const rowsAtFirst = 100 // so that the changes below stay within reach

const completions = (row: LedgerRow) => row.runs?.filter(run => run.status === "Completed").length ?? 0
const isException = (row: LedgerRow) => row.outcome !== "completed" || completions(row) > 1

/** trigger is absent for a deleted schedule, whose rows cannot be settled. */
export function LedgerRows({ ledger, trigger }: { ledger: Ledger; trigger?: Trigger }) {
  const [onlyExceptions, setOnlyExceptions] = useState(false)
  const [shown, setShown] = useState(rowsAtFirst)
  const rows = onlyExceptions ? ledger.rows.filter(isException) : ledger.rows
  return <>
    <div class="head later">
      <h2>Due times</h2>
      <label><input type="checkbox" checked={onlyExceptions} onChange={event => setOnlyExceptions(event.currentTarget.checked)} /> Only exceptions</label>
    </div>
    <div class="sheet">
      {rows.length
        ? <table class="ledger">
          <thead><tr><th>Due</th><th>Outcome</th><th>By</th><th>Details</th><th>Runs</th><th class="num">Code version</th><th class="num">Sequence</th></tr></thead>
          <tbody>{rows.slice(0, shown).map((row, n) => <Row key={n} ledger={ledger} row={row} trigger={trigger} />)}</tbody>
        </table>
        : <p class="soft pad">None on this page.</p>}
    </div>
    {rows.length > shown && <p><button type="button" onClick={() => setShown(Infinity)}>Show all {count(rows.length, "row")} of this page</button></p>}
  </>
}

function Row({ ledger, row, trigger }: { ledger: Ledger; row: LedgerRow; trigger?: Trigger }) {
  return <tr>
    <td><Local ledger={ledger} at={row.time} />{row.time_zone && <div class="soft">then {momentIn(row.time_zone, row.time, now.peek())} in {cityOf(row.time_zone)}</div>}</td>
    <td class="whole">
      <OutcomeMark outcome={row.outcome} />{row.missing && <small class="bad"> missing</small>}
      {trigger && <div><SettleButton ledger={ledger} row={row} trigger={trigger} /></div>}
    </td>
    <td class="whole">{userWords(ledger, row.by)}</td>
    <td>
      {row.reason && <div>{reasons[row.reason] ?? row.reason}</div>}
      {row.moved_to && <div>moved to <Local ledger={ledger} at={row.moved_to} /></div>}
      {row.unplanned && <div>due only by a backfill</div>}
      {completions(row) > 1 && <div class="bad">completed {completions(row)} times</div>}
      {row.note && row.note !== row.settlement?.reason && <div class="soft">{row.note}</div>}
      {row.missing && row.state === "never_begun" && <div class="soft">never begun</div>}
      {row.state === "possibly_begun" && <div class="differs">
        may have been done{row.doubt && `: ${row.doubt.reason}`}{row.doubt?.run && <> (<a class="text" href={"/runs/" + row.doubt.run}>check the run</a>)</>}
      </div>}
      {row.settlement && <Settled ledger={ledger} settlement={row.settlement} />}
    </td>
    <td>
      {row.runs?.map(run => <RunOfRow key={run.id} ledger={ledger} run={run} due={row.time} />)}
      {row.more_runs && <a class="text" href={"/runs/" + row.run}>and {count(row.more_runs, "more run")}</a>}
    </td>
    <td class="num" data-label="version">{row.function_version}</td>
    <td class="num" data-label="sequence">{row.seq}</td>
  </tr>
}

function Settled({ ledger, settlement: { run, by, date, reason } }: { ledger: Ledger; settlement: Settlement }) {
  return <div>
    {userWords(ledger, by)} {run ? <>assigned <a class="text" href={"/runs/" + run}>a run</a></> : "waived it"} on <Local ledger={ledger} at={date} />{reason && `: ${reason}`}
  </div>
}

function RunOfRow({ ledger, run, due }: { ledger: Ledger; run: LedgerRun; due: string }) {
  return <div>
    <a class="text whole" href={"/runs/" + run.id} data-row>{run.kind}, {run.successor ? "handed on" : run.status.toLowerCase()}</a>
    <div class="soft"><Ran ledger={ledger} run={run} after={due} /></div>
    {run.continues && <div class="soft">continues <a class="text" href={"/runs/" + run.continues}>an earlier run</a></div>}
    {run.other_user && <div class="soft">as {userWords(ledger, run.other_user)}, not as the schedule’s user</div>}
  </div>
}

/** When a run began and ended. after is the time that its row shows already. */
function Ran({ ledger, run: { started_date: began, finished_date: ended }, after }: { ledger: Ledger; run: LedgerRun; after: string }) {
  if (!began) return null

  const start = <Later ledger={ledger} at={began} after={after} />
  return ended ? <>{start} to <Later ledger={ledger} at={ended} after={began} /></> : <>since {start}</>
}

/** A time after another one. On the same day it has no date. */
function Later({ ledger, at, after }: { ledger: Ledger; at: string; after: string }) {
  const zone = shownZone(ledger.time_zone)
  const [day, clock] = toInput(at, zone).split("T")

  return toInput(after, zone).startsWith(day!) ? <time dateTime={at} title={utc(at)}>{clock}</time> : <Local ledger={ledger} at={at} />
}

export function ManualRuns({ ledger }: { ledger: Ledger }) {
  if (!ledger.manual.length) return null
  return <>
    <div class="head later"><h2>Manual runs</h2><span class="soft">They count in the totals only when a user assigns them to a due time.</span></div>
    <div class="sheet"><table>
      <thead><tr><th>Started</th><th>Status</th><th>By</th><th>Ran</th><th class="num">Code version</th><th class="num">Sequence</th></tr></thead>
      <tbody>{ledger.manual.map(run => <tr key={run.id}>
        <td><a class="text" href={"/runs/" + run.id} data-row><Local ledger={ledger} at={run.created_date} /></a>{run.kind === "rerun" && <small> rerun</small>}</td>
        <td><StatusMark status={run.status as Status} /></td>
        <td>{userWords(ledger, run.by)}</td>
        <td><Ran ledger={ledger} run={run} after={run.created_date} /></td>
        <td class="num" data-label="version">{run.function_version}</td>
        <td class="num" data-label="sequence">{run.seq}</td>
      </tr>)}</tbody>
    </table></div>
  </>
}
