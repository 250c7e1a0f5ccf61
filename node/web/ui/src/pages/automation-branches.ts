// The conditions by which a step follows the outcome of an earlier wait for a signal.

export interface SignalWait { name: string; signals?: string[] }

const quote = (text: string) => `'${text.replace(/['\\]/g, "\\$&")}'`

/** The words for each condition, by its expression. */
export function branchesAfter(waits: SignalWait[]): Map<string, string> {
  const branches = new Map<string, string>()
  for (const { name, signals } of waits) {
    if (!name || !signals) continue

    const step = /^[a-z_]\w*$/i.test(name) ? "steps." + name : `steps[${quote(name)}]`
    for (const signal of signals) branches.set(`${step}.result == ${quote(signal)}`, `if “${name}” got the signal “${signal}”`)
    branches.set(step + ".timed_out", `if “${name}” timed out`)
  }
  return branches
}
