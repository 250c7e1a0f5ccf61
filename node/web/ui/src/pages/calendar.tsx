import { askAll, type Page, type Trigger } from "../api"
import { dateWords } from "../dates"
import { now, useAnswer } from "../live"
import { Owner } from "../owner"
import { Action, askToDelete, Change, count, Empty, ErrorNote, sentenceOf, useHeading, When } from "../parts"
import type { Calendar } from "../records"
import { place } from "../route"
import { toInput } from "../time"
import { scheduleTitle } from "../title"
import { CalendarForm } from "./calendar-form"
import { closedWords } from "./calendars"
import { History } from "./history"

export function CalendarPage({ id }: { id: string }) {
  const answer = useAnswer<Calendar>("calendar.get", { id }, [id])
  const c = answer.value, form = place.value.query.has("edit")
  useHeading(form ? undefined : c?.name)
  if (!c) return <Empty answer={answer} what="such calendar" />
  if (form) return <CalendarForm calendar={c} />
  const today = toInput(now.peek()).slice(0, 10), past = c.dates.filter(date => date < today), coming = c.dates.slice(past.length)
  const list = (dates: string[]) => <ul class="dates">{dates.map(date => <li key={date}>{dateWords(date)}</li>)}</ul>
  return <>
    {answer.error?.code === "not_found" && <ErrorNote error={answer.error} />}
    <div class="head">
      <h1>{c.name}</h1><a class="text" href="/calendars">All calendars</a><span class="grow" />
      <Change entity="calendar" />
      <Action needs="calendar.delete" danger act={() => askToDelete("calendar", c, "This works only if no schedule follows it.")}>Delete…</Action>
    </div>
    <Owner of={c} />
    <p>{closedWords(c)} Each schedule reads the days in its own time zone.</p>
    {c.description && <p class="soft words">{c.description}</p>}
    {c.note && <p class="sheet pad warning words">{sentenceOf(c.note)}</p>}
    <div class="two">
      <div class="sheet pad"><h2>Closed dates from today on</h2>
        {coming.length ? list(coming) : <p class="soft">None.</p>}
        {past.length > 0 && <details class="later"><summary>{count(past.length, "past date")}</summary>{list(past)}</details>}
      </div>
      <Followers id={id} />
    </div>
    <div class="sheet pad later"><h2>Who changed it</h2><History id={id} /></div>
  </>
}

function Followers({ id }: { id: string }) {
  const answer = useAnswer<Page<Trigger>>("trigger.list", {}, [id], askAll) // each run changes a trigger, and the list may be long
  const triggers = answer.value?.records.filter(t => t.calendar?.id === id) ?? []
  return <div class="sheet pad"><h2>Schedules that follow it</h2>
    {triggers.map(t => <div class="line" key={t.id}><a href={"/schedules/" + t.id} data-row>{scheduleTitle(t)}</a><small>{t.active ? <When at={t.next_run} /> : "paused"}</small></div>)}
    {!triggers.length && <Empty answer={answer} what="">None yet. Choose the calendar in the form of a schedule.</Empty>}
  </div>
}
