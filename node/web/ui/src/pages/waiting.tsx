// What a run waits for, and how people end the wait.
import type { Run } from "../api"
import { now } from "../live"
import { Action, askFirst, count, say, When } from "../parts"
import { changesData, may, me } from "../session"
import { moment } from "../time"
import { titleOf } from "../title"
import { Answers, answersOf, endWait, hasName, SignalButtons, Subject } from "./signal"
import type { Wait } from "../records"

export const quoted = (names: string[], joint = " or ") => names.map(name => `“${name}”`).join(joint)

/** What follows "waiting": "for “replied” until Fri 18 Dec, 13:00". An event has no counts of calls. */
export function waitWords({ kind, step, signals = [], by, until, calls = 0, calls_left: left = 0 }: Omit<Wait, "since">): string {
  const end = until ? `until ${moment(until, now.peek(), false)}` : ""
  if (kind === "sleep") return end
  if (kind === "wait_for") return `for ${quoted(signals) || "a signal"} ${by ? `from ${by.join(" or ")} ` : ""}${end}`.trim()
  const ofStep = step ? `“${step}”` : "a step" // a role may hide its name
  if (kind === "call") return `for the run of ${ofStep}`
  return `for ${calls ? `${left.toLocaleString("en")} of ${count(calls, "run")}` : "the runs"} of ${ofStep}`
}

/** In a list. */
export function WaitingFor({ wait }: { wait: Wait }) {
  const words = "waiting " + waitWords(wait)
  return <span class="soft waits" title={words}>{words}</span>
}

/** On the page of a run or its item: its wait with the buttons that end it, the answers so far, and the signals that it has not taken. */
export function Waiting({ run }: { run: Run }) {
  const { waiting: wait, signals: kept } = run
  if (run.finished_date || !wait && !kept?.length) return answersOf(run).length ? <div class="sheet pad before answers"><Answers run={run} /></div> : null
  const timed = wait?.kind === "sleep" || wait?.kind === "wait_for"
  const named = wait?.signals && hasName(run, wait.step, wait.signals[0]!)
  return <div class="sheet pad before waiting">
    {wait && <>
      <h2>{named ? wait.step : "Waiting " + waitWords(wait)}</h2>
      <p class="soft">
        {named ? `Waiting for ${quoted(wait.signals!)} since` : "Since"} <When at={wait.since} />.{" "}
        {wait.until ? <>It continues {wait.signals && "without a signal "}<When at={wait.until} seconds />.</> : timed && "The wait has no timeout."}
      </p>
      {wait.by && <Approvers by={wait.by} />}
      {wait.signals ? <Subject run={run} /> : <Answers run={run} />}
    </>}
    {kept && <p>Signals that are kept for a later wait: {tally(kept)}.</p>}
    {wait && timed && <div class="buttons">{mayAnswer(wait) && <SignalButtons run={run} wait={wait} />}{changesData() && <Action needs="run.skip" runsAs={run.running_user} act={() => askSkip(run, wait)}>Skip the wait…</Action>}</div>}
  </div>
}

/** A wait that names users admits only them, whatever their roles. */
const mayAnswer = ({ by }: Wait) => by ? by.includes(me()) : may("run.signal")

function Approvers({ by }: { by: string[] }) {
  const others = by.filter(user => user !== me())
  return <p>{others.length < by.length ? `It waits for ${["you", ...others].join(" or ")}.` : `Only ${by.join(" or ")} can answer.`}</p>
}

/** "“paid” (3 times), “sent”". */
function tally(names: string[]): string {
  const times = new Map<string, number>()
  names.forEach(name => times.set(name, (times.get(name) ?? 0) + 1))
  return [...times].map(([name, n]) => `“${name}”${n > 1 ? ` (${n} times)` : ""}`).join(", ")
}

function askSkip(run: Run, wait: Wait): void {
  const skip = async () => {
    await endWait("run.skip", run, wait)
    say("The wait is skipped")
  }
  askFirst({
    manual: "steps#inspect-and-control-a-run",
    title: `Skip the wait of ${titleOf(run)}?`, yes: "Skip the wait", no: "Let it wait", act: skip,
    says: `The run continues now, as if the wait had timed out${wait.signals ? " and no signal had come" : ""}.`,
  })
}
