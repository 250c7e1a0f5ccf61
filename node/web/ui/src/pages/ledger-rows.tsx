// The due times of a ledger as a table, and the runs that belong to none of them.
import { useState } from "preact/hooks"
import type { Status } from "../api"
import { count, StatusMark } from "../parts"
import type { Ledger, LedgerRow } from "../records"
import { skips } from "./history"
import { Local, OutcomeMark, userWords } from "./ledger-words"

const reasons: Record<string, string> = {
  ...skips, closed: "the calendar had closed this day", missed: "it was missed", expired: "it was missed for too long", changed: "the schedule was changed while it waited",
}

const rowsAtFirst = 100 // so that the changes below stay within reach

const completions = (row: LedgerRow) => row.runs?.filter(run => run.status === "Completed").length ?? 0
const isException = (row: LedgerRow) => row.outcome !== "completed" || completions(row) > 1

export function LedgerRows({ ledger }: { ledger: Ledger }) {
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
          <tbody>{rows.slice(0, shown).map((row, n) => <Row key={n} ledger={ledger} row={row} />)}</tbody>
        </table>
        : <p class="soft pad">None on this page.</p>}
    </div>
    {rows.length > shown && <p><button type="button" onClick={() => setShown(Infinity)}>Show all {count(rows.length, "row")} of this page</button></p>}
  </>
}

function Row({ ledger, row }: { ledger: Ledger; row: LedgerRow }) {
  return <tr>
    <td><Local ledger={ledger} at={row.time} /></td>
    <td class="whole"><OutcomeMark outcome={row.outcome} />{row.missing && <small class="bad"> missing</small>}</td>
    <td>{userWords(ledger, row.by)}</td>
    <td>
      {row.reason && <div>{reasons[row.reason] ?? row.reason}</div>}
      {row.moved_to && <div>moved to <Local ledger={ledger} at={row.moved_to} /></div>}
      {row.unplanned && <div>due only by a backfill</div>}
      {completions(row) > 1 && <div class="bad">completed {completions(row)} times</div>}
      {row.note && <div class="soft">{row.note}</div>}
    </td>
    <td class="whole">
      {row.runs?.map(run => <div key={run.id}><a class="text" href={"/runs/" + run.id} data-row>{run.kind}, {run.status.toLowerCase()}</a></div>)}
      {row.more_runs && <a class="text" href={"/runs/" + row.run}>and {count(row.more_runs, "more run")}</a>}
    </td>
    <td class="num" data-label="version">{row.function_version}</td>
    <td class="num" data-label="sequence">{row.seq}</td>
  </tr>
}

export function ManualRuns({ ledger }: { ledger: Ledger }) {
  if (!ledger.manual.length) return null
  return <>
    <div class="head later"><h2>Manual runs</h2><span class="soft">They belong to no due time, and are not in the totals.</span></div>
    <div class="sheet"><table>
      <thead><tr><th>Started</th><th>Status</th><th>By</th><th class="num">Code version</th><th class="num">Sequence</th></tr></thead>
      <tbody>{ledger.manual.map(run => <tr key={run.id}>
        <td><a class="text" href={"/runs/" + run.id} data-row><Local ledger={ledger} at={run.created_date} /></a>{run.kind === "rerun" && <small> rerun</small>}</td>
        <td><StatusMark status={run.status as Status} /></td>
        <td>{userWords(ledger, run.by)}</td>
        <td class="num" data-label="version">{run.function_version}</td>
        <td class="num" data-label="sequence">{run.seq}</td>
      </tr>)}</tbody>
    </table></div>
  </>
}
