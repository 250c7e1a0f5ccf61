// The branches by which a step follows the outcome of an earlier wait for a signal. The API has one condition for a step.
// The form shows its two parts: the branch, which is chosen from a list, and the step's own condition, which is typed.
import { no, yes } from "./answers"

/** What the branches depend on in a step. */
export interface Link {
  id: number
  name: string
  /** Undefined unless the step waits for a signal. */
  signals?: string[]
  hasApprovers: boolean
  /** The key of its branch. Undefined while it follows the default. */
  branch?: string
  /** Its own condition. */
  when: string
}

export interface Branch {
  /** It stays the same when the wait is renamed. */
  key: string
  /** The id of the wait. */
  wait?: number
  condition: string
  words: string
  isDefault?: boolean
}

export const always: Branch = { key: "always", condition: "", words: "always" }

const quote = (text: string) => `'${text.replace(/['\\]/g, "\\$&")}'`
const variableOf = (name: string) => /^[a-z_]\w*$/i.test(name) ? "steps." + name : `steps[${quote(name)}]`

/** The last wait that has approvers or several answers. */
export const lastQuestion = (before: Link[]) => before.findLast(({ signals = [], hasApprovers }) => signals.length > (hasApprovers ? 0 : 1))

/** What follows each mention of a step in a condition. */
function readings(condition: string, { name }: Link): string[] {
  const spellings = ["steps." + name, `steps[${quote(name)}]`, `steps[${JSON.stringify(name)}]`]
  return spellings.flatMap(variable => condition.split(variable).slice(1)).filter(rest => !/^\w/.test(rest))
}

/** Whether a condition reads how a wait has ended. The data of its signal does not tell that. */
const readsOutcome = (condition: string, wait: Link) => !!wait.signals && readings(condition, wait).some(rest => !/^\.result\??\.data/.test(rest))

/** own is the branch of the wait itself. */
function branchesOfWait(wait: Link, before: Link[], own = always): Branch[] {
  const { id, signals = [], when } = wait
  const variable = variableOf(wait.name), title = wait.name ? `“${wait.name}”` : `step ${before.length + 1}`
  const branch = (outcome: string, condition: string, words: string): Branch => ({ key: `${id} ${outcome}`, wait: id, condition, words: `if ${title} ${words}` })
  const got = (signal: string) => `${variable}.result == ${quote(signal)}`

  const consents = signals.filter(signal => yes.test(signal))
  const hasDefault = consents.length === 1 && !when && (own === always || !!own.isDefault)
  const answers = signals.map(signal => ({ ...branch("got " + signal, got(signal), `got the signal “${signal}”`), isDefault: hasDefault && signal === consents[0] }))

  // A wait is also skipped after an earlier refusal, which must not count as "not asked".
  const notAsked = `${variable}.status == 'Skipped'${own.condition && " and " + own.condition}`
  const isOptional = when && !before.some(other => readsOutcome(when, other))
  const unasked = isOptional ? signals.filter(signal => !no.test(signal)) : []

  return [
    ...answers,
    ...unasked.map(signal => branch("unasked or " + signal, `(${got(signal)} or ${notAsked})`, `got “${signal}”, or was not asked`)),
    ...signals.length > 1 ? [branch("any", `${variable}.result != nil`, "got any answer")] : [],
    branch("timeout", variable + ".timed_out", "timed out"),
  ]
}

export function branchesAfter(before: Link[]): Branch[] {
  const branches = [always]
  for (const [n, step] of before.entries()) {
    const earlier = before.slice(0, n)
    if (step.signals) branches.push(...branchesOfWait(step, earlier, branchOf(step, earlier, branches)))
  }
  return branches
}

/**
 * The branch of a step. By default, the last question before it must have got consent.
 * Undefined if the user must choose: the chosen branch is gone, or a default would be a guess.
 */
export function branchOf(step: Link, before: Link[], branches = branchesAfter(before)): Branch | undefined {
  if (step.branch) return branches.find(({ key }) => key === step.branch)

  const question = lastQuestion(before)
  if (!question) return always

  return readsOutcome(step.when, question) ? undefined : branches.find(({ wait, isDefault }) => isDefault && wait === question.id)
}

/** Whether a step runs after each answer to the last question before it. */
export function ignoresAnswer(step: Link, before: Link[]): boolean {
  const question = lastQuestion(before), branch = branchOf(step, before)
  if (!question || !branch) return false

  const at = before.indexOf(question), ofQuestion = branchOf(question, before.slice(0, at))
  const isAlternative = branch !== always && branch.wait === ofQuestion?.wait && branch.key !== ofQuestion?.key

  const followsAnswer = (other: Link, n: number) => other.id === branch.wait || readsOutcome(step.when, other) ||
    n > at && readings(step.when, other).length > 0 && !ignoresAnswer(other, before.slice(0, n)) // such as "only if pay has completed"

  return !isAlternative && !before.some((other, n) => n >= at && followsAnswer(other, n))
}

/** Whether parentheses around a condition enclose all of it. They do not in "a) or (b". */
export function isEnclosable(condition: string): boolean {
  let depth = 0
  for (const [token] of condition.matchAll(/'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|`[^`]*`|[()]/g)) {
    if (token === "(") depth++
    if (token === ")") depth--
    if (depth < 0) return false
  }
  return true
}

export const joinCondition = ({ condition }: Branch, when: string) => condition && when ? `${condition} and (${when})` : condition || when

/** Undoes joinCondition. Any other condition is the step's own. */
export function splitCondition(whole: string, before: Link[]): { branch: Branch; when: string } {
  for (const branch of branchesAfter(before).filter(other => other !== always)) {
    const when = whole.slice(`${branch.condition} and (`.length, -1)
    if (joinCondition(branch, when) === whole && isEnclosable(when)) return { branch, when }
  }
  return { branch: always, when: whole }
}
