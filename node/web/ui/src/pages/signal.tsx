// How people answer a run that waits for a signal.
import { signal as signalOfPage } from "@preact/signals"
import { ApiError, ask, failure, type Run } from "../api"
import { DataView, isObject } from "../data"
import { More } from "../fields"
import { readJSON } from "../json-text"
import { now } from "../live"
import { Action, askFirst, type Fields, InputField, RefLink, say, When } from "../parts"
import { me, session } from "../session"
import { useShowMore } from "../show-more"
import { moment } from "../time"
import { titleOf } from "../title"
import { mainAnswer, no, yes } from "./answers"
import type { RunStep, Wait } from "../records"

/** The result of a step that has taken a signal. */
interface Signal { name: string; data?: unknown; user: string; time: string }

export const signalOf = (step?: RunStep) => step?.signal ? step.result as Signal : undefined
const answersShown = 5

/** Only rules send signals as Belfry itself. */
const senderOf = (signal?: Signal) => signal?.user === "belfry" ? "a message" : signal?.user

/** The sender of the signal that a step has taken. Earlier releases did not record the rule of a message. */
export function Sender({ step }: { step: RunStep }) {
  return step.from_rule ? <>a message through the rule <RefLink to={step.from_rule} /></> : <>{senderOf(signalOf(step))}</>
}

/** The last answer from this tab. After it, the role of an approver may not show the run any more. */
export const sent = signalOfPage<{ run: string; name: string }>()

/** False for a wait that Python has named after its signals, of which this is one. */
export const hasName = (run: Run, step: string, signal: string) => !!run.automation || !(step.startsWith("wait for ") && step.includes(signal))

/** The waits for a signal that have ended with one, or whose time ran out. */
export const answersOf = (run: Run) => run.steps?.filter(step => step.kind === "wait_for" && step.status === "Completed") ?? []

/** What is approved: the data of the run, and the latest answers of others. */
export function Subject({ run }: { run: Run }) {
  return <>{Object.keys(run.data ?? {}).length > 0 && <div class="subject"><DataView of={run.data} /></div>}<Answers run={run} /></>
}

export function Answers({ run }: { run: Run }) {
  const { shown, more } = useShowMore(answersOf(run).toReversed(), answersShown)

  return <>{more}{shown.toReversed().map(step => {
    const signal = signalOf(step), data = signal?.data
    const note = isObject(data) && typeof data.note === "string" && data.note
    const rest = note ? Object.fromEntries(Object.entries(data).filter(([name]) => name !== "note")) : data ?? {}
    return <>
      <p>
        {(!signal || hasName(run, step.name, signal.name)) && <span class="soft">{step.name}: </span>}
        {signal ? <>“{signal.name}” by <Sender step={step} />, <When at={signal.time} away={false} seconds={false} /></> : "no signal came in time"}
        {!step.attempt && <b> (for the earlier run)</b>}{note && <>: <i>{note}</i></>}
      </p>
      {JSON.stringify(rest) !== "{}" && <div class="subject"><DataView of={rest} /></div>}
    </>
  })}</>
}

/** A button for each signal. Belfry knows only their names: usual words get a colour, and else the first one stands out. */
export function SignalButtons({ run, wait }: { run: Run; wait: Wait }) {
  const names = wait.signals ?? [], main = mainAnswer(names)
  return <>{names.map(name => <span key={name} class={yes.test(name) ? "yes" : no.test(name) ? "no" : ""}>
    <Action main={name === main} danger={no.test(name)} act={() => askSignal(run, wait, name)}>Send “{name}”…</Action>
  </span>)}</>
}

function readSignalData({ note = "", data = "" }: Fields): unknown {
  const value = data.trim() ? readJSON(data) : undefined
  if (!note.trim()) return value
  if (value !== undefined && !isObject(value)) throw new ApiError("invalid", `a note needs data with fields: write it as {"name": "value"}, or leave the note empty`, "data")
  return { ...value, note: note.trim() }
}

function askSignal(run: Run, wait: Wait, name: string): void {
  const send = async (fields: Fields) => {
    await endWait("run.signal", run, wait, { name, data: readSignalData(fields) })
    sent.value = { run: run.id, name }
    say(`“${name}” is sent`)
  }
  askFirst({
    manual: "approvals#answer-a-request",
    title: `Send “${name}” to ${titleOf(run)}?`, yes: `Send “${name}”`, danger: no.test(name), act: send,
    says: <div class="waiting"><p>You answer the step “{wait.step}”.</p><Subject run={run} /></div>,
    fields: error => <>
      <InputField label="Note" name="note" error={error} hint={session.value?.user ? `The answer is recorded under your name, ${me()}.` : "The answer is recorded under the web UI’s default user, not your name. Add your name here if it matters."} autocomplete="off" />
      <More error={error} names={["data"]}>
        <InputField label="Data" name="data" error={error} hint={<>JSON that the run gets with the signal. The note is its field <code>note</code>.</>} class="mono" autocomplete="off" spellcheck={false} placeholder={'{"amount": 20}'} />
      </More>
    </>,
  })
}

/** Ends the wait that the person has seen, and never one with another question. If it has ended meanwhile, the error says how. */
export async function endWait(verb: "run.signal" | "run.skip", { id }: Run, { step }: Wait, input?: object): Promise<void> {
  try {
    await ask(verb, { id, step, ...input })
  } catch (error) {
    if (!["illegal_transition", "conflict", "forbidden"].includes(failure(error).code)) throw error
    const run = await ask<Run>("run.get", { id }).catch(() => undefined)
    if (run?.waiting?.by?.includes(me()) && run.waiting.step !== step) {
      throw new ApiError("conflict", `Your answer is not counted yet: “${step}” has ended, and the run now waits for you at “${run.waiting.step}”. Close this, and answer again.`)
    }
    if (!run?.steps) throw new ApiError("conflict", "You changed nothing: the run does not wait for your answer now. Close this to see whether it asks you again.") // the user's role hides why
    if (run.waiting?.step === step) throw error
    const ended = run.steps?.find(other => other.name === step), signal = signalOf(ended)
    const how = signal ? `${senderOf(signal)} has answered “${step}” already, with “${signal.name}” (${moment(signal.time, now.peek(), false)})`
      : run.status === "Canceled" ? "the run was canceled" : ended?.skipped ? `somebody has skipped “${step}”` : `the time for “${step}” is over`
    throw new ApiError("conflict", `You changed nothing: ${how}. Close this to see where the run is now.`)
  }
}
