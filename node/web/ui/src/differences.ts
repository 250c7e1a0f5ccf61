// What differs between two states of a record, in words.
import { now } from "./live"
import { moment } from "./time"
import { visible } from "./visible"

type Values = Record<string, unknown>

/** What Belfry itself sets: it follows from other fields, or says who changed them. */
const derived = [
  "id", "created_date", "created_by", "modified_date", "modified_by", "revision", "seq", "version", "words", "next_run", "last_run", "anchor", "served_until", "decided_up_to",
  "matched", "created", "canceled", "failed", "open", "last_matched_date", "last_error", "last_error_date", "led_by",
  "held", "use", "paused", "paused_groups", "backfill", "note", "seam", "applied", "changed_by_hand",
  "status", "run", "started_date", "attempt", // of an item that starts in the commit of its change
]
const names: Record<string, string> = { cron_schedule: "schedule", run_date_time: "due", running_user: "runs as", on_executor_loss: "if its executor is lost", env: "variables", lock: "packages", when: "condition", concurrency: "runs at once", group_concurrency: "runs at once in a group" }
export const fieldName = (key: string) => names[key] ?? key.replaceAll("_", " ")

/** The fields that name other records. In data, an object with an id is no reference. */
const references = ["function", "automation", "running_user", "calendar", "rule", "hook", "limit", "sender", "functions", "triggers", "on_failure"]
const longest = 300 // characters of a value
const context = 40 // equal characters before and after what differs
const listedMax = 50 // dates, packages or files

const isObject = (value: unknown): value is Values => typeof value === "object" && value !== null && !Array.isArray(value) && !("rawJSON" in value)
export const isTime = (value: unknown): value is string => typeof value === "string" && /^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(value) && !isNaN(Date.parse(value))
const exactly = (value: unknown) => JSON.stringify(value) ?? "none"
const listed = (entries: string[]) => entries.slice(0, listedMax).join(", ") + (entries.length > listedMax ? ` and ${entries.length - listedMax} more` : "")

export function inWords(value: unknown): string {
  if (value === undefined || value === null || value === "") return "none"
  if (typeof value === "boolean") return value ? "yes" : "no"
  if (Array.isArray(value) && value.every(entry => typeof entry === "string")) return value.join(", ") || "none"
  return typeof value === "string" ? value : exactly(value)
}

const timeInWords = (value: unknown) => isTime(value) ? moment(value, now.peek()) : inWords(value)
const namesInWords = (value: unknown) => inWords([value ?? []].flat().map(entry => isObject(entry) ? entry.name ?? entry.id : entry))

/** Shortens two long strings to the part in which they differ. */
function excerpts(was: string, is: string): string[] {
  const shorter = Math.min(was.length, is.length)
  let head = 0, tail = 0
  while (head < shorter && was[head] === is[head]) head++
  while (tail < shorter - head && was.at(-1 - tail) === is.at(-1 - tail)) tail++

  const start = Math.max(0, head - context)
  return [was, is].map(text => {
    const end = Math.min(text.length - tail + context, start + longest)
    return (start ? "…" : "") + text.slice(start, end) + (end < text.length ? "…" : "")
  })
}

/** "name: old → new". If both values read the same in words, such as 5 and "5", it shows their JSON. */
function change(name: string, was: unknown, is: unknown, words = inWords): string {
  const show = words(was) === words(is) ? exactly : words
  return `${name}: ${excerpts(show(was), show(is)).map(text => visible(text.replaceAll("\n", "↵"))).join(" → ")}`
}

/** Each key whose values differ. */
function unequal(before: object, after: object): [key: string, was: unknown, is: unknown][] {
  const old = new Map(Object.entries(before)), next = new Map(Object.entries(after))
  const keys = [...new Set([...old.keys(), ...next.keys()])]
  return keys.filter(key => exactly(old.get(key)) !== exactly(next.get(key))).map(key => [key, old.get(key), next.get(key)])
}

/** Follows objects and lists down to the values that differ. */
function valueDifferences(name: string, was: unknown, is: unknown): string[] {
  if (isObject(was) && isObject(is)) return unequal(was, is).flatMap(([key, ...values]) => valueDifferences(`${name} ${key}`, ...values))
  if (Array.isArray(was) && Array.isArray(is) && was.length === is.length && was.some(isObject)) {
    return unequal(was, is).flatMap(([index, ...values]) => valueDifferences(`${name}[${index}]`, ...values))
  }
  return [change(name, was, is)]
}

/** The steps of an automation are compared by their names. */
function stepDifferences(before: Values[], after: Values[]): string[] {
  const among = (steps: Values[], step: Values) => steps.find(other => other.name === step.name)
  const order = (steps: Values[], others: Values[]) => steps.filter(step => among(others, step)).map(step => step.name).join(", ")
  return [
    ...before.filter(step => !among(after, step)).map(step => `step “${step.name}”: removed`),
    ...after.flatMap(step => among(before, step) ? differences(among(before, step)!, step, `step “${step.name}” `) : [`step “${step.name}”: added`]),
    ...order(before, after) === order(after, before) ? [] : [change("order of the steps", order(before, after), order(after, before))],
  ]
}

/** The packages of a lock, each as "requests 2.32.3". */
export const packagesIn = (lock = "") => [...lock.matchAll(/^(\w[^\s=]*) *==+ *([^\s;]+)/gm)].map(([, name, version]) => `${name} ${version}`)

/** Dates and packages are many, so only those that differ are named. */
function listDifferences(name: string, before: string[], after: string[]): string[] {
  const only = (entries: string[], others: string[], verb: string) => {
    const known = new Set(others), own = entries.filter(entry => !known.has(entry))
    return own.length ? [`${name} ${verb}: ${listed(own)}`] : []
  }
  return [...only(after, before, "added"), ...only(before, after, "removed")]
}

function taskDifferences({ hash: oldHash, types_hash: oldTypes, ...old }: Values, { hash, types_hash: types, ...next }: Values): string[] {
  const found = valueDifferences("task", { ...old, model_fields: "" }, { ...next, model_fields: "" }) // the hash of the types covers them
  if (oldTypes && types && oldTypes !== types && old.signature === next.signature) found.unshift("task: parameter types changed")
  if (oldHash !== hash) found.unshift(!oldHash ? "task: hash recorded" : !hash ? "task: hash removed" : "task: code changed")
  return found
}

/** Each field that differs, as "schedule: 0 12 * * 5 → 0 13 * * 5". */
export function differences(before: object, after: object, within = ""): string[] {
  const old = before as Values, next = after as Values
  return unequal(old, next).flatMap(([key, was, is]) => {
    if (!within && derived.includes(key)) return []
    if (!within && key === "code") return [`code: version ${old.version} → version ${next.version}`]
    if (!within && key === "task" && was && is) return taskDifferences(was as Values, is as Values)
    if (!within && key === "steps" && Array.isArray(was) && Array.isArray(is)) return stepDifferences(was, is)
    if (!within && key === "dates" && Array.isArray(was) && Array.isArray(is)) return listDifferences(key, was, is)
    if (!within && key === "lock") {
      const packages = listDifferences("packages", packagesIn(was as string), packagesIn(is as string))
      return packages.length ? packages : [change("packages", was, is)] // such as another hash
    }
    if (!within && key === "files") {
      const paths = Object.keys({ ...was as Values, ...is as Values }).filter(path => (was as Values)?.[path] !== (is as Values)?.[path])
      return paths.length ? ["files: " + listed(paths)] : [] // the order of keys may differ
    }
    const name = within + (within ? key : fieldName(key))
    if (references.includes(key)) return [change(name, was, is, namesInWords)]
    return isTime(was) || isTime(is) ? [change(name, was, is, timeInWords)] : valueDifferences(name, was, is)
  })
}
