// The ledger of a schedule: what became of each time that was due in a period.
import { useEffect, useState } from "preact/hooks"
import type { Trigger } from "../api"
import { Pages } from "../list"
import { now, onChange, useAnswer } from "../live"
import { Help } from "../manual"
import { Action, Empty, ErrorNote, fieldsOf, useHeading } from "../parts"
import type { Ledger } from "../records"
import { place, setQuery } from "../route"
import { dayAfter, isTime, toInput } from "../time"
import { LedgerCalendar } from "./ledger-calendar"
import { LedgerChanges } from "./ledger-changes"
import { exportLedger } from "./ledger-export"
import { LedgerRows, ManualRuns } from "./ledger-rows"
import { Summary } from "./ledger-summary"
import { monthStart } from "./ledger-words"
import { BackfillDialog, BackfillProgress, backfills } from "./schedule-backfill"
import { Verify } from "./verify"

const pageSize = 1000 // a month of an hourly schedule fits

export function LedgerPage({ id }: { id: string }) {
  const { from, to, cursor } = Object.fromEntries(place.value.query)
  const input = { id, from, to, limit: pageSize }
  const first = useAnswer<Ledger>("trigger.ledger", input)
  const later = useAnswer<Ledger>("trigger.ledger", cursor ? { ...input, cursor } : undefined)
  const schedule = useAnswer<Trigger>("trigger.get", { id }, [id])
  const [backfill, setBackfill] = useState(false)

  const ledger = first.value, page = cursor ? later : first
  const deleted = schedule.error?.code === "not_found", trigger = deleted ? undefined : schedule.value
  const title = `Ledger of ${trigger?.name ?? ledger?.trigger.name ?? "a schedule"}`
  useHeading(title)

  const isLive = !!ledger && !ledger.next // a longer ledger costs too much to read again with each run
  useEffect(() => isLive ? onChange([id, "run"], first.reload) : undefined, [isLive, first.reload])

  const today = toInput(now.peek(), ledger?.time_zone ?? trigger?.time_zone).slice(0, 10)
  const days = { from: dayOr(from, monthStart(dayOr(to, today))), to: dayOr(to, today) }
  return <>
    <div class="head">
      <h1>{title}</h1>{deleted ? ledger && <span class="soft">This schedule is deleted.</span> : <a class="text" href={"/schedules/" + id}>Open the schedule</a>}<span class="grow" />
      {trigger?.active && !backfills(trigger) && !!ledger?.totals?.missing && <Action needs="trigger.backfill" runsAs={trigger.running_user} act={() => setBackfill(true)}>Backfill the missing…</Action>}
      {ledger && <Action main act={() => exportLedger(ledger)}>Export as CSV</Action>}
    </div>
    <Period {...days} today={today} />
    {backfill && trigger && <BackfillDialog trigger={trigger} missingIn={days} close={() => setBackfill(false)} />}
    <ErrorNote error={ledger && first.error} />
    {ledger && <Summary ledger={ledger} />}
    {trigger && backfills(trigger) && <BackfillProgress trigger={trigger} />}
    {ledger && !cursor && <LedgerCalendar ledger={ledger} />}
    {page.value
      ? <><LedgerRows ledger={page.value} trigger={trigger} /><ManualRuns ledger={page.value} /><LedgerChanges ledger={page.value} paged={!isLive} /><Pages list={page.value} /><Seal seal={page.value.seal} /></>
      : <Empty answer={page} what="ledger" />}
  </>
}

/** The address may contain anything. */
function dayOr(text = "", otherwise: string): string {
  const day = /^\d{4}-\d\d-\d\d/.exec(text)?.[0] ?? ""
  return isTime(day) ? day : otherwise
}

function Period({ from, to, today }: { from: string; to: string; today: string }) {
  const showMonth = (later: number) => setQuery({ from: monthStart(from, later), to: dayAfter(monthStart(from, later + 1), -1), cursor: "" })
  return <form class="head" onSubmit={event => { event.preventDefault(); setQuery({ ...fieldsOf(event.currentTarget), cursor: "" }) }}>
    <button type="button" onClick={() => showMonth(-1)}>Previous month</button>
    {from === to && <button type="button" onClick={() => showMonth(0)}>Whole month</button>}
    <button type="button" disabled={monthStart(from, 1) > today} onClick={() => showMonth(1)}>Next month</button>
    <label class="bound">from <input key={from} name="from" type="date" required min="1970-01-02" defaultValue={from} /></label>
    <label class="bound">to <input key={to} name="to" type="date" required min="1970-01-02" defaultValue={to} /></label>
    <button>Show</button>
    <Help page="ledger" />
  </form>
}

function Seal({ seal }: { seal: string }) {
  const [checked, setChecked] = useState("") // the seal moves on with the log
  if (!seal) return null
  return <div class="sheet pad later">
    <div class="head"><h2>Log checksum</h2><code class="words">{seal}</code><span class="grow" /><Action needs="audit.verify" act={() => setChecked(seal)}>Verify the log</Action></div>
    <small>An export ends with this checksum. Later, “Verify a checksum…” in the audit log proves that the log is unchanged up to that point.</small>
    {checked && <Verify key={checked} seal={checked} />}
  </div>
}
