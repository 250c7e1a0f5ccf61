// "Try it": runs a function with data, beside its code.
import { useEffect, useRef, useState } from "preact/hooks"
import { type ApiError, ask, failure, type Func, type Page, type Run } from "../api"
import { problemOf } from "../code"
import { DataEditor } from "../data-form"
import type { Problem } from "../editor"
import { useKept } from "../kept"
import { useAnswer } from "../live"
import { Help } from "../manual"
import { Action, ErrorNote, json, readData, StatusMark, statusOf, When } from "../parts"
import type { Parameter } from "../records"
import { isEncoded, onlyArguments } from "../task-message"
import { titleOf } from "../title"
import { HeldBriefly, useHeld } from "./held"
import { Output } from "./output"
import { ProgressBar, useProgress } from "./progress"
import { Result } from "./result"
import { ErrorInFull } from "./run-error"
import { Took } from "./took"
import { firstTest, startTest } from "./test-run"
import { WaitingFor } from "./waiting"

interface TryProps {
  f: Func
  /** The code of the editor, if it is not saved. */
  draft?: string
  /** Gets the place at which some code has failed. */
  failed?: (problem: Problem | undefined, code: string) => void
}

const typingPause = 400 // ms

/** The parameters of the code in the editor. The last ones stay while the next ones load. */
function useDraftParameters(draft?: string): Parameter[] | undefined {
  const [parameters, setParameters] = useState<Parameter[]>()

  useEffect(() => {
    if (draft === undefined) return setParameters(undefined)

    const abort = new AbortController()
    const load = () => ask<Pick<Func, "parameters">>("function.parameters", { code: draft }, abort.signal)
      .then(response => setParameters(response.parameters), () => {}) // the form works without them
    const timer = setTimeout(load, typingPause)
    return () => {
      clearTimeout(timer)
      abort.abort()
    }
  }, [draft])

  return parameters
}

const effectsAreReal = "The effects are real: mails are sent, and payments are made."

interface TryNewProps { code: string; data: string; change: (data: string) => void; create: () => Promise<void> }

/** A run needs a stored function, so this creates it first. The function's page then shows the run. */
export function TryNew({ code, data, change, create }: TryNewProps) {
  const form = useRef<HTMLFormElement>(null)
  const parameters = useDraftParameters(code)

  const run = async () => {
    if (!form.current!.reportValidity()) return

    readData(data) // refuses wrong data before anything is stored
    await create()
  }

  return <div class="sheet pad">
    <h2>Test run</h2>
    <form ref={form} onSubmit={event => event.preventDefault()}>
      <DataEditor text={data} change={change} parameters={parameters} hint={effectsAreReal} />
    </form>
    <p class="buttons"><Action shortcut="Ctrl Enter" act={run}>Create and run <kbd>Ctrl ↵</kbd></Action></p>
  </div>
}

export function Try({ f, draft, failed }: TryProps) {
  const [typed, setTyped] = useKept<string>("data for " + f.id)
  const [dataOf, setDataOf] = useKept<string>("masked data for " + f.id) // the run from which it was copied
  const last = useAnswer<Page<Run>>("run.list", { function: f.id, in_stats: true, limit: 1, data: true }).value?.records[0]
  const [tried, setTried] = useState<{ id: string; code: string }>()
  const form = useRef<HTMLFormElement>(null)
  const parameters = useDraftParameters(draft) ?? f.data_fields
  const data = typed ?? "{}" // never that of a real run unasked: a try would mail its customer again
  const lastData = onlyArguments(last?.data)
  const offered = last && !isEncoded(last.data) && Object.keys(lastData).length > 0 && json(lastData)
  const copy = (text: string) => {
    setTyped(text)
    setDataOf(last?.masked?.includes("data") ? last.id : undefined)
  }

  const [firstError, setFirstError] = useState<ApiError>()
  useEffect(() => {
    const { asked } = firstTest
    if (asked?.id !== f.id) return

    firstTest.asked = undefined
    setTyped(asked.data)
    if (asked.starts) startTest(f, readData(asked.data)).then(({ id }) => setTried({ id, code: f.code }), error => setFirstError(failure(error)))
  }, [])

  const run = async () => {
    setTried(undefined)
    setFirstError(undefined)
    if (!form.current!.reportValidity()) return

    const input = readData(data)
    const code = draft ?? f.code
    try {
      const { id } = await startTest(f, input, draft, data.includes("***") ? dataOf : undefined)
      setTried({ id, code })
    } catch (error) {
      failed?.(problemOf(failure(error)), code)
      throw error
    }
  }
  return <div class="sheet">
    <div class="pad">
      <h2>Test run</h2>
      <form ref={form} onSubmit={event => event.preventDefault()}>
        <DataEditor text={data} change={setTyped} parameters={parameters} hint={effectsAreReal} />
      </form>
      <p class="buttons">
        <Action shortcut="Ctrl Enter" act={run}>{draft === undefined ? "Run" : "Run the draft"} <kbd>Ctrl ↵</kbd></Action>
        {offered && data !== offered && <button type="button" onClick={() => copy(offered)}>Use the data of the last run</button>}
        <Help page="functions" />
      </p>
      <ErrorNote error={firstError} />
      {draft !== undefined && <p class="soft">This does not save the draft. Schedules and items keep version {f.version}.</p>}
      {offered && <p class={data === offered ? "bad" : "soft"}>
        {data === offered ? "This is the data of a real run" : "The last run"}: <a class="text" href={"/runs/" + last.id}>{titleOf(last)}</a>, <When at={last.scheduled_for} away={false} seconds={false} />.
      </p>}
    </div>
    {tried && <Tried key={tried.id} id={tried.id} failed={problem => failed?.(problem, tried.code)} />}
  </div>
}

function Tried({ id, failed }: { id: string; failed: (problem?: Problem) => void }) {
  const answer = useAnswer<Run>("run.get", { id }, [id, "run"]), run = answer.value
  useHeld(answer, run && [run])
  useProgress(answer)
  useEffect(() => { if (run?.status === "Failed" && run.error) failed(problemOf(run.error)) }, [run?.status])
  if (!run) return null
  const open = run.status === "Queued" || run.status === "Processing"
  return <>
    <div class="pad bare buttons">
      <StatusMark status={statusOf(run)} />{run.started_date && <Took run={run} />}<a class="text" href={"/runs/" + id}>Open the run</a>
      {open && <Action act={() => ask("run.cancel", { id, reason: "it was a test run" })}>Cancel</Action>}
    </div>
    {run.held && <div class="pad bare"><HeldBriefly held={run.held} /></div>}
    <ProgressBar of={run} class="pad bare" />
    {run.waiting && <div class="pad bare"><WaitingFor wait={run.waiting} /></div>}
    {run.error && <div class="pad bare"><ErrorInFull error={run.error} /></div>}
    {run.status === "Completed" && <div class="pad bare"><h2>Result</h2><Result of={run} /></div>}
    <Output run={run} />
  </>
}
