// The form for a new schedule, or for one to change.
import { useEffect, useState } from "preact/hooks"
import { ask, type ApiError, type Ref, type Trigger } from "../api"
import { checkCopied, DataField } from "../data-form"
import { changed, draftOf, FunctionField, More, NameField, Options, PriorityField, readRetry, readTarget, RetryFields, StartWithinField, useNames, useUpdate, UserField, ZoneField } from "../fields"
import { now, useAnswer } from "../live"
import { readWhole } from "../numbers"
import { ErrorNote, Field, type Fields, Form, InputField, readData, say, sentenceOf, useHeading } from "../parts"
import { goBack, place, replace, setQuery } from "../route"
import { fromInput, momentIn, relative, stepOf, toInput, utc } from "../time"
import { cronOf, errorOfWords } from "../times-in-words"
import { changeBetween, cityOf, shownZone, showsUTC, zone, zoneNamed } from "../zones"
import { SeamNote } from "./schedule-seam"
import { WhenField } from "./schedule-when"
import type { Previewed } from "../records"

const rare = ["description", "overlap", "catch_up", "catch_up_window", "jitter", "starts_at", "ends_at", "priority", "start_within", "pool", "timeout", "retry", "running_user"]

/** Other crons take the time zone in front of the expression. */
const namesZone = (cron: string) => /^\s*(CRON_)?TZ=/i.test(cron)

/** Chooses the time zone that somebody pasted in front of an expression. The server says what is wrong with an unknown one. */
function takeZone(field: HTMLInputElement): void {
  const [prefix = "", name = ""] = /^\s*(?:CRON_)?TZ=["']?([^\s"']+)["']?\s+(?=\S)/i.exec(field.value) ?? [], known = zoneNamed(name)
  if (!known) return
  const zones = field.form!.elements.namedItem("time_zone") as HTMLSelectElement
  field.value = field.value.slice(prefix.length)
  zones.value = known
  zones.dispatchEvent(new Event("input", { bubbles: true }))
}

/** What the form says, as the API takes it. null gives a field its default. */
function read(fields: Fields): object {
  return {
    name: fields.name, description: fields.description, cron_schedule: cronOf(fields.cron_schedule!), time_zone: namesZone(fields.cron_schedule!) ? undefined : fields.time_zone, data: readData(fields.data!),
    ...readTarget(fields), running_user: fields.running_user ? { id: fields.running_user } : null,
    overlap: fields.overlap, catch_up: fields.catch_up, catch_up_window: fields.catch_up_window || null, jitter: fields.jitter || null,
    starts_at: fromInput(fields.starts_at, fields.time_zone), ends_at: fromInput(fields.ends_at, fields.time_zone), retry: readRetry(fields),
    priority: readWhole(fields, "priority"), start_within: fields.start_within!.trim() || null,
    ...(fields.pool !== undefined && { pool: fields.pool.trim() || null, timeout: fields.timeout!.trim() || null }),
    calendar: fields.calendar ? { id: fields.calendar } : null, on_closed: fields.calendar ? fields.on_closed : null,
  }
}

/** Changes a schedule, makes one like another, or a new one. */
export function ScheduleForm({ trigger, like }: { trigger?: Trigger; like?: Trigger }) {
  const [t] = useState(trigger) // as it was when the form opened
  const [from] = useState(trigger ?? like)
  const update = useUpdate("trigger", t)
  const [typed, setTyped] = useState(from?.cron_schedule ?? "0 9 * * *")
  const cron = cronOf(typed)
  const [of, setOf] = useState(from?.time_zone ?? shownZone())
  const [starts, setStarts] = useState(toInput(from?.starts_at, of)), [ends, setEnds] = useState(toInput(from?.ends_at, of))
  const [days, setDays] = useState<Days>({ calendar: from?.calendar?.id ?? "", on_closed: from?.on_closed ?? "skip" })
  const times = {
    cron_schedule: cron, time_zone: of, starts_at: fromInput(starts, of), ends_at: fromInput(ends, of),
    calendar: days.calendar ? { id: days.calendar } : null, on_closed: days.calendar ? days.on_closed : null,
  }
  const [storedTimes] = useState(times)
  const title = t ? `Change ${t.name}` : from ? `Copy ${from.name}` : "New schedule"
  useHeading(title)
  const close = () => from ? setQuery({ edit: "", copy: "" }) : goBack("/schedules")
  const send = async (fields: Fields, before: Fields) => {
    const unread = errorOfWords(cron)
    if (unread) throw unread

    if (t) {
      await update(changed(read(before), read(fields)))
      say("Saved")
      return close()
    }
    checkCopied(fields.data!, from)
    const made = await ask<Trigger>("trigger.create", read(fields))
    say(`${made.name} is scheduled`)
    replace("/schedules/" + made.id)
  }
  return <>
    <div class="head"><h1>{title}</h1></div>
    <div class="two wide">
      <div class="sheet pad"><Form manual="schedules" send={send} of={t} submit={t ? "Save" : "Create"} close={close} draft={t ? draftOf(t) : from ? "like " + from.id : "new schedule " + place.value.query.get("function")}>{error => <>
        <NameField of={from} copy={!t} error={error} />
        <WhenField text={typed} cron={cron} typed={field => { takeZone(field); setTyped(field.value) }} error={error} />
        <ZoneField chosen={of} choose={setOf} error={error} />
        <CalendarFields stored={from?.calendar} days={days} set={change => setDays(last => ({ ...last, ...change }))} error={error} />
        <Explained cron={cron} of={of} days={days} starts={fromInput(starts, of)} ends={fromInput(ends, of)} />
        {t && <SeamNote trigger={t} change={changed(storedTimes, times)} zone={of} />}
        <FunctionField of={from} error={error} />
        <DataField data={from?.data} target={from ? (from.function ?? from.automation)?.id : place.value.query.get("function")} error={error} />
        <More error={error} names={rare}>
          <InputField label="Description" name="description" error={error} defaultValue={from?.description ?? ""} />
          <div class="pair">
            <Field label="If the last run has not ended" name="overlap" error={error}><select name="overlap"><Options of={{ skip: "skip the next", queue: "the next waits for it", allow: "run both" }} chosen={from?.overlap} /></select></Field>
            <Field label="If runs were missed" name="catch_up" error={error} hint="With “run each of them”, the next run waits and is never skipped for the last one."><select name="catch_up"><Options of={{ latest: "run once for them", all: "run each of them", none: "skip them" }} chosen={from?.catch_up} /></select></Field>
            <InputField label="Catch up runs missed in the last" name="catch_up_window" error={error} placeholder="24h" defaultValue={from?.catch_up_window ?? ""} />
            <InputField label="Delay each by up to" name="jitter" error={error} placeholder="no delay" defaultValue={from?.jitter ?? ""} />
            <InputField label="Not before" name="starts_at" error={error} hint={boundHint(starts, of)} type="datetime-local" step={stepOf(starts)} value={starts} onInput={event => setStarts(event.currentTarget.value)} />
            <InputField label="Not after" name="ends_at" error={error} hint={boundHint(ends, of)} type="datetime-local" step={stepOf(ends)} value={ends} onInput={event => setEnds(event.currentTarget.value)} />
            <PriorityField of={from} error={error} /><StartWithinField of={from} error={error} />
          </div>
          {(from?.pool || from?.timeout) && <div class="pair">
            <InputField label="Pool" name="pool" error={error} hint="Empty: that of the task." defaultValue={from.pool ?? ""} />
            <InputField label="Timeout" name="timeout" error={error} hint="Such as 90s. Empty: that of the task." defaultValue={from.timeout ?? ""} />
          </div>}
          <RetryFields retry={from?.retry} error={error} />
          <UserField of={from} error={error} />
        </More>
      </>}</Form></div>
    </div>
  </>
}

/** The first and the last time are typed in the schedule's zone, like its expression. */
function boundHint(typed: string, of: string): string {
  const at = showsUTC.value && of !== "UTC" && fromInput(typed, of)
  return `${cityOf(of)} time${at ? ": " + utc(at) : ""}`
}

/** The id of a calendar, or "", and what becomes of a run on a closed day. */
interface Days { calendar: string; on_closed: string }

function CalendarFields({ stored, days, set, error }: { stored?: Ref; days: Days; set: (change: Partial<Days>) => void; error?: ApiError }) {
  return <div class="pair">
    <Field label="Calendar" name="calendar" error={error} hint={<>Weekends and holidays. <a class="text" href="/calendars?new=1">Make one</a></>}>
      <select name="calendar" onInput={event => set({ calendar: event.currentTarget.value })}><Options of={{ "": "none", ...useNames("calendar", stored) }} chosen={days.calendar} /></select>
    </Field>
    {days.calendar && <Field label="On a closed day" name="on_closed" error={error}>
      <select name="on_closed" onInput={event => set({ on_closed: event.currentTarget.value })}><Options of={{ skip: "skip the run", next: "run on the next open day", previous: "run on the previous open day" }} chosen={days.on_closed} /></select>
    </Field>}
  </div>
}

/** The field "from" of a preview of a schedule that begins at some time: its first run may be just then. */
export function fromStart(cron: string, starts?: string | null): { from?: string } {
  if (!starts || +new Date(starts) <= now.peek()) return {}
  return { from: cron.startsWith("@every") ? starts : new Date(+new Date(starts) - 1).toISOString() } // @every counts from there
}

/** What an expression means, and its next times, as the server reads it. */
function Explained({ cron, of, days, starts, ends }: { cron: string; of: string; days: Days; starts: string | null; ends: string | null }) {
  const [asked, setAsked] = useState(cron)
  useEffect(() => {
    const timer = setTimeout(() => setAsked(cron), 200)
    return () => clearTimeout(timer)
  }, [cron])
  const closed = days.calendar && days
  const unread = errorOfWords(asked)
  const answer = useAnswer<Previewed>("trigger.preview", asked.trim() && !unread ? { cron_schedule: asked, ...(!namesZone(asked) && { time_zone: of }), count: 5, ...closed, ...fromStart(asked, starts) } : undefined)
  const { value } = answer, times = value?.times.filter(at => !ends || +new Date(at) <= +new Date(ends))
  const last = times?.at(-1), change = last && changeBetween(of, "UTC", +new Date(last))
  const later = useAnswer<Previewed>("trigger.preview", change && !/^\s*@every|TZ=/i.test(asked) ? { cron_schedule: asked, time_zone: of, ...closed, count: 1, from: new Date(change).toISOString() } : undefined)
  const after = later.value?.times.find(at => !ends || +new Date(at) <= +new Date(ends))
  return <div class="sheet pad beside" aria-live="polite"><h2>Next 5 runs</h2>
    {value?.words && <p>{sentenceOf(value.words)}</p>}
    {unread ? <p class="soft">{unread.message}</p>
      : asked.trim() ? <NextTimes answer={{ ...answer, value: value && { ...value, times: times! } }} of={of} /> : <p class="soft">They appear while you type when it runs.</p>}
    {after && <p>After clocks change: {momentIn(shownZone(of), after, now.peek())} <small>{cityOf(shownZone(of))} time</small></p>}
  </div>
}

/** Times by the clocks of the schedule's zone and by the viewer's, and in UTC if somebody asks. */
export function NextTimes({ answer, of }: { answer: { value?: Previewed; error?: ApiError }; of: string }) {
  const [inUTC, setInUTC] = useState(false)
  const { value, error } = answer
  if (error || !value) return <ErrorNote error={error} />
  if (!value.times.length) return <p class="soft">It never runs.</p>
  const columns = [...new Set([of, shownZone(), ...(inUTC ? ["UTC"] : [])])]
  return <>
    <table class="next">
      <thead><tr>{columns.map(name => <th key={name}>{cityOf(name)}{name === zone && columns.length > 1 && " (you)"}</th>)}<th><span class="unseen">How far away</span></th></tr></thead>
      <tbody>{value.times.map(at => <tr key={at}>{columns.map(name => <td key={name}>{momentIn(name, at, now.value)}</td>)}<td class="num"><small>{relative(at, now.value)}</small></td></tr>)}</tbody>
    </table>
    {value.note && <p class="soft">{sentenceOf(value.note)}</p>}
    {!columns.includes("UTC") && <p><button type="button" class="link text" onClick={() => setInUTC(true)}>Show UTC</button></p>}
  </>
}
