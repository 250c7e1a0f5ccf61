// Pausing and resuming a function.
import { ask, type Func, type Ref } from "../api"
import { Action, askFirst, type Fields, pauseReasonField, say, When } from "../parts"

const manual = "functions#pause-a-function"

function askPause(f: Func): void {
  const pause = async ({ reason }: Fields) => {
    await ask("function.pause", { id: f.id, reason })
    say(`${f.name} is paused`)
  }
  const says = "Its runs stay queued until it is resumed, including retries and test runs. Running attempts continue. "
    + "A schedule that skips overlapping runs queues only one, and a run that must start within a time can expire."
  askFirst({ manual, title: `Pause ${f.name}?`, yes: "Pause", act: pause, fields: pauseReasonField, says })
}

export function askToEndPause(f: Ref): void {
  const resume = async () => {
    await ask("function.resume", { id: f.id })
    say(`${f.name} is resumed`)
  }
  askFirst({ manual, title: `Resume ${f.name}?`, yes: "Resume", act: resume, says: "All runs that became due during the pause start now. Cancel those that you no longer want first." })
}

export function PauseOrResume({ f }: { f: Func }) {
  return f.paused
    ? <Action needs="function.resume" act={() => askToEndPause(f)}>Resume…</Action>
    : <Action needs="function.pause" act={() => askPause(f)}>Pause…</Action>
}

export function PauseNote({ f: { paused } }: { f: Func }) {
  if (!paused) return null

  return <p class="sheet pad note">
    Paused by {paused.by} since <When at={paused.since} away={false} />{paused.reason && `: “${paused.reason}”`}. Its runs stay queued until it is resumed.
  </p>
}
