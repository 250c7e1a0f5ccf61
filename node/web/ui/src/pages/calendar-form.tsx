// The form for a new calendar, or for one to change.
import { useState } from "preact/hooks"
import { ask, type ApiError } from "../api"
import { changed, draftOf, NameField, useChosen, useUpdate } from "../fields"
import { ErrorNote, type Fields, Form, InputField, say, useHeading } from "../parts"
import type { Calendar } from "../records"
import { goBack, replace, setQuery } from "../route"
import { DatesFields, readDates } from "./calendar-dates"

export const weekdays: Record<string, string> = { mon: "Monday", tue: "Tuesday", wed: "Wednesday", thu: "Thursday", fri: "Friday", sat: "Saturday", sun: "Sunday" }

const read = (fields: Fields, dates: string[]) => ({ name: fields.name, description: fields.description, closed: fields.closed!.split(" ").filter(Boolean), dates })

export function CalendarForm({ calendar: latest }: { calendar?: Calendar }) {
  const [calendar] = useState(latest) // as it was when the form opened
  const update = useUpdate("calendar", calendar), title = calendar ? `Change ${calendar.name}` : "New calendar"
  useHeading(title)
  const close = () => calendar ? setQuery({ edit: "" }) : goBack("/calendars")
  const send = async (fields: Fields, before: Fields) => {
    const { dates } = await readDates(fields.dates!, fields.date_order)
    if (calendar) {
      await update(changed(read(before, calendar.dates ?? []), read(fields, dates)))
      say("Saved. Its schedules follow it at once.")
      return close()
    }
    replace("/calendars/" + (await ask<Calendar>("calendar.create", read(fields, dates))).id)
  }
  return <>
    <div class="head"><h1>{title}</h1></div>
    <div class="sheet pad narrow"><Form manual="holidays" send={send} of={calendar} submit={calendar ? "Save" : "Create"} close={close} draft={calendar ? draftOf(calendar) : "new calendar"}>{error => <>
      <NameField of={calendar} error={error} />
      <ClosedField first={calendar?.closed ?? ["sat", "sun"]} error={error} />
      <DatesFields first={calendar?.dates ?? []} error={error} />
      <InputField label="Description" name="description" error={error} defaultValue={calendar?.description ?? ""} />
    </>}</Form></div>
  </>
}

function ClosedField({ first, error }: { first: string[]; error?: ApiError }) {
  const { box, field } = useChosen("closed", first)
  return <fieldset class="field"><legend>Closed each week</legend>{field}
    <div class="chips">{Object.entries(weekdays).map(([day, name]) => <label key={day}><input {...box(day)} class="unseen" />{name.slice(0, 3)}</label>)}</div>
    <ErrorNote error={error?.field === "closed" ? error : undefined} />
  </fieldset>
}
