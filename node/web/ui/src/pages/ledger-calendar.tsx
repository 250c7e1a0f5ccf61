// The days of a ledger, month by month. A click on a day opens the ledger of that day.
import { useEffect, useMemo, useState } from "preact/hooks"
import { ask } from "../api"
import { dateWords } from "../dates"
import type { Ledger } from "../records"
import { withQuery } from "../route"
import { dayAfter } from "../time"
import { type Counts, countWords, dayIn, monthStart, occurring, type Outcome, OutcomeMark } from "./ledger-words"

type Days = Record<string, Counts>

const monthsMax = 13
const askedDaysMax = 31 // each takes a request
const weekdays = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"]
const monthName = new Intl.DateTimeFormat("en-GB", { month: "long", year: "numeric", timeZone: "UTC" })

function daysFrom(first: string, last: string): string[] {
  return Array.from({ length: (+new Date(last) - +new Date(first)) / 86_400_000 + 1 }, (_, n) => dayAfter(first, n))
}

/** Counts the days that the first page covers completely. */
function countDays(ledger: Ledger): Days {
  const last = ledger.next ? dayAfter(dayIn(ledger, ledger.rows.at(-1)?.time ?? ledger.from), -1) : dayIn(ledger, ledger.to)
  const days: Days = Object.fromEntries(daysFrom(dayIn(ledger, ledger.from), last).map(day => [day, {}]))
  for (const row of ledger.rows) {
    const counts = days[dayIn(ledger, row.time)], outcome = row.outcome as Outcome
    if (counts) counts[outcome] = (counts[outcome] ?? 0) + 1
  }
  return days
}

/** The counts of each day. A frequent schedule has too many rows to load, so this asks for the totals of its other days. */
function useDays(ledger: Ledger): Days {
  const counted = useMemo(() => countDays(ledger), [ledger])
  const [asked, setAsked] = useState<Days>({})
  useEffect(() => {
    const abort = new AbortController()
    const others = daysFrom(dayIn(ledger, ledger.from), dayIn(ledger, ledger.to)).filter(day => !counted[day])
    const load = async () => {
      for (const day of others.slice(0, askedDaysMax)) {
        const { totals } = await ask<Ledger>("trigger.ledger", { id: ledger.trigger.id, from: day, to: day, limit: 1 }, abort.signal)
        if (totals && !totals.until) setAsked(before => ({ ...before, [day]: totals }))
      }
    }
    load().catch(() => {}) // the other days say that they are not counted
    return () => abort.abort()
  }, [counted])
  return { ...asked, ...counted }
}

export function LedgerCalendar({ ledger }: { ledger: Ledger }) {
  const first = dayIn(ledger, ledger.from), last = dayIn(ledger, ledger.to)
  const months = Array.from({ length: monthsMax + 1 }, (_, n) => monthStart(first, n)).filter(month => month <= last)
  if (months.length > monthsMax) return <p class="soft">Choose at most {monthsMax} months to see them as a calendar.</p>
  return first < last ? <Months ledger={ledger} months={months} /> : null
}

function Months({ ledger, months }: { ledger: Ledger; months: string[] }) {
  const days = useDays(ledger)
  const first = dayIn(ledger, ledger.from), last = dayIn(ledger, ledger.to)
  const unknownUntil = ledger.unknown ? dayIn(ledger, ledger.unknown.to) : ""
  return <div class="months later">{months.map(month => <section key={month} class="sheet pad">
    <h2>{monthName.format(new Date(month))}</h2>
    <div class="month">
      {weekdays.map(name => <small key={name} aria-hidden="true">{name}</small>)}
      {weekdays.slice(0, (new Date(month).getUTCDay() + 6) % 7).map(name => <span key={"before " + name} />)}
      {daysFrom(month, dayAfter(monthStart(month, 1), -1)).map(day => day < first || day > last
        ? <span key={day} class="soft">{+day.slice(8)}</span>
        : <Day key={day} day={day} counts={days[day]} unknown={day <= unknownUntil} />)}
    </div>
  </section>)}</div>
}

/** unknown says that the day, or a part of it, is before the retained history. */
function Day({ day, counts, unknown }: { day: string; counts?: Counts; unknown: boolean }) {
  const words = [...unknown ? ["unknown"] : [], ...counts ? countWords(counts) : ["not counted"]]
  const label = `${dateWords(day)}: ${words.join(", ") || "nothing was due"}`
  return <div>
    <a href={withQuery({ ledger: "1", from: day, to: day, cursor: "" })} aria-label={label} title={label}>{+day.slice(8)}</a>
    {unknown && <OutcomeMark outcome="unknown" />}
    {counts ? occurring(counts).map(outcome => <OutcomeMark key={outcome} outcome={outcome} times={counts[outcome]} />) : <small>…</small>}
  </div>
}
