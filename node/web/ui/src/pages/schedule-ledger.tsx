// The ledger of this month, on the page of its schedule.
import { useEffect, useState } from "preact/hooks"
import type { Trigger } from "../api"
import { onChange, useAnswer } from "../live"
import { Empty } from "../parts"
import type { Ledger } from "../records"
import { LedgerCalendar } from "./ledger-calendar"
import { LedgerRows, ManualRuns } from "./ledger-rows"
import { Summary } from "./ledger-summary"

const rowsMax = 1000 // a month of an hourly schedule fits

export function ScheduleLedger({ trigger, trigger: { id } }: { trigger: Trigger }) {
  const answer = useAnswer<Ledger>("trigger.ledger", { id, limit: rowsMax })
  const [showsRows, setShowsRows] = useState(false)
  const ledger = answer.value

  const isWhole = !!ledger && !ledger.next // a longer ledger costs too much to count by day, or again with each run
  useEffect(() => isWhole ? onChange([id, "run"], answer.reload) : undefined, [isWhole, answer.reload])

  return <>
    <div class="head later"><h2>Due this month</h2><a class="text" href={`/schedules/${id}?ledger=1`}>Whole ledger, with export</a></div>
    {ledger ? <Summary ledger={ledger} /> : <Empty answer={answer} what="ledger" />}
    {isWhole && ledger.rows.length > 0 && <>
      <LedgerCalendar ledger={ledger} />
      <p><button type="button" aria-expanded={showsRows} onClick={() => setShowsRows(!showsRows)}>Table of due times</button></p>
      {showsRows && <><LedgerRows ledger={ledger} trigger={trigger} /><ManualRuns ledger={ledger} /></>}
    </>}
  </>
}
