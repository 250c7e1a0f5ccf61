// The form for a new calendar, or for one to change.
import { useState } from "preact/hooks"
import { ask, type ApiError, failure } from "../api"
import { dateWords, readDates } from "../dates"
import { changed, draftOf, NameField, useChosen, useUpdate } from "../fields"
import { count, ErrorNote, Field, type Fields, Form, InputField, say, useHeading } from "../parts"
import type { Calendar } from "../records"
import { goBack, replace, setQuery } from "../route"

export const weekdays: Record<string, string> = { mon: "Monday", tue: "Tuesday", wed: "Wednesday", thu: "Thursday", fri: "Friday", sat: "Saturday", sun: "Sunday" }

const read = (fields: Fields) => ({ name: fields.name, description: fields.description, closed: fields.closed!.split(" ").filter(Boolean), dates: readDates(fields.dates!) })

export function CalendarForm({ calendar: latest }: { calendar?: Calendar }) {
  const [calendar] = useState(latest) // as it was when the form opened
  const update = useUpdate("calendar", calendar), title = calendar ? `Change ${calendar.name}` : "New calendar"
  useHeading(title)
  const close = () => calendar ? setQuery({ edit: "" }) : goBack("/calendars")
  const send = async (fields: Fields, before: Fields) => {
    if (calendar) {
      await update(changed(read(before), read(fields)))
      say("Saved. Its schedules follow it at once.")
      return close()
    }
    replace("/calendars/" + (await ask<Calendar>("calendar.create", read(fields))).id)
  }
  return <>
    <div class="head"><h1>{title}</h1></div>
    <div class="sheet pad narrow"><Form manual="holidays" send={send} of={calendar} submit={calendar ? "Save" : "Create"} close={close} draft={calendar ? draftOf(calendar) : "new calendar"}>{error => <>
      <NameField of={calendar} error={error} />
      <ClosedField first={calendar?.closed ?? ["sat", "sun"]} error={error} />
      <DatesField first={calendar?.dates ?? []} error={error} />
      <p class="soft words">For an .ics file from Google, Outlook or Apple, use the command line: <code>belfry calendar {calendar ? "update NAME" : "create --name NAME"} --ics FILE</code></p>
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

function tryDates(text: string): { dates?: string[]; wrong?: string } {
  try {
    return { dates: readDates(text) }
  } catch (error) {
    return { wrong: failure(error).message }
  }
}

function DatesField({ first, error }: { first: string[]; error?: ApiError }) {
  const [text, setText] = useState(first.join("\n")), { dates, wrong } = tryDates(text)
  return <Field label="Closed dates" name="dates" error={error} hint={<>
    {wrong && wrong !== error?.message && <b class="bad words">{wrong} </b>}
    {!!dates?.length && <b>{count(dates.length, "date")}: {dateWords(dates[0]!)}{dates.length > 1 && ` ${dates.length > 2 ? "…" : "and"} ${dateWords(dates.at(-1)!)}`}. </b>}
    Type or paste them, such as 2026-12-25, 25.12.2026, 25 Dec 2026, or 2026-12-24 to 2026-12-31. Names beside them are left out.
  </>}><textarea name="dates" class="mono" rows={10} spellcheck={false} value={text} onInput={event => setText(event.currentTarget.value)} /></Field>
}
