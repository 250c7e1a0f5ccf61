// Times are stored in UTC, and shown in the browser's zone or in UTC, as the user chooses.
import { clockIn, shownZone, showsUTC, whenIn } from "./zones"

/** A moment, as the API or the browser has it. */
export type At = string | number | Date

const minute = 60_000, hour = 60 * minute, day = 24 * hour

const formatOf = (options: Intl.DateTimeFormatOptions) => new Intl.DateTimeFormat("en-GB", { ...options, timeZone: "UTC" })
const weekday = formatOf({ weekday: "short" })
const dayMonth = formatOf({ day: "numeric", month: "short" })
const date = formatOf({ weekday: "short", day: "numeric", month: "short" })
const dateYear = formatOf({ day: "numeric", month: "short", year: "numeric" })
const weekdayDateYear = formatOf({ weekday: "short", day: "numeric", month: "short", year: "numeric" })
const clock = formatOf({ hour: "2-digit", minute: "2-digit" })
const clockSeconds = formatOf({ hour: "2-digit", minute: "2-digit", second: "2-digit" })

/** How far the shown times are ahead of UTC, in ms. Lists ask each second for each row, so it avoids Intl. */
export const shownOffset = (at: At) => showsUTC.value ? 0 : -new Date(at).getTimezoneOffset() * minute

/** A date whose UTC fields are the shown time. The formats above take it. */
const wallClock = (at: At) => new Date(+new Date(at) + shownOffset(at))

/** "12:15", or "12:15:03" when the seconds matter. */
export function timeOfDay(at: At, seconds = new Date(at).getUTCSeconds() !== 0): string {
  return (seconds ? clockSeconds : clock).format(wallClock(at))
}

/** "Fri 03:00", or "18 Dec 03:00" if that was more than some days ago: short, and still right tomorrow. */
export function dayAndTime(at: At): string {
  return `${(Math.abs(Date.now() - +new Date(at)) < 5 * day ? weekday : dayMonth).format(wallClock(at))} ${timeOfDay(at, false)}`
}

/** How many midnights lie between two moments. */
const daysBetween = (from: At, to: At) => Math.floor(+wallClock(to) / day) - Math.floor(+wallClock(from) / day)

/** Midnight at the start of today, or some days later, as the API takes it. */
export function midnight(today: number, later = 0): string {
  return fromInput(dayAfter(toInput(today).slice(0, 10), later) + "T00:00")!
}

/** "12:15" today, "tomorrow 13:00", "Fri 18 Dec, 13:00". */
export function moment(at: At, from: number, seconds?: boolean): string {
  const days = daysBetween(from, at)
  const time = timeOfDay(at, seconds)
  if (days === 0) return time
  if (days === 1) return "tomorrow " + time
  if (days === -1) return "yesterday " + time

  const then = wallClock(at)
  return (then.getUTCFullYear() === wallClock(from).getUTCFullYear() ? date : dateYear).format(then) + ", " + time
}

/** "4 m 12 s", "3.4 s", "80 ms": how long something took. */
export function span(ms: number): string {
  if (ms < 100) return `${Math.max(0, Math.round(ms))} ms`
  return ms < 9950 ? `${(ms / 1000).toFixed(1)} s` : age(Math.max(ms, 10_000))
}

const units: [number, string][] = [[day, "d"], [hour, "h"], [minute, "m"], [1000, "s"]]

/** "4 m 12 s", "3 s", "3 d 2 h": how long ago something was, or has gone on. */
export function age(ms: number): string {
  const first = units.findIndex(([size]) => ms >= size)
  if (first < 0) return "0 s"
  const [size, name] = units[first]!
  const next = units[first + 1]
  const rest = next && Math.floor(ms % size / next[0])
  return `${Math.floor(ms / size)} ${name}` + (next && rest ? ` ${rest} ${next[1]}` : "")
}

const lengthPart = /(\d+\.?\d*|\.\d+)\s*(weeks?|days?|hours?|hrs?|minutes?|mins?|seconds?|secs?|[mnuµ]s|[wdhms])(?:,?\s+and\s+|,?\s+)?/gi
const unitLengths: Record<string, number> = { ns: 1e-6, us: 1e-3, µs: 1e-3, μs: 1e-3, ms: 1, s: 1000, m: minute, h: hour, d: day, w: 7 * day }

/** The length of "90s", "1h30m" or "2 days" in ms; undefined for other texts. node/manual/times.md has the grammar. */
export function lengthOf(text: string): number | undefined {
  const parts = text.replace(/^\+/, "")
  if (!parts || parts.replace(lengthPart, "")) return undefined

  let sum = 0
  for (const [, count, unit = ""] of parts.matchAll(lengthPart)) {
    const isWord = /^([wdhs]|min)/i.test(unit) // only these may have capitals: M may mean months
    const length = unitLengths[isWord ? unit[0]!.toLowerCase() : unit]
    if (!length) return undefined

    sum += Number(count) * length
  }
  return sum
}

/** "in 22 h", "4 m ago". Thursday is 2 days after Tuesday, at any time of day. */
export function relative(at: At, from: number): string {
  const ms = +new Date(at) - from, away = Math.abs(ms)
  const [size, name] = units.find(([size]) => away >= size) ?? []
  if (!size) return "now"
  const text = `${size === day ? Math.abs(daysBetween(from, at)) || 1 : Math.round(away / size)} ${name}`
  return ms > 0 ? "in " + text : text + " ago"
}

/** "2026-12-18 12:00:00 UTC". */
export function utc(at: At): string {
  return new Date(at).toISOString().replace("T", " ").replace(/\.\d+Z$/, " UTC")
}

/** "Fri 18 Dec, 13:00" by the clocks of a zone, with the year if it is another one. */
export function momentIn(name: string, at: At, from: number): string {
  const clock = clockIn(name, +new Date(at))
  const format = clock.startsWith(clockIn(name, from).slice(0, 5)) ? date : weekdayDateYear
  return `${format.format(new Date(clock + "Z")).replace(",", "")}, ${clock.slice(11, clock.endsWith(":00") ? 16 : 19)}`
}

/** Whether a text from an address is a date, with or without a time. A browser would also read "1" as one. */
export const isTime = (text: string) => /^\d{4}-\d\d-\d\d/.test(text) && !Number.isNaN(Date.parse(text))

/** A moment as the value of an input of the type datetime-local, by the clocks of a zone. */
export function toInput(at?: At, name = shownZone()): string {
  if (!at) return ""
  const clock = clockIn(name, +new Date(at))
  return clock.slice(0, clock.endsWith(":00") ? 16 : 19)
}

/** The step of such an input. With that of a minute, the browser refuses to send a form whose time has seconds. */
export const stepOf = (value: string) => value.length > 16 ? 1 : 60

/** The date that is some days after another one, both as an input of the type date has them. */
export function dayAfter(date: string, days = 1): string {
  return new Date(+new Date(date) + days * 86_400_000).toISOString().slice(0, 10)
}

/** What somebody chose in such an input, as the API takes it; null if nothing. */
export function fromInput(text?: string, name = shownZone()): string | null {
  return text ? whenIn(name, text).toISOString() : null
}
