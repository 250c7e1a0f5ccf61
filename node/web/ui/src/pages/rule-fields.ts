// From a rule to the fields of its form, and back.
import { ApiError, type Rule } from "../api"
import { readTarget } from "../fields"
import { alarmEnds, cancelsOf, canEndAlarm, fieldsFor, type Happening, happeningOf, listOf } from "../happenings"
import { readJSON } from "../json-text"
import { type Fields, json, readData } from "../parts"
import { readSubjects } from "../subjects"

/** Without a delay, "replace" drops messages only during a backlog. The user has to choose it then. */
export const needsAgain = (rule: { key?: string; after?: unknown; at_most_every?: unknown; signal?: string }) =>
  !!rule.key && !rule.signal && ![rule.after, rule.at_most_every].some(length => /[1-9]/.test(String(length ?? "")))

/** What the form shows of a rule. cancel_on is JSON if it says more than subjects. */
export function fieldsOfRule(rule: Rule): Fields {
  const { kind, name, condition } = happeningOf(rule), cancels = cancelsOf(rule)
  return {
    name: rule.name, description: rule.description, happens: kind, [kind === "completes" ? "completed" : "schedule"]: name,
    subject: kind === "message" ? listOf(rule.subject).join(", ") : "", when: condition, function: (rule.function ?? rule.automation)?.id ?? "", after: rule.after ?? "",
    cancel_on: cancels.some(entry => entry.when || entry.key || entry.holds) ? json(cancels) : cancels.flatMap(entry => entry.subject).join(", "),
    key: rule.key ?? "", again: rule.again === "replace" && !needsAgain(rule) ? "" : rule.again, at_most_every: rule.at_most_every ?? "", data: rule.data ? json(rule.data) : "",
    one_at_a_time: rule.one_at_a_time ? "yes" : "", action: rule.signal ? "signal" : "", signal: rule.signal ?? "",
  }
}

export function happeningIn(fields: Fields): Happening {
  const kind = fields.happens as Happening["kind"]
  return { kind, name: fields[kind === "completes" ? "completed" : "schedule"] ?? "", condition: fields.when?.trim() ?? "" }
}

function readCancels(text = ""): unknown[] {
  if (!/^\s*[[{]/.test(text)) return readSubjects(text, "cancel_on").map(subject => ({ subject }))
  return [readJSON(text, "cancel_on")].flat()
}

/** The alarm of a late schedule is an item, so that rule cannot signal. */
export const signalsIn = (fields: Fields) => fields.action === "signal" && fields.happens !== "late"

/** What the form says, as the API takes it. null gives a field its default. alarmKey is for a "late" without a key. */
export function readRule(fields: Fields, alarmKey: string) {
  const happening = happeningIn(fields), late = happening.kind === "late", key = fields.key || (late ? alarmKey : "")
  const common = {
    name: fields.name, description: fields.description, ...fieldsFor(happening, readSubjects(fields.subject ?? "", "subject")), key,
    data: fields.data!.trim() ? readData(fields.data!) : null, running_user: fields.running_user ? { id: fields.running_user } : null,
  }

  if (signalsIn(fields)) {
    if (!fields.signal?.trim()) throw new ApiError("invalid", "Name a signal, such as replied.", "signal")
    return { ...common, signal: fields.signal, after: null, cancel_on: [], again: "replace", at_most_every: null, one_at_a_time: false, start_within: null }
  }

  const after = fields.after!.trim()
  if (late && !after) throw new ApiError("invalid", "Say how long, such as 26h.", "after")
  if (!fields.function) throw new ApiError("invalid", "Choose what runs.", "function")
  return {
    ...common, after: after || null, ...readTarget(fields),
    cancel_on: [...readCancels(fields.cancel_on), ...canEndAlarm(happening.kind, key) ? [alarmEnds] : []],
    again: late ? "replace" : fields.again || null, at_most_every: !late && fields.at_most_every!.trim() || null,
    one_at_a_time: !!fields.one_at_a_time, start_within: fields.start_within!.trim() || null,
  }
}
