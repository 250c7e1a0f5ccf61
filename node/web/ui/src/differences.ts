// What differs between two states of a record, in words.
import { now } from "./live"
import { moment } from "./time"

type Values = Record<string, unknown>

/** What Belfry itself sets: it follows from other fields, or says who changed them. */
const derived = [
  "id", "created_date", "created_by", "modified_date", "modified_by", "revision", "seq", "version", "words", "next_run", "last_run", "anchor", "decided_up_to",
  "matched", "created", "canceled", "failed", "open", "last_matched_date", "last_error", "last_error_date", "led_by",
  "held", "use", "paused", "paused_groups", "backfill", "note", "applied", "changed_by_hand",
]
const names: Record<string, string> = { cron_schedule: "schedule", run_date_time: "due", running_user: "runs as", on_executor_loss: "if its executor is lost", env: "variables", lock: "packages", when: "condition", concurrency: "runs at once", group_concurrency: "runs at once in a group" }
export const fieldName = (key: string) => names[key] ?? key.replaceAll("_", " ")
const longest = 80 // characters of a value

const isObject = (value: unknown): value is Values => typeof value === "object" && value !== null && !Array.isArray(value) && !("rawJSON" in value)
const isTime = (text: string) => /^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(text)

function inWords(value: unknown): string {
  if (value === undefined || value === null || value === "") return "none"
  if (typeof value === "boolean") return value ? "yes" : "no"
  if (isObject(value) && value.id) return String(value.name ?? value.id)
  const text = Array.isArray(value) && value.every(entry => typeof entry === "string" || entry?.id) ? value.map(inWords).join(", ") || "none"
    : typeof value === "string" ? (isTime(value) ? moment(value, now.peek()) : value) : JSON.stringify(value)
  return text.length > longest ? text.slice(0, longest) + "…" : text
}

/** The steps of an automation are compared by their names. */
function stepDifferences(before: Values[], after: Values[]): string[] {
  const among = (steps: Values[], step: Values) => steps.find(other => other.name === step.name)
  const order = (steps: Values[], others: Values[]) => steps.filter(step => among(others, step)).map(step => step.name).join(", ")
  return [
    ...before.filter(step => !among(after, step)).map(step => `step “${step.name}”: removed`),
    ...after.flatMap(step => among(before, step) ? differences(among(before, step)!, step, `step “${step.name}” `) : [`step “${step.name}”: added`]),
    ...order(before, after) === order(after, before) ? [] : [`order of the steps: ${inWords(order(before, after))} → ${inWords(order(after, before))}`],
  ]
}

/** The packages of a lock, each as "requests 2.32.3". */
export const packagesIn = (lock = "") => [...lock.matchAll(/^(\w[^\s=]*) *==+ *([^\s;]+)/gm)].map(([, name, version]) => `${name} ${version}`)

/** Dates and packages are many, so only those that differ are named. */
function listDifferences(name: string, before: string[], after: string[]): string[] {
  const only = (entries: string[], others: string[], verb: string) => {
    const known = new Set(others), own = entries.filter(entry => !known.has(entry))
    return own.length ? [`${name} ${verb}: ${inWords(own)}`] : []
  }
  return [...only(after, before, "added"), ...only(before, after, "removed")]
}

/** Each field that differs, as "schedule: 0 12 * * 5 → 0 13 * * 5". */
export function differences(before: object, after: object, within = ""): string[] {
  const old = before as Values, next = after as Values
  return [...new Set([...Object.keys(old), ...Object.keys(next)])].flatMap(key => {
    const was = old[key], is = next[key]
    if (!within && derived.includes(key) || JSON.stringify(was) === JSON.stringify(is)) return []
    if (!within && key === "code") return [`code: version ${old.version} → version ${next.version}`]
    if (!within && key === "steps" && Array.isArray(was) && Array.isArray(is)) return stepDifferences(was, is)
    if (!within && key === "dates" && Array.isArray(was) && Array.isArray(is)) return listDifferences(key, was, is)
    if (!within && key === "lock") return listDifferences("packages", packagesIn(was as string), packagesIn(is as string))
    if (!within && key === "files") {
      const paths = Object.keys({ ...was as Values, ...is as Values }).filter(path => (was as Values)?.[path] !== (is as Values)?.[path])
      return paths.length ? ["files: " + inWords(paths)] : [] // the order of keys may differ
    }
    const name = within + (within ? key : fieldName(key))
    if (isObject(was) && isObject(is) && !was.id && !is.id) return differences(was, is, name + " ")
    return [`${name}: ${inWords(was)} → ${inWords(is)}`]
  })
}
