// Moves the times of a cron expression, so that it means the same moments by the clocks of another time zone.
import { listOf, macros, months, numbersOf, sorted, weekdays } from "./cron-fields"

const minutesADay = 1440

/** The fields of the days, some days later; undefined if no fields mean that. */
function daysLater(date: string, month: string, weekday: string, days: number): string | undefined {
  if (!days) return `${date} ${month} ${weekday}`
  if (date === "*" && month === "*") {
    const on = numbersOf(weekday, 0, 6, weekdays)?.map(d => (d + days + 7) % 7)
    return on && `* * ${listOf(on)}`
  }
  if (weekday !== "*") return undefined
  const chosen = numbersOf(month, 1, 12, months)!, dates = numbersOf(date, 1, 31)
  const nextTo = month === "*" ? month : listOf(chosen.map(m => (m + days + 11) % 12 + 1))
  const lengths = chosen.map(m => new Date(Date.UTC(2001, m, 0)).getUTCDate()) // February has 28 days, or more
  const last = date.toUpperCase() === "L" || !chosen.includes(2) && lengths.every(length => date === String(length))
  if (date === "1" && days === -1) return `L ${nextTo} *`
  if (last && days === 1) return `1 ${nextTo} *`
  const inEach = (d: number) => d >= 1 && d <= Math.min(...lengths)
  return dates?.every(d => inEach(d) && inEach(d + days)) ? `${listOf(dates.map(d => d + days))} ${month} *` : undefined
}

/** The expression with all times some minutes later; undefined if no expression means that. A calendar cannot be moved, so with one all times must stay on their days. */
export function shifted(cron: string, minutes: number, calendar?: object): string | undefined {
  if (!minutes || cron.startsWith("@every")) return cron
  const plain = macros[cron.toLowerCase()] ?? cron.trim(), fields = plain.split(/\s+/)
  const seconds = fields.length === 6 ? fields.shift() + " " : ""
  const [minute, hour, date, month, weekday] = fields as [string, string, string, string, string]
  const oldMinutes = numbersOf(minute, 0, 59)!, oldHours = numbersOf(hour, 0, 23)!
  const times = oldHours.flatMap(h => oldMinutes.map(m => h * 60 + m + minutes))
  const clock = times.map(time => (time + 2 * minutesADay) % minutesADay)
  const newMinutes = sorted(clock.map(time => time % 60)), newHours = sorted(clock.map(time => Math.floor(time / 60)))
  if (newMinutes.length * newHours.length !== times.length) return undefined // such as 9:30 and 10:00
  if (calendar && times.some((time, n) => time !== clock[n])) return undefined
  let on: string | undefined = `${date} ${month} ${weekday}`
  if (on !== "* * *") {
    const [days, others] = sorted(times.map(time => Math.floor(time / minutesADay)))
    on = others === undefined ? daysLater(date, month, weekday, days!) : undefined
  }
  const same = (a: number[], b: number[]) => String(a) === String(b)
  const result = on && `${seconds}${same(newMinutes, oldMinutes) ? minute : listOf(newMinutes)} ${same(newHours, oldHours) ? hour : listOf(newHours)} ${on}`
  return result === plain ? cron : result
}
