// What a run waits for, and how people end the wait.
import { ApiError, ask, parseJSON, type Run } from "../api"
import { now } from "../live"
import { Action, askFirst, count, Field, type Fields, say, When } from "../parts"
import { moment } from "../time"
import type { Wait } from "../records"

export const quoted = (names: string[], joint = " or ") => names.map(name => `“${name}”`).join(joint)

/** What follows "waiting": "for “replied” until Fri 18 Dec, 13:00". An event has no counts of calls. */
export function waitWords({ kind, step, signals = [], until, calls = 0, calls_left: left = 0 }: Omit<Wait, "since">): string {
  const end = until ? `until ${moment(until, now.peek(), false)}` : ""
  if (kind === "sleep") return end
  if (kind === "wait_for") return `for ${quoted(signals)} ${end}`.trim()
  if (kind === "call") return `for the run of “${step}”`
  return `for ${calls ? `${left.toLocaleString("en")} of ${count(calls, "run")}` : "the runs"} of “${step}”`
}

/** In a list. */
export function WaitingFor({ wait }: { wait: Wait }) {
  const words = "waiting " + waitWords(wait)
  return <span class="soft waits" title={words}>{words}</span>
}

/** On the page of a run or its item: its wait with the buttons that end it, and the signals that it has not taken. */
export function Waiting({ run }: { run: Run }) {
  const { waiting: wait, signals: kept } = run
  if (run.finished_date || !wait && !kept?.length) return null
  const timed = wait?.kind === "sleep" || wait?.kind === "wait_for"
  return <div class="sheet pad before waiting">
    {wait && <>
      <h2>Waiting {waitWords(wait)}</h2>
      <p class="soft">
        Since <When at={wait.since} />.{" "}
        {wait.until ? <>It goes on {wait.signals && "without a signal "}<When at={wait.until} seconds />.</> : timed && "The wait has no time limit."}
      </p>
    </>}
    {kept && <p>Signals that are kept for a later wait: {tally(kept)}.</p>}
    {wait && timed && <div class="buttons">
      {wait.signals?.map(name => <Action key={name} main act={() => askSignal(run, name)}>Send “{name}”…</Action>)}
      <Action act={() => askSkip(run, wait)}>Skip the wait…</Action>
    </div>}
  </div>
}

/** "“paid” (3 times), “sent”". */
function tally(names: string[]): string {
  const times = new Map<string, number>()
  names.forEach(name => times.set(name, (times.get(name) ?? 0) + 1))
  return [...times].map(([name, n]) => `“${name}”${n > 1 ? ` (${n} times)` : ""}`).join(", ")
}

function readSignalData(text = ""): unknown {
  try {
    return text.trim() ? parseJSON(text) : undefined
  } catch (error) {
    throw new ApiError("invalid", `this is not JSON (${(error as Error).message}): write it as {"name": "value"}`, "data")
  }
}

function askSignal(run: Run, name: string): void {
  const send = async ({ data }: Fields) => {
    await ask("run.signal", { id: run.id, name, data: readSignalData(data) })
    say(`“${name}” is sent`)
  }
  askFirst({
    title: `Send “${name}” to ${run.name}?`, yes: "Send", act: send, says: "The run goes on with this signal, and learns that you sent it.",
    fields: error => <Field label="Data" name="data" error={error} hint="JSON. You can leave it empty.">
      <input name="data" class="mono" autofocus autocomplete="off" spellcheck={false} placeholder={'{"note": "fine"}'} />
    </Field>,
  })
}

function askSkip(run: Run, wait: Wait): void {
  const skip = async () => {
    await ask("run.skip", { id: run.id, step: wait.step }) // the run may be in its next wait by now
    say("The wait is skipped")
  }
  askFirst({
    title: `Skip the wait of ${run.name}?`, yes: "Skip the wait", no: "Let it wait", act: skip,
    says: `It goes on now, as if the time were over${wait.signals ? " and no signal had come" : ""}.`,
  })
}
