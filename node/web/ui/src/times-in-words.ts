// Reads what people write before they know cron: "every Friday at noon", "9am on weekdays", "every 15 minutes".
import { ApiError } from "./api"
import { type Choices, cronOfChoices, intervals } from "./choices"
import { between } from "./cron-fields"

type Days = Pick<Choices, "on" | "days">

const dayNames = ["sun", "mon", "tues?", "wed(nes)?", "thu(rs)?", "fri", "sat(ur)?"].map(name => new RegExp(`^${name}(day)?s?$`))
const ranges: [RegExp, number[]][] = [[/^(weekday|workday|working day)s?$/, between(1, 5)], [/^weekends?$/, [6, 0]]]
const ordinals = new Map<string, Choices["on"]>([
  ["first", "#1"], ["1st", "#1"], ["second", "#2"], ["2nd", "#2"], ["third", "#3"], ["3rd", "#3"], ["fourth", "#4"], ["4th", "#4"], ["last", "L"],
])

const dayOf = (word: string) => dayNames.findIndex(name => name.test(word))

/** Reads "monday", "weekends" or "friday to monday". Other words give -1. */
function rangeOf(words: string): number[] {
  const named = ranges.find(([name]) => name.test(words))
  if (named) return named[1]

  const [from = -1, to = from, ...others] = words.split(/ ?[-–] ?| to | through /).map(dayOf)
  if (from < 0 || to < 0 || others.length) return [-1]
  return between(from, to < from ? to + 7 : to).map(day => day % 7)
}

/** Reads "15th", "last day" or "first monday". */
function daysOfMonth(words: string): Days | undefined {
  const [ordinal = "", day = "day", ...others] = words.split(" ")
  if (others.length) return undefined

  const on = ordinals.get(ordinal)
  if (day !== "day") return on && dayOf(day) >= 0 ? { on, days: [String(dayOf(day))] } : undefined

  const date = on ? on.replace("#", "") : /^([1-9]|[12]\d|3[01])(st|nd|rd|th)$/.exec(ordinal)?.[1]
  return date ? { on: "dates", days: [date] } : undefined
}

function daysOf(words: string): Days | undefined {
  const text = words.replace(/^(on )?(every |each |the )?/, "")
  if (["", "day", "daily"].includes(text)) return { on: "every day", days: [] }

  const inMonth = /^(.+) of (the|every|each) month$/.exec(text)?.[1]
  if (inMonth) return daysOfMonth(inMonth)

  const days = text.split(/,? and | ?[,&] ?/).flatMap(rangeOf)
  return days.includes(-1) ? undefined : { on: "weekdays", days: days.map(String) }
}

/** A number alone is a time only after "at". */
const timeOfDay = /(?:^| )(?:at |(?=noon|midnight|\d+(?:[:.]| ?[ap]m)))(?:(noon|midnight)|(\d{1,2})(?:[:.]([0-5]\d))?(?: ?([ap])m)?)(?= |$)/

function atTime(text: string): Choices | undefined {
  const [time, named, digits, minutes = "0", half] = timeOfDay.exec(text) ?? []
  if (!time) return undefined

  const written = named === "noon" ? 12 : Number(digits ?? 0)
  if (written > (half ? 12 : 23)) return undefined

  const hour = half ? written % 12 + (half === "p" ? 12 : 0) : written
  const days = daysOf(text.replace(time, "").trim())
  return days && { ...days, every: 0, minute: Number(minutes), hours: [hour] }
}

function atInterval(text: string): Choices | undefined {
  const [, count = "1", unit, rest = ""] = /^every (?:(\d+) )?(minute|hour)s?(?: (.+))?$/.exec(text.replace(/^hourly/, "every hour")) ?? []
  const every = Number(count) * (unit === "hour" ? 60 : 1)

  const days = unit && intervals.includes(every) ? daysOf(rest) : undefined
  return days && { ...days, every, minute: 0, hours: between(0, 23, Math.max(1, every / 60)) }
}

/** The cron expression that words stand for. Any other text stays as it is. */
export function cronOf(typed: string): string {
  const text = typed.trim().toLowerCase().replace(/\s+/g, " ")
  const choices = atInterval(text) ?? atTime(text)

  return choices ? cronOfChoices(choices) : typed
}

/** The error for words that cronOf has left alone. The node would count them as the fields of an expression. */
export function errorOfWords(cron: string): ApiError | undefined {
  const text = cron.trim(), firstFields = text.split(/\s+/, 2).join(" ") // in an expression, these have no names
  if (/^@|[*=(]/.test(text) || !/[a-z]{2}|:/i.test(firstFields)) return undefined

  const [, count, unit] = /^(?:every\s+)?([1-9]\d*)\s*(s(?:ec(?:ond)?s?)?|m(?:in(?:ute)?s?)?|h(?:ours?)?|d(?:ays?)?)$/.exec(text.toLowerCase()) ?? []
  const advice = unit ? `for this interval, write “@every ${count}${unit[0]}”` : "name days and a time, as in “every Friday at noon”, or use the choices"

  return new ApiError("invalid", `Belfry cannot read “${text}”: ${advice}.`, "cron_schedule")
}
