// The steps of a run.
import { useState } from "preact/hooks"
import { plain } from "../ansi"
import type { Page, Run } from "../api"
import { fileInWords, isFileReference } from "../file-reference"
import { now, useAnswer } from "../live"
import { count, Hidden, hides, json, StatusMark } from "../parts"
import { useShowMore } from "../show-more"
import { age, moment, span, utc } from "../time"
import { ErrorInFull } from "./run-error"
import { Sender } from "./signal"
import { WaitingFor } from "./waiting"
import type { RunStep } from "../records"

const firstShown = 5, lastShown = 25, more = 200 // steps of a long list
const callsLinked = 100, failuresShown = 20
const lineMax = 80 // characters of a result in its row

/** Python names a wait after what it does. In an automation, people choose the name. */
const kinds: Record<string, string> = { sleep: "wait", wait_for: "wait for a signal", call: "call", call_each: "calls" }
const calls = (step: RunStep) => step.kind === "call" || step.kind === "call_each"

/** The retries of a Celery task are stored as steps. Alone, they show as attempts. */
export const stepsOf = (run: Run) => run.steps?.every(step => step.name.startsWith("Celery retry ")) ? [] : run.steps ?? []

export function Steps({ run }: { run: Run }) {
  const [first, setFirst] = useState(firstShown), [query, setQuery] = useState("")
  const steps = stepsOf(run)
  const linked = useAnswer<Page<Run>>("run.list", steps.some(step => step.kind === "call") ? { called_by: run.id, limit: callsLinked, brief: true } : undefined, ["run"]).value?.records
  if (hides(run, "steps")) return <p>Its steps are <Hidden />.</p>
  const lost = run.finished_date && run.history_since && run.has_steps && <p class="bad later">Retention has pruned its earliest steps, which {run.status === "Canceled" ? "may be" : "are"} missing here.</p>
  if (!steps.length) return lost || null
  const words = query.toLowerCase().split(/\s+/), axis = axisOf(run), failed = steps.filter(step => step.status === "Failed").length
  const found = steps.map((step, n) => ({ step, number: n + 1 })).filter(({ step }) => words.every(word => `${step.name} ${step.status}`.toLowerCase().includes(word)))
  const shown = found.map(({ step }, n) => n < first || n >= found.length - lastShown || !!step.error)
  const rows = found.map(({ step, number }, n) => {
    if (shown[n]) return <Row key={number} run={run} step={step} number={number} axis={axis} called={step.kind === "call" ? linked?.find(r => r.called_by?.step === step.name) : undefined} />
    const hidden = shown[n - 1] ? shown.indexOf(true, n) - n : 0 // the first of some hidden steps stands for them all
    return hidden > 0 && <tr key={"hidden " + number}><td colSpan={7}>
      <span class="soft">{count(hidden, "more step")}</span> <button type="button" onClick={() => setFirst(n + more)}>{hidden > more ? `Show the next ${more}` : "Show them"}</button>
    </td></tr>
  })
  return <>
    <div class="head later">
      <h2>Steps</h2><span class="soft">{count(steps.length, "step")}{failed > 0 && `, ${failed} failed`}</span><span class="grow" />
      {steps.length > firstShown + lastShown && <input type="search" placeholder="Name, failed, skipped…" aria-label="Search the steps" value={query} onInput={event => setQuery(event.currentTarget.value)} />}
    </div>
    {lost}
    <div class="sheet">
      {found.length
        ? <table class="steps">
          <thead><tr>
            <th>Status</th><th>Step</th><th class="less says">Result or error</th><th>Began</th><th class="num">Took</th>
            <th class="track"><div><span>0</span><span>{span(axis.length)}</span></div></th><th><span class="unseen">Details</span></th>
          </tr></thead>
          <tbody>{rows}</tbody>
        </table>
        : <p class="soft pad">No step matches.</p>}
    </div>
  </>
}

/** The time from the first step to the end of the last one, in ms. */
interface Axis { from: number; length: number }

/** When a step began and ended. A step that was kept from an earlier run has no place on the axis. */
function timesOf({ attempt, status, started_date: began, finished_date: ended }: RunStep): number[] {
  const from = began ?? ended
  return attempt && from ? [+new Date(from), status === "Waiting" ? Math.max(now.value, +new Date(from)) : +new Date(ended ?? from)] : []
}

function axisOf({ steps = [] }: Run): Axis {
  const times = steps.flatMap(timesOf), from = Math.min(...times)
  return { from, length: Math.max(1, Math.max(...times) - from) }
}

function Bar({ step, axis: { from, length } }: { step: RunStep; axis: Axis }) {
  const [began, ended] = timesOf(step), share = (ms: number) => `${100 * ms / length}%`
  if (!began || !ended) return null
  const colour = step.status === "Failed" ? "bad" : step.status === "Completed" ? "ok" : step.status === "Waiting" ? "busy" : "mute"
  return <div><i class={colour + (step.kind === "sleep" || step.kind === "wait_for" ? " idle" : "")} style={{ left: share(began - from), width: share(ended - began) }} /></div>
}

function Row({ run, step, number, axis, called }: { run: Run; step: RunStep; number: number; axis: Axis; called?: Run }) {
  const [open, setOpen] = useState(false)
  const { started_date: began, finished_date: ended, tries = 1 } = step
  const notes = [run.automation && kinds[step.kind], tries > 1 && `${tries} attempts`, !step.attempt && "kept from the earlier run"].filter(Boolean).join(", ")
  const ran = calls(step) && step.attempt > 0 && step.status !== "Skipped"
  return <>
    <tr>
      <td><StatusMark status={step.status} /></td>
      <td><small>{number}.</small> {ran ? <a class="text" href={called ? "/runs/" + called.id : "/runs?called_by=" + run.id}>{step.name}</a> : step.name} <small class="notes">{notes}</small></td>
      <td class="mono less says">{step.status === "Waiting" && run.waiting ? <WaitingFor wait={run.waiting} /> : <Says step={step} />}</td>
      <td>{began && <time dateTime={began} title={utc(began)}>{moment(began, now.peek(), true)}</time>}</td>
      <td class="num">{began && (ended ? span(+new Date(ended) - +new Date(began)) : age(now.value - +new Date(began)))}</td>
      <td class="track"><Bar step={step} axis={axis} /></td>
      <td class="num">{(step.result != null || step.error || step.logs) &&
        <button type="button" class="link details" data-row={"step " + number} aria-label={`Details of ${step.name}`} aria-expanded={open} onClick={() => setOpen(!open)}>Details</button>}</td>
    </tr>
    {open && <tr><td colSpan={7}><Details step={step} /></td></tr>}
  </>
}

/** How a step has ended, in one line. */
function Says({ step }: { step: RunStep }) {
  if (step.error && step.status === "Canceled") return <span class="soft">{step.error.message}</span>
  if (step.error) return <span class="bad">{step.error.type}: {step.error.message}</span>
  if (step.fan_out) return <span class="soft outcome">{count(step.fan_out.calls, "result")}: see the called runs</span>
  if (step.condition) return <span class="soft condition">{step.condition}</span>
  if (step.signal) return <span class="soft outcome">got “{step.signal}” from <Sender step={step} />{step.in_place_of && `, in place of ${step.in_place_of.join(" or ")}`}</span>
  if (step.kind === "wait_for" && step.status === "Completed") return <span class="soft outcome">no signal came in time</span>
  if (isFileReference(step.result)) return <span class="soft outcome">{fileInWords(step.result)}</span>
  return <span class="soft">{step.result == null ? "" : JSON.stringify(step.result).slice(0, lineMax)}</span>
}

function Details({ step: { error, failures = [], result, logs } }: { step: RunStep }) {
  const listed = useShowMore(failures, failuresShown)

  return <div class="step">
    {error && <ErrorInFull error={error} />}
    {failures.length > 0 && <div>
      <h3>{count(failures.length, "call")} failed</h3>
      <pre>{listed.shown.map(f => `index ${f.index}: ${f.type}: ${f.message}\n`)}</pre>
      {listed.more}
    </div>}
    {result != null && <div><h3>Result</h3><pre tabIndex={0}>{json(result)}</pre></div>}
    {logs && <div><h3>Beginning of its output</h3><pre tabIndex={0}>{logs.map(line => plain(line.text)).join("\n")}</pre></div>}
  </div>
}
