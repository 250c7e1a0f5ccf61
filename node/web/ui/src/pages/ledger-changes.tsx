// The changes to a schedule, its function and its calendar in the period of a ledger.
import { differences, fieldName, inWords, isTime } from "../differences"
import { entityWord, Hidden } from "../parts"
import type { Ledger, LedgerChange, LedgerField } from "../records"
import { may } from "../session"
import { settledWords } from "./history"
import { Local, timeWords, userWords } from "./ledger-words"

function fieldWords(ledger: Ledger, { verb }: LedgerChange, { field, old, new: next, omitted }: LedgerField): string[] {
  const name = fieldName(field)
  const local = (value: unknown) => isTime(value) ? timeWords(ledger, value) : value
  if (omitted) return [`${name}: see the audit log`]
  if (verb !== "updated") return [`${name}: ${inWords(local(next))}`]

  const found = differences({ [field]: local(old) }, { [field]: local(next) })
  return found.length ? found : [`${name}: ${inWords(old)} → ${inWords(next)}`] // such as the version
}

function Happened({ ledger, change }: { ledger: Ledger; change: LedgerChange }) {
  const fields = change.fields ?? []
  const data = Object.fromEntries(fields.map(field => [field.field, field.new]))
  if (change.verb === "settled" && isTime(data.scheduled_for)) {
    return <>{settledWords(data, timeWords(ledger, data.scheduled_for))}{!!data.run && <>. <a class="text" href={"/runs/" + data.run}>Open the run</a></>}</>
  }

  return <>{change.verb.replaceAll("_", " ")}{fields.flatMap(field => fieldWords(ledger, change, field)).map(words => <div key={words} class="soft">{words}</div>)}</>
}

export function LedgerChanges({ ledger, paged }: { ledger: Ledger; paged: boolean }) {
  return <>
    <div class="head later"><h2>Changes</h2>{paged && <span class="soft">Other pages may have more. The export has all.</span>}</div>
    <div class="sheet">
      {ledger.changes?.length
        ? <table>
          <thead><tr><th>When</th><th>By</th><th>Record</th><th>What happened</th><th class="num">Sequence</th></tr></thead>
          <tbody>{ledger.changes.map((change, n) => <tr key={n}>
            <td><Local ledger={ledger} at={change.time} /></td>
            <td class="whole">{userWords(ledger, change.by)}</td>
            <td><a class="text" href={"/audit?id=" + change.id}>{change.name}</a> <small class="whole">{entityWord(change.entity)}</small></td>
            <td><Happened ledger={ledger} change={change} /></td>
            <td class="num" data-label="sequence">{change.seq}</td>
          </tr>)}</tbody>
        </table>
        : <p class="soft pad">{may("audit.events") ? "None." : <Hidden />}</p>}
    </div>
  </>
}
