// The fields of a cron expression, as numbers.

export const macros: Record<string, string> = {
  "@yearly": "0 0 1 1 *", "@annually": "0 0 1 1 *", "@monthly": "0 0 1 * *", "@weekly": "0 0 * * 0", "@daily": "0 0 * * *", "@midnight": "0 0 * * *", "@hourly": "0 * * * *",
}
export const weekdays = ["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"]
export const months = ["JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC"]

/** The fields of an expression, or of the one that a macro stands for. */
export const fieldsOf = (cron: string) => (macros[cron.trim().toLowerCase()] ?? cron).trim().split(/\s+/)

export const sorted = (numbers: number[]) => [...new Set(numbers)].sort((a, b) => a - b)

/** The numbers from one to another, some steps apart. */
export const between = (from: number, to: number, step = 1) => Array.from({ length: Math.max(0, Math.floor((to - from) / step) + 1) }, (_, n) => from + n * step)

/** What a field allows; undefined if that depends on the month, such as L or FRI#2, or is wrong. */
export function numbersOf(text: string, low: number, high: number, names: string[] = []): number[] | undefined {
  const numberOf = (word: string) => names.includes(word.toUpperCase()) ? low + names.indexOf(word.toUpperCase()) : /^\d+$/.test(word) ? Number(word) : NaN
  const most = names === weekdays ? 7 : high // 7 is Sunday, as 0 is
  const numbers = text.split(",").flatMap(item => {
    const [range = "", steps] = item.split("/"), step = Number(steps ?? 1)
    const [from = NaN, to = steps ? high : from] = range === "*" ? [low, high] : range.split("-").map(numberOf)
    return from >= low && to >= from && to <= most && step >= 1 ? between(from, to, step) : [NaN]
  })
  return numbers.some(Number.isNaN) ? undefined : sorted(numbers)
}

const dayNames = ["sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"]

/** Whether an expression runs on the weekday with this name, such as "monday" or "mondays", in any week. */
export function runsOn(cron: string, name: string): boolean {
  const day = dayNames.indexOf(name.replace(/s$/, ""))
  const [date, , weekday = ""] = fieldsOf(cron).slice(-3)
  return day >= 0 && (date === "*" || weekday !== "*") && !!numbersOf(weekday.replace("+", ""), 0, 6, weekdays)?.some(n => n % 7 === day)
}

/** "1-5,7" */
export function listOf(numbers: number[]): string {
  const runs: [number, number][] = []
  for (const n of sorted(numbers)) {
    const last = runs.at(-1)
    if (last && last[1] === n - 1) last[1] = n
    else runs.push([n, n])
  }
  return runs.map(([from, to]) => from === to ? from : to === from + 1 ? `${from},${to}` : `${from}-${to}`).join(",")
}
