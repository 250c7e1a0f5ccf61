// The conditions by which a step follows the outcome of an earlier wait for a signal.
import { mainAnswer } from "./answers"

export interface SignalWait { name: string; signals?: string[]; hasApprovers?: boolean }

const quote = (text: string) => `'${text.replace(/['\\]/g, "\\$&")}'`
const variableOf = (name: string) => /^[a-z_]\w*$/i.test(name) ? "steps." + name : `steps[${quote(name)}]`
const gotSignal = (name: string, signal: string) => `${variableOf(name)}.result == ${quote(signal)}`

/** The words for each condition, by its expression. */
export function branchesAfter(waits: SignalWait[]): Map<string, string> {
  const branches = new Map<string, string>()
  for (const { name, signals } of waits) {
    if (!name || !signals) continue

    for (const signal of signals) branches.set(gotSignal(name, signal), `if “${name}” got the signal “${signal}”`)
    branches.set(variableOf(name) + ".timed_out", `if “${name}” timed out`)
  }
  return branches
}

/** The condition of a step until somebody chooses one: the last question before it was answered with consent. "" without a question. */
export function defaultBranch(waits: SignalWait[]): string {
  const question = waits.findLast(({ name, signals = [], hasApprovers }) => name && signals.length > (hasApprovers ? 0 : 1))

  return question?.signals ? gotSignal(question.name, mainAnswer(question.signals) ?? question.signals[0]!) : ""
}
