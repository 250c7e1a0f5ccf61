// What a rule waits for, as people choose it, and the subject and the condition that say the same.
import type { Rule } from "./api"

/** The choices. "message" can say everything: it is the subject and the condition as they are. */
export const happenings = {
  message: "a message comes", fails: "a schedule fails", anyFails: "a schedule, an item or a direct run fails",
  skipped: "a schedule is skipped", completes: "a function completes", late: "a schedule has not succeeded for some time",
}

export interface Happening {
  kind: keyof typeof happenings
  /** The name of the schedule or the function; "" for any. */
  name: string
  /** What else must be true. */
  condition: string
}

const subjects: Record<Exclude<Happening["kind"], "message">, string[]> = {
  fails: ["belfry.feed.run.*.failed"],
  anyFails: ["belfry.feed.*.*.failed"],
  skipped: ["belfry.feed.trigger.*.skipped"],
  completes: ["belfry.feed.*.*.completed"],
  late: ["belfry.feed.trigger.*.created", "belfry.feed.run.*.completed"],
}

export const listOf = (subject: string | string[]) => [subject].flat()

/** Leaves out the runs that a step has called, since their caller may handle the error. */
const uncalled = "event.called_by == nil"

/** The part of a condition that selects by name, or all. Expressions read a text in double quotes as JSON does. */
function selects(kind: Happening["kind"], name: string): string {
  if (kind === "message") return ""
  if (kind === "anyFails") return uncalled
  if (name) return `event.${kind === "completes" ? "function" : "trigger"}.name == ${JSON.stringify(name)}`
  return kind === "fails" || kind === "late" ? "event.source.kind == 'trigger'" : ""
}

/** The fields of a rule for a choice. typed are the subjects of a message. */
export function fieldsFor({ kind, name, condition }: Happening, typed: string[]): { subject: string[]; when: string } {
  const first = selects(kind, name)
  return { subject: kind === "message" ? typed : subjects[kind], when: first && condition ? `${first} and (${condition})` : first || condition }
}

const texts = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`/g
const selection = /^(event\.source\.kind|event\.\w+\.name) == ('[^'\\]*'|"(?:[^"\\\p{Cc}]|\\["\\bfnrt]|\\u[\da-fA-F]{4})*")(?: and \((.+)\))?$/su

/** Whether each parenthesis closes one that has opened. That is false for the inside of "(a) or (b)". */
function balanced(condition: string): boolean {
  let depth = 0
  return [...condition.replace(texts, "")].every(c => (depth += c === "(" ? 1 : c === ")" ? -1 : 0) >= 0)
}

/** The choice that a rule stands for. */
export function happeningOf(rule: Pick<Rule, "subject" | "when" | "key" | "after" | "again" | "at_most_every">): Happening {
  const when = rule.when ?? "", asItIs: Happening = { kind: "message", name: "", condition: when }
  const kind = (Object.keys(subjects) as (keyof typeof subjects)[]).find(kind => String(subjects[kind]) === String(rule.subject))
  if (!kind || kind === "late" && !(rule.key && rule.after && rule.again === "replace" && !rule.at_most_every)) return asItIs
  if (kind === "anyFails") {
    const choice = { kind, name: "", condition: when.slice(`${uncalled} and (`.length, -1) }
    return balanced(choice.condition) && fieldsFor(choice, []).when === when ? choice : asItIs
  }

  const [, field, quoted = "''", condition = ""] = selection.exec(when) ?? []
  const text = quoted.startsWith("'") ? quoted.slice(1, -1) : JSON.parse(quoted) as string
  if (field && balanced(condition)) {
    if (text && selects(kind, text).startsWith(field + " ")) return { kind, name: text, condition }
    if (selects(kind, "") === `${field} == '${text}'`) return { kind, name: "", condition }
  }
  return selects(kind, "") ? asItIs : { ...asItIs, kind }
}

const perSchedule = "{{ event.trigger.id }}"

/** A key for the alarms of "late": one for each schedule. No other rule has it, or each would replace the other's alarms. */
export const newAlarmKey = () => `late-${Math.random().toString(36).slice(2, 8)}/${perSchedule}`

/** The entry of cancel_on that ends the alarm of a deleted schedule. It needs a key for each schedule. */
export const alarmEnds = { subject: "belfry.feed.trigger.*.deleted" }
export const canEndAlarm = (kind: Happening["kind"], key = "") => kind === "late" && key.includes(perSchedule)

/** The entries of cancel_on, without the one that belongs to the choice. */
export function cancelsOf(rule: Rule): Rule["cancel_on"] {
  const implied = canEndAlarm(happeningOf(rule).kind, rule.key)
  return rule.cancel_on.filter(entry => !implied || JSON.stringify(entry) !== JSON.stringify(alarmEnds))
}

/** A message that a choice matches, to try a rule before anything has happened. */
export function exampleOf({ kind, name }: Happening, typed: string[]): { subject: string; event: object } {
  const subject = ((kind === "message" ? typed : subjects[kind]).at(-1) ?? "").replace("feed.*", "feed.run").replace(/[*>]/g, "example")
  if (kind === "message") return { subject, event: { id: 42 } }
  if (kind === "completes") return { subject, event: { function: { name: name || "example" }, result: {} } }
  return { subject, event: { name: name || "example", called_by: null, source: { kind: "trigger" }, trigger: { id: "sts_example", name: name || "example" } } }
}
