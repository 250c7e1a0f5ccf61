import { askAll, type Page } from "../api"
import { useAnswer } from "../live"
import { Action, count, Empty, sentenceOf } from "../parts"
import type { Calendar } from "../records"
import { go, place } from "../route"
import { CalendarForm, weekdays } from "./calendar-form"

export function Calendars() {
  return place.value.query.has("new") ? <CalendarForm /> : <CalendarList />
}

const and = new Intl.ListFormat("en-GB")

/** "Closed on Saturdays, Sundays and 12 dates." */
export function closedWords({ closed, dates }: Calendar): string {
  const parts = [...closed.map(day => weekdays[day] + "s"), ...dates.length ? [count(dates.length, "date")] : []]
  return parts.length ? `Closed on ${and.format(parts)}.` : "No day is closed."
}

function CalendarList() {
  const answer = useAnswer<Page<Calendar>>("calendar.list", {}, ["calendar"], askAll)
  const calendars = (answer.value?.records ?? []).toSorted((a, b) => a.name.localeCompare(b.name))
  return <>
    <div class="head">
      <h1>Calendars</h1><span class="soft" role="status">{answer.value && count(calendars.length, "calendar")}</span><span class="grow" />
      <Action needs="calendar.create" main shortcut="n" act={() => go("/calendars?new=1")}>New calendar</Action>
    </div>
    <div class="sheet">
      {calendars.length
        ? <table>
          <thead><tr><th>Calendar</th><th>Closed days</th></tr></thead>
          <tbody>{calendars.map(c => <tr key={c.id}>
            <td><a href={"/calendars/" + c.id} data-row><b>{c.name}</b></a></td>
            <td>{closedWords(c)}{c.note && <div class="bad">{sentenceOf(c.note)}</div>}</td>
          </tr>)}</tbody>
        </table>
        : <Empty answer={answer} what="calendars">There is no calendar yet. A calendar names closed days, such as weekends and bank holidays. A schedule skips them, or moves its run to the next open day.</Empty>}
    </div>
  </>
}
