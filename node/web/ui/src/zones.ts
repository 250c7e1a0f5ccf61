// Time zones by the names of the zone database, such as Europe/Berlin.
import { signal } from "@preact/signals"

/** Names that browsers still use, although the cities are written otherwise now. */
const renamed: Record<string, string> = {
  "Africa/Asmera": "Africa/Asmara", "America/Buenos_Aires": "America/Argentina/Buenos_Aires", "America/Catamarca": "America/Argentina/Catamarca",
  "America/Coral_Harbour": "America/Atikokan", "America/Cordoba": "America/Argentina/Cordoba", "America/Godthab": "America/Nuuk",
  "America/Indianapolis": "America/Indiana/Indianapolis", "America/Jujuy": "America/Argentina/Jujuy", "America/Louisville": "America/Kentucky/Louisville",
  "America/Mendoza": "America/Argentina/Mendoza", "Asia/Calcutta": "Asia/Kolkata", "Asia/Katmandu": "Asia/Kathmandu", "Asia/Rangoon": "Asia/Yangon",
  "Asia/Saigon": "Asia/Ho_Chi_Minh", "Atlantic/Faeroe": "Atlantic/Faroe", "Europe/Kiev": "Europe/Kyiv", "Pacific/Enderbury": "Pacific/Kanton",
  "Pacific/Ponape": "Pacific/Pohnpei", "Pacific/Truk": "Pacific/Chuuk", "Etc/UTC": "UTC", "Etc/GMT": "UTC",
}
const today = (name: string) => renamed[name] ?? name

/** The browser's zone. Times are shown and typed in shownZone(). */
export const zone = today(Intl.DateTimeFormat().resolvedOptions().timeZone)

const utcKey = "times in UTC"

/** The user's choice. Other tabs follow when they are reloaded, since a time that is typed there must keep its meaning. */
export const showsUTC = signal(localStorage.getItem(utcKey) === "true")

export function toggleUTC(): void {
  showsUTC.value = !showsUTC.value
  localStorage.setItem(utcKey, String(showsUTC.value))
}

/** The zone in which times are shown and typed: UTC if the user has chosen that. Components that call it follow the choice. */
export const shownZone = (otherwise = zone) => showsUTC.value ? "UTC" : otherwise

/** All zones, sorted. */
export const zones = () => Intl.supportedValuesOf("timeZone").map(today).sort()

/** "Buenos Aires" of America/Argentina/Buenos_Aires. */
export const cityOf = (name: string) => name.startsWith("Etc/") ? name : name.split("/").pop()!.replaceAll("_", " ")

/** A zone that somebody wrote, as the list of all zones has it; undefined if that has none. */
export function zoneNamed(text: string): string | undefined {
  try {
    const name = today(new Intl.DateTimeFormat("en", { timeZone: text }).resolvedOptions().timeZone)
    return name === "UTC" || text.includes("/") && zones().includes(name) ? name : undefined // EST is no zone of people
  } catch {
    return undefined
  }
}

const formats = new Map<string, Intl.DateTimeFormat>()

/** What the clocks of a zone show, as "2026-12-18T09:00:00". */
export function clockIn(name: string, at: number): string {
  let format = formats.get(name)
  if (!format) {
    const two = "2-digit"
    format = new Intl.DateTimeFormat("en", { timeZone: name, hourCycle: "h23", year: "numeric", month: two, day: two, hour: two, minute: two, second: two })
    formats.set(name, format)
  }
  const part = Object.fromEntries(format.formatToParts(at).map(({ type, value }) => [type, value]))
  const year = part.year!.padStart(4, "0") // a date field has the year 2 while a user types 2027
  return `${year}-${part.month}-${part.day}T${part.hour}:${part.minute}:${part.second}`
}

/** How far the clocks of a zone are ahead of UTC, in ms. */
export const aheadOfUTC = (name: string, at: number) => +new Date(clockIn(name, at) + "Z") - Math.floor(at / 1000) * 1000

const day = 86_400_000, hour = 3_600_000

/** When the clocks of two zones begin to differ by another time than at a moment, if that is within a year. */
export function changeBetween(one: string, other: string, from: number): number | undefined {
  const apart = (at: number) => aheadOfUTC(one, at) - aheadOfUTC(other, at), first = apart(from)
  for (let at = Math.floor(from / hour) * hour; at < from + 366 * day; at += day) {
    if (apart(at + day) === first) continue
    while (apart(at) === first) at += hour / 4 // all clocks change at a full quarter of an hour
    return at
  }
  return undefined
}

/**
 * When the clocks of a zone show a time, as the server reads it. A time that comes twice is the first one. One that clocks
 * skip is the moment at which they do.
 */
export function whenIn(name: string, clock: string): Date {
  const utc = +new Date(clock + "Z")
  const moments = [utc - aheadOfUTC(name, utc - day), utc - aheadOfUTC(name, utc + day)] as const
  const found = moments.find(at => at + aheadOfUTC(name, at) === utc)
  if (found !== undefined) return new Date(found)
  const quarter = hour / 4
  let skipped = Math.ceil(moments[1] / quarter) * quarter // moments[1] is before the change, moments[0] after it
  while (skipped + aheadOfUTC(name, skipped) < utc) skipped += quarter
  return new Date(skipped)
}
