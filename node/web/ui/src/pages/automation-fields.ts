// From the steps of an automation to the fields of its form, and back.
import { ApiError, Question } from "../api"
import { readRetry, readTarget } from "../fields"
import { readMembers } from "../json-text"
import { type Fields, json, readData, tryRead, visible } from "../parts"
import type { Parameter, Step } from "../records"
import { always, branchOf, ignoresAnswer, isEnclosable, joinCondition, lastQuestion, type Link, splitCondition } from "./automation-branches"

/** What a step does. The waits are named as the fields of its wait. */
export const doings = { run: "Run a function", for: "Wait for some time", until: "Wait until a time", signal: "Wait for a signal" }

/** A step in the form. */
export interface StepDraft {
  /** It stays the same when the step moves. */
  id: number
  /** What was typed, also for what the step no longer does. It has no branch while the step follows the default. */
  fields: Fields
  /** The id of the last question before the step when the user chose its branch. */
  chosenAfter?: number
  /** The step as it is stored, for what the form does not show. */
  stored?: Step
}

export const newStep = (id: number, does = "run"): StepDraft => ({ id, fields: { does } })

/** The name of a step's field in the form. */
export const nameIn = (step: StepDraft, field: string) => `step-${step.id}-${field}`

const isExpression = (text: string) => text.includes("{{")

/** The entries of a list with commas. An expression may contain commas, too. */
export const entriesOf = (text = "") => text.match(/(?:\{\{.*?\}\}|[^,])+/gs)?.map(entry => entry.trim()).filter(Boolean) ?? []

function approverFields(by: string[] = []) {
  return { by: by.filter(id => !isExpression(id)).join(", "), by_expression: by.filter(isExpression).join(", ") }
}

export function linkOf(step: StepDraft): Link {
  const { name = "", by, by_expression: expressions, branch, when = "" } = step.fields
  return { id: step.id, name, signals: signalsOf(step), hasApprovers: !!(by || expressions), branch, when: when.trim() }
}

/** A stored step without a branch stays so after its stored questions. It follows a question that somebody puts before it. */
export function draftsOfSteps(stored: Step[]): StepDraft[] {
  const drafts = stored.map(draftOfStep)
  for (const [n, { fields }] of drafts.entries()) {
    const before = drafts.slice(0, n).map(linkOf)
    const { branch, when } = splitCondition(fields.when!, before)

    fields.when = when
    if (branch !== always || lastQuestion(before)) fields.branch = branch.key
  }
  return drafts
}

/** Asks before a step is saved that also runs after a refusal, unless the user has just chosen that. */
export function checkAnswersCount(steps: StepDraft[]): void {
  const links = steps.map(linkOf)
  const doubtful = steps.filter((step, n) => step.chosenAfter !== lastQuestion(links.slice(0, n))?.id && ignoresAnswer(links[n]!, links.slice(0, n)))
  if (!doubtful.length) return

  const names = doubtful.map(step => `“${step.fields.name}”`).join(", "), verb = doubtful.length > 1 ? "run" : "runs"
  throw new Question(`${names} ${verb} after any answer, also after a refusal. Choose an answer under “Run this step”, or save anyway.`, "Save anyway", nameIn(doubtful[0]!, "branch"))
}

function draftOfStep(stored: Step, id: number): StepDraft {
  const { wait, retry, data } = stored
  const fields = {
    name: stored.name, does: !wait ? "run" : wait.signal ? "signal" : wait.until ? "until" : "for", function: (stored.function ?? stored.automation)?.id,
    data: Object.keys(data ?? {}).length ? json(data) : "", each: stored.each, when: stored.when, timeout: stored.timeout, continue_on_error: stored.continue_on_error && "on",
    retry: retry?.max_attempts, backoff: retry?.backoff, multiplier: retry?.multiplier, max_backoff: retry?.max_backoff,
    for: wait?.for ?? wait?.for_expression, until: wait?.until, signal: wait?.signal?.join(", "), patience: wait?.timeout, ...approverFields(wait?.by),
  }
  return { id, stored, fields: Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, String(value || "")])) }
}

/** Undefined unless the step waits for a signal. */
export function signalsOf({ fields, stored }: StepDraft): string[] | undefined {
  if (fields.does !== "signal") return undefined

  const text = fields.signal?.trim() ?? ""
  return text === stored?.wait?.signal?.join(", ") ? stored.wait.signal : text.split(",").map(name => name.trim()).filter(Boolean) // a stored name may have a comma
}

/** The fields that each kind of step folds besides its condition, with the words that precede their values. */
const optionalFields: Record<string, Fields> = {
  run: { each: "for each of", retry: "maximum attempts", timeout: "timeout", backoff: "first retry delay", multiplier: "backoff multiplier", max_backoff: "longest retry delay" },
  signal: { by_expression: "answered by" },
}

/** The names of the fields that the form folds. */
export const foldedNames = (step: StepDraft) => ["data", "when", ...Object.keys(optionalFields[step.fields.does!] ?? {})].map(name => nameIn(step, name))

/** What is set in the folded fields. */
export function foldedWords({ fields }: StepDraft, parameters?: Parameter[]): string {
  const leads = { when: "only if", ...optionalFields[fields.does!] }
  const settings = Object.entries(leads).filter(([name]) => fields[name]?.trim()).map(([name, lead]) => `${lead} ${fields[name]}`)

  const data = fields.does === "run" && dataWords(fields.data ?? "", parameters)
  return [data, ...settings, fields.continue_on_error && "continues if it fails"].filter(Boolean).join("; ")
}

/**
 * Whether an error belongs to the required parameters of a step. The node refuses an expression without naming its key,
 * so the error stays in the fold if a folded key has an expression too.
 */
export function isOfRequiredData(error: ApiError | undefined, step: StepDraft, parameters: Parameter[] = []): boolean {
  if (error?.field !== nameIn(step, "data")) return false

  const members = tryRead(readMembers, step.fields.data ?? "") ?? []
  const suspects = [...members].filter(([, value]) => value.includes("{{")).map(([key]) => key)

  return suspects.length > 0 && suspects.every(key => isRequired(key, parameters))
}

const isRequired = (key: string, parameters: Parameter[]) => parameters.some(({ name, required }) => required && name === key)

const keysMax = 5 // that the summary of a fold names

function dataWords(text: string, parameters: Parameter[] = []): string {
  const members = tryRead(readMembers, text)
  if (!members) return "invalid data"

  const keys = [...members.keys()].filter(key => !isRequired(key, parameters))
  if (!keys.length) return ""

  return `data: ${keys.slice(0, keysMax).map(visible).join(", ")}${keys.length > keysMax ? ", …" : ""}`
}

function readApprovers(step: StepDraft): string[] | undefined {
  const { by = "", by_expression: expressions = "" } = step.fields
  const stored = approverFields(step.stored?.wait?.by)
  if (by === stored.by && expressions === stored.by_expression) return step.stored?.wait?.by

  const plain = entriesOf(expressions).find(entry => !isExpression(entry))
  if (plain) throw new ApiError("invalid", `“${plain}” is not an expression: choose that user under “Who may answer”.`, nameIn(step, "by_expression"))

  const all = [...entriesOf(by), ...entriesOf(expressions)]
  return all.length ? all : undefined
}

function readWait(step: StepDraft): object {
  const { fields, stored } = step, does = fields.does!, text = fields[does]?.trim()
  if (!text) throw new ApiError("invalid", does === "signal" ? "Name a signal, such as replied." : does === "for" ? "Say how long, such as 3d." : "Say until when.", nameIn(step, does))
  const wait = { ...stored?.wait, for: undefined, for_expression: undefined, until: undefined, signal: undefined, timeout: undefined, by: undefined }
  if (does !== "signal") return { ...wait, [does]: text }
  return { ...wait, signal: signalsOf(step), by: readApprovers(step), timeout: fields.patience?.trim() || undefined }
}

function readCondition(step: StepDraft, before: StepDraft[]): string {
  const link = linkOf(step), branch = branchOf(link, before.map(linkOf))
  if (!branch) throw new ApiError("invalid", "Choose after which answer this step runs.", nameIn(step, "branch"))
  if (branch !== always && !isEnclosable(link.when)) throw new ApiError("invalid", "A “)” has no “(” before it: add that one.", nameIn(step, "when"))

  return joinCondition(branch, link.when)
}

/** A step as the API takes it. JSON leaves out what is undefined. */
export function readStep(step: StepDraft, before: StepDraft[]): object {
  const { fields } = step, text = (name: string) => fields[name]?.trim() || undefined
  const common = {
    ...step.stored, function: undefined, automation: undefined, data: undefined, each: undefined, retry: undefined, timeout: undefined, wait: undefined,
    name: fields.name ?? "", when: readCondition(step, before) || undefined, continue_on_error: !!fields.continue_on_error,
  }
  if (fields.does !== "run") return { ...common, wait: readWait(step) }
  const wrong = ["retry", "multiplier"].find(name => !Number.isFinite(Number(fields[name] ?? "")))
  if (wrong) throw new ApiError("invalid", "Write a number, such as 3.", nameIn(step, wrong))
  return {
    ...common, ...(fields.function && readTarget(fields)), data: readData(fields.data ?? "", nameIn(step, "data")),
    each: text("each"), retry: readRetry(fields) ?? undefined, timeout: text("timeout"),
  }
}

/** The fields of the form by those of the API, where they differ. */
const formFields: Record<string, string> = {
  automation: "function", "wait.timeout": "patience", "wait.by": "by_expression", "retry.backoff": "backoff", "retry.multiplier": "multiplier", "retry.max_backoff": "max_backoff",
}

/** Moves an error of the API, such as one of steps.2.wait.for, to the field of its step. */
export function atStep(error: ApiError, steps: StepDraft[]): ApiError {
  const [list, place, field = "", within] = error.field.split(/[.[\]]+/), step = list === "steps" ? steps[Number(place)] : undefined
  if (!step) return error

  const unread = field === "when" && /no step reads the answer.* would do the same/.exec(error.message)?.[0]
  if (unread) return new ApiError(error.code, `${unread}: choose an answer under “Run this step”`, nameIn(step, "branch"))

  const does = step.fields.does!, shown = does === "run" ? ["function", "data", "each", "retry", "timeout", "when"] : ["when"]
  const name = formFields[`${field}.${within}`] ?? formFields[field] ?? (field === "wait" ? does : shown.includes(field) ? field : "name")
  return new ApiError(error.code, error.message, nameIn(step, name))
}
