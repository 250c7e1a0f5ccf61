// The totals of a ledger, and the part of its period that is unknown.
import { count } from "../parts"
import type { Ledger, LedgerTotals } from "../records"
import { cityOf, showsUTC } from "../zones"
import { countWords, dayIn, Local } from "./ledger-words"

export function Summary({ ledger }: { ledger: Ledger }) {
  const { totals, unknown } = ledger
  return <div class="sheet pad">
    {unknown && <p class="first differs">Unknown from <Local ledger={ledger} at={unknown.from} /> to <Local ledger={ledger} at={unknown.to} />: that is before the retained history, and is not counted.</p>}
    {totals?.rows ? <Totals totals={totals} /> : !unknown && <p class="first">Nothing was due.</p>}
    {totals?.until && <p class="differs">These totals end at <Local ledger={ledger} at={totals.until} />. Choose fewer days, or export the period to count all of it.</p>}
    {ledger.namesakes?.map(id => <p key={id}>
      A deleted schedule had the same name. <a href={`/schedules/${id}?ledger=1&from=${dayIn(ledger, ledger.from)}&to=${dayIn(ledger, ledger.to)}`}>Open its ledger</a>
    </p>)}
    <small>{dayIn(ledger, ledger.from)} to {dayIn(ledger, ledger.to)}, in {cityOf(ledger.time_zone)} time.{showsUTC.value && " Times of day are in UTC."}{!!ledger.hidden?.length && " Notes, changes and the log checksum are hidden for your role."}</small>
  </div>
}

function Totals({ totals }: { totals: LedgerTotals }) {
  const { rows, succeeded, missing, duplicated } = totals
  return <p class="first">
    <b>{succeeded.toLocaleString("en")} of {count(rows, "time")} succeeded, <span class={missing ? "bad" : ""}>{missing.toLocaleString("en")} missing</span>
      {duplicated > 0 && <>, <span class="bad">{duplicated.toLocaleString("en")} completed more than once</span></>}.</b><br />
    {rows.toLocaleString("en")} = {countWords(totals).join(" + ")}
  </p>
}
