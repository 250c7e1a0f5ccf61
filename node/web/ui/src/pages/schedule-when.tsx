// When a schedule runs: set up by choices, or written as cron.
import { useMemo, useRef, useState } from "preact/hooks"
import type { ApiError } from "../api"
import { type Choices, choicesOf, cronOfChoices, intervals, isNth } from "../choices"
import { between } from "../cron-fields"
import { Options } from "../fields"
import { ErrorNote } from "../parts"

const daysOfWeek = [["1", "Mon"], ["2", "Tue"], ["3", "Wed"], ["4", "Thu"], ["5", "Fri"], ["6", "Sat"], ["0", "Sun"]] as const
const daysOfMonth = [...between(1, 31).map(n => [String(n), String(n)] as const), ["L", "Last day"], ["LW", "Last weekday"]] as const

const kinds: Record<Choices["on"], string> = {
  "every day": "Every day", weekdays: "On days of the week", dates: "On days of the month",
  "#1": "On the first … of the month", "#2": "On the second … of the month", "#3": "On the third … of the month", "#4": "On the fourth … of the month", L: "On the last … of the month",
}
const workdays = ["1", "2", "3", "4", "5"]
const atFirst: Choices = { on: "every day", days: [], every: 0, minute: 0, hours: [9] }

interface WhenProps {
  /** What stands in the field: an expression, or words. */
  text: string
  /** The expression that the text stands for. */
  cron: string
  typed: (field: HTMLInputElement) => void
  error?: ApiError
}

/** The choices follow the expression, and write it. They leave one alone that says more than they can. */
export function WhenField({ text, cron, typed, error }: WhenProps) {
  const field = useRef<HTMLInputElement>(null)
  const [last, setLast] = useState(atFirst)
  const refused = useMemo(() => text, [error]) // the error is about this text alone
  const chosen = cronOfChoices(last) === cron ? last : choicesOf(cron) // several choices may mean the same
  const set = (change: Partial<Choices>) => {
    const next = { ...chosen ?? atFirst, ...change }
    setLast(next)
    field.current!.value = cronOfChoices(next)
    field.current!.dispatchEvent(new Event("input", { bubbles: true })) // as if somebody had typed it, so the form keeps it
  }
  // No day is chosen at first, so a click on a day chooses that day.
  const setKind = (on: Choices["on"]) => set({ on, days: chosen && isNth(on) && isNth(chosen.on) ? chosen.days : [] })
  return <fieldset class="field when"><legend>When</legend>
    <div class="buttons">
      <select aria-label="Days" value={chosen?.on ?? ""} onChange={event => setKind(event.currentTarget.value as Choices["on"])}>
        {!chosen && <option value="">Custom cron expression</option>}
        <Options of={kinds} chosen={chosen?.on} />
      </select>
      {chosen && <Times chosen={chosen} set={set} />}
    </div>
    {chosen && chosen.on !== "every day" && <Days chosen={chosen} set={set} />}
    <label>As cron<input ref={field} name="cron_schedule" aria-label="When, as cron" class="mono" autocomplete="off" spellcheck={false} value={text} onInput={event => typed(event.currentTarget)} /></label>
    {text !== cron && <p class="last">That is <code>{cron}</code>.</p>}
    <small>Minute, hour, day of the month, month, day of the week (MON#1,MON#3 for the first and third Monday); @every 90m; or words, such as every Friday at noon</small>
    <ErrorNote error={error?.field === "cron_schedule" && text === refused ? error : undefined} />
  </fieldset>
}

interface PartProps { chosen: Choices; set: (change: Partial<Choices>) => void }

function Days({ chosen: { on, days }, set }: PartProps) {
  const late = days.filter(day => Number(day) > 28).length
  const toggle = (day: string) => set({ days: days.includes(day) ? days.filter(other => other !== day) : [...days, day] })
  return <div class="chips">
    {(on === "dates" ? daysOfMonth : daysOfWeek).map(([day, name]) =>
      <label key={day}><input type="checkbox" class="unseen" checked={days.includes(day)} onChange={() => toggle(day)} />{name}</label>)}
    {on === "weekdays" && <button type="button" class="link text" onClick={() => set({ days: workdays })}>Monday to Friday</button>}
    {!days.length && <small>Choose at least one day.</small>}
    {late > 0 && <small>It does not run in months without {late > 1 ? "these days" : "this day"}.</small>}
  </div>
}

const clock = (hour: number, minute: number) => `${String(hour).padStart(2, "0")}:${String(minute).padStart(2, "0")}`
const frequencies = Object.fromEntries([[0, "at"], ...intervals.map(n => [n, n === 1 ? "every minute" : n < 60 ? `every ${n} minutes` : n === 60 ? "every hour" : `every ${n / 60} hours`])])

/** The times of a day: those that somebody chooses, or one after the other from the first to the last. */
function Times({ chosen: { every, minute, hours }, set }: PartProps) {
  const first = hours[0]!, last = hours.at(-1)!, step = Math.max(1, every / 60), hourly = every === 0 || every >= 60
  const setEvery = (next: number) => {
    if (!next) return set({ every: 0, hours: [first || 9] })
    set({ every: next, minute: next < 60 ? 0 : minute, hours: between(every ? first : 0, every ? last : 23, Math.max(1, next / 60)) })
  }
  const setFirst = (text: string) => {
    const [hour, minute] = text.split(":").map(Number)
    if (minute === undefined) return // somebody has emptied the field
    set({ minute, hours: every ? between(hour!, Math.max(hour!, last), step) : [...new Set([hour!, ...hours.slice(1)])] })
  }
  return <>
    <select aria-label="How often" value={String(every)} onChange={event => setEvery(Number(event.currentTarget.value))}><Options of={frequencies} chosen={String(every)} /></select>
    <span class="buttons">{every > 0 && "from"}{hourly
      ? <input type="time" aria-label={every ? "First time" : "Time"} value={clock(first, minute)} onInput={event => setFirst(event.currentTarget.value)} />
      : <Hours label="First time" of={between(0, 23)} chosen={first} choose={hour => set({ hours: between(hour!, Math.max(hour!, last)) })} />}</span>
    {every > 0
      ? <span class="buttons">to<Hours label="Last time" of={between(first, 23, step)} minute={hourly ? minute : 60 - every} chosen={last} choose={hour => set({ hours: between(first, hour!, step) })} /></span>
      : [...hours.slice(1), undefined].map((hour, n) => <Hours key={n} label="Another time" none={hour === undefined ? "and at…" : "not again"} minute={minute} chosen={hour}
        of={between(0, 23).filter(h => h === hour || !hours.includes(h))} choose={next => set({ hours: [...hours.slice(0, n + 1), ...(next === undefined ? [] : [next]), ...hours.slice(n + 2)] })} />)}
  </>
}

interface HoursProps { label: string; of: number[]; minute?: number; chosen?: number; /** Stands for no hour. */ none?: string; choose: (hour?: number) => void }

/** A time at some minute of an hour: cron has the same minutes in all hours. */
function Hours({ label, of, minute = 0, chosen, none, choose }: HoursProps) {
  const options = <Options of={Object.fromEntries(of.map(hour => [hour, clock(hour, minute)]))} chosen={chosen === undefined ? undefined : String(chosen)} />
  return <select aria-label={label} value={chosen === undefined ? "" : String(chosen)} onChange={({ currentTarget: { value } }) => choose(value ? Number(value) : undefined)}>
    {none ? <><option value="">{none}</option><optgroup label="For other minutes, make a second schedule">{options}</optgroup></> : options}
  </select>
}
