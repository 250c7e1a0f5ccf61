// "Try it": runs a function with data, beside its code.
import { useEffect, useState } from "preact/hooks"
import { ask, type Func, type Page, type Run } from "../api"
import { problemOf } from "../code"
import type { Problem } from "../editor"
import { useKept } from "../kept"
import { useAnswer } from "../live"
import { Action, json, readData, StatusMark, statusOf, When } from "../parts"
import { HeldBriefly, useHeld } from "./held"
import { Output } from "./output"
import { Took } from "./runs"
import { WaitingFor } from "./waiting"

interface TryProps {
  f: Func
  unsaved: boolean
  /** Saves the code. It returns whether that went well. */
  save: () => Promise<boolean>
  failed: (problem?: Problem) => void
}

export function Try({ f, unsaved, save, failed }: TryProps) {
  const [typed, setTyped] = useKept<string>("data for " + f.id)
  const last = useAnswer<Page<Run>>("run.list", { function: f.id, in_stats: true, limit: 1, data: true }).value?.records[0]
  const [tried, setTried] = useState("")
  const data = typed ?? "{}" // never that of a real run unasked: a try would mail its customer again
  const offered = last && Object.keys(last.data ?? {}).length > 0 && json(last.data)
  const run = async () => {
    setTried("")
    const input = readData(data)
    if (unsaved && !await save()) return
    setTyped(data)
    setTried((await ask<Run>("function.run", { id: f.id, data: input, try: true })).id)
  }
  return <div class="sheet">
    <div class="pad">
      <h2>Try it</h2>
      <div class="field"><label>Data<textarea class="mono" rows={4} spellcheck={false} value={data} onInput={event => setTyped(event.currentTarget.value)} /></label>
        <small>The code gets it as <code>kwargs</code>. The effects are real: mails are sent, and payments are made.</small></div>
      <p class="buttons">
        <Action shortcut="Ctrl Enter" act={run}>{unsaved ? "Save and run" : "Run"} <kbd>Ctrl ↵</kbd></Action>
        {offered && data !== offered && <button type="button" onClick={() => setTyped(offered)}>Use the data of the last run</button>}
      </p>
      {offered && <p class={data === offered ? "bad" : "soft"}>
        {data === offered ? "This is the data of a real run" : "The last run"}: <a class="text" href={"/runs/" + last.id}>{last.name}</a>, <When at={last.scheduled_for} away={false} seconds={false} />.
      </p>}
    </div>
    {tried && <Tried key={tried} id={tried} failed={failed} />}
  </div>
}

function Tried({ id, failed }: { id: string; failed: (problem?: Problem) => void }) {
  const answer = useAnswer<Run>("run.get", { id }, [id, "run"]), run = answer.value
  useHeld(answer, run && [run])
  useEffect(() => { if (run?.status === "Failed" && run.error) failed(problemOf(run.error)) }, [run?.status])
  if (!run) return null
  const open = run.status === "Queued" || run.status === "Processing"
  return <>
    <div class="pad bare buttons">
      <StatusMark status={statusOf(run)} />{run.started_date && <Took run={run} />}<a class="text" href={"/runs/" + id}>Open the run</a>
      {open && <Action act={() => ask("run.cancel", { id, reason: "tried" })}>Cancel</Action>}
    </div>
    {run.held && <div class="pad bare"><HeldBriefly held={run.held} /></div>}
    {run.waiting && <div class="pad bare"><WaitingFor wait={run.waiting} /></div>}
    {run.error && <pre class="pad bare"><b class="bad">{run.error.type}: {run.error.message}</b>{run.error.traceback && "\n" + run.error.traceback}</pre>}
    {run.status === "Completed" && <div class="pad bare"><h2>Result</h2><pre>{json(run.result ?? null)}</pre></div>}
    <Output run={run} />
  </>
}
