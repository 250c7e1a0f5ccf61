// Lists of dates as people paste them: from a spreadsheet, a mail or a web page.
import { ApiError } from "./api"
import { dayAfter } from "./time"

const months = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"]
const month = `((?:${months.join("|")})[a-z]*)\\.?`, day = "(\\d\\d?)(?:st|nd|rd|th|\\.)?"
const rangeMax = 366 // days: a longer range is a slip in a year

/** The ways to write a date, and where year, month and day stand. 1/2/2027 is missing: it means two different days. */
const forms: [RegExp, year: number, month: number, day: number][] = [
  [/\b(\d{4})[-/](\d\d?)[-/](\d\d?)\b/g, 1, 2, 3],
  [/\b(\d\d?)\.(\d\d?)\.(\d{4})\b/g, 3, 2, 1],
  [new RegExp(`\\b${day} ${month},? (\\d{4})\\b(?!-)`, "gi"), 3, 2, 1],
  [new RegExp(`\\b${month} ${day},? (\\d{4})\\b(?!-)`, "gi"), 3, 1, 2],
]
const anyDate = /(\d{4}-\d\d-\d\d)/
const weekday = /\(?\b(mon|tues?|wed(nes)?|thu(rs?)?|fri|sat(ur)?|sun)(day)?\b[.,)]?/gi
/** What may stand between two dates, besides weekdays. Another word may mean a range, as "bis" does. */
const ofRange = /^\s*(to|until|through|-|–|—|\.\.)\s*$/i, ofList = /^[\s,;|"]*(and|&)?\s*$/i

const two = (text: string) => String(months.indexOf(text.slice(0, 3).toLowerCase()) + 1 || text).padStart(2, "0")
const exists = (date: string) => !isNaN(+new Date(date)) && dayAfter(date, 0) === date

function datesOfLine(line: string): string[] {
  const refuse = (why: string) => new ApiError("invalid", `“${line.slice(0, 60)}” ${why}.`, "dates")
  const plain = forms.reduce((text, [form, y, m, d]) => text.replace(form, (...at: string[]) => `${at[y]}-${two(at[m]!)}-${two(at[d]!)}`), line)
  const parts = plain.split(anyDate), found = parts.filter((_, n) => n % 2), beside = parts.filter((_, n) => n % 2 === 0)
  // A number beside the dates may be a further day, as in "24, 25 December 2026".
  if (!found.length || /\b\d+\b/.test(beside.join(" "))) throw refuse("is not clear: write each date like 2026-12-25, without other numbers")
  return found.flatMap((last, n) => {
    const between = n ? beside[n]!.replace(weekday, "") : "", range = ofRange.test(between), first = range ? found[n - 1]! : last
    if (n && !range && (!ofList.test(between) || /\bbetween\b/i.test(line))) throw refuse("is not clear: join a range with “to”, or give each date a line")
    if (!exists(first) || !exists(last)) throw refuse("names a day that does not exist: correct it")
    const length = (+new Date(last) - +new Date(first)) / 86_400_000 + 1
    if (length < 1 || length > rangeMax) throw refuse("ends before it begins, or lasts more than a year: correct it")
    return Array.from({ length }, (_, n) => dayAfter(first, n))
  })
}

/** The dates of a text, in order and each once. Names beside them are left out. A line that is not clear is an error. */
export function readDates(text: string): string[] {
  if (text.includes("BEGIN:VCALENDAR")) throw new ApiError("invalid", "This is an .ics file: read it with belfry calendar create --name NAME --ics FILE.", "dates")
  return [...new Set(text.split("\n").map(line => line.trim()).filter(Boolean).flatMap(datesOfLine))].sort()
}

const inWords = new Intl.DateTimeFormat("en-GB", { weekday: "short", day: "numeric", month: "short", year: "numeric", timeZone: "UTC" })

/** "Fri 25 Dec 2026". A calendar's date has no time zone. */
export const dateWords = (date: string) => inWords.format(new Date(date)).replace(",", "")
