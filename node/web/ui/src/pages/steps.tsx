// The steps of a run, and the runs that they have called.
import { useState } from "preact/hooks"
import { plain } from "../ansi"
import type { Page, Run } from "../api"
import { now, useAnswer } from "../live"
import { count, json, StatusMark } from "../parts"
import { age, moment, span, utc } from "../time"
import { RunTable } from "./runs"
import { WaitingFor } from "./waiting"
import type { RunStep } from "../records"

const firstShown = 5, lastShown = 25, more = 200 // steps of a long list
const callsShown = 10, callsLinked = 100, failuresShown = 20
const lineMax = 80 // characters of a result in its row

/** Python names a wait after what it does. In an automation, people choose the name. */
const kinds: Record<string, string> = { sleep: "wait", wait_for: "wait for a signal", call: "call", call_each: "calls" }
const calls = (step: RunStep) => step.kind === "call" || step.kind === "call_each"

export function Steps({ run }: { run: Run }) {
  const [first, setFirst] = useState(firstShown), [query, setQuery] = useState("")
  const steps = run.steps ?? []
  const called = useAnswer<Page<Run>>("run.list", steps.some(calls) ? { called_by: run.id, limit: callsLinked } : undefined, ["run"])
  if (!steps.length) return null
  const words = query.toLowerCase().split(/\s+/), records = called.value?.records ?? []
  const found = steps.map((step, n) => ({ step, number: n + 1 })).filter(({ step }) => words.every(word => `${step.name} ${step.status}`.toLowerCase().includes(word)))
  const hidden = Math.max(0, found.length - first - lastShown), failed = steps.filter(step => step.error).length
  const row = ({ step, number }: typeof found[number]) =>
    <Row key={number} run={run} step={step} number={number} called={step.kind === "call" ? records.find(r => r.called_by?.step === step.name) : undefined} />
  return <>
    <div class="head later">
      <h2>Steps</h2><span class="soft">{count(steps.length, "step")}{failed > 0 && `, ${failed} failed`}</span><span class="grow" />
      {steps.length > firstShown + lastShown && <input type="search" placeholder="Name, failed, skipped…" aria-label="Search the steps" value={query} onInput={event => setQuery(event.currentTarget.value)} />}
    </div>
    <div class="sheet">
      {found.length
        ? <table class="steps">
          <thead><tr><th>Status</th><th>Step</th><th>Began</th><th class="num">Took</th><th class="less says">Result or error</th><th><span class="unseen">Details</span></th></tr></thead>
          <tbody>{[
            ...found.slice(0, first).map(row),
            hidden > 0 && <tr key="hidden"><td colSpan={6}>
              <span class="soft">{count(hidden, "more step")}</span> <button type="button" onClick={() => setFirst(first + more)}>{hidden > more ? `Show the next ${more}` : "Show them"}</button>
            </td></tr>,
            ...found.slice(first + hidden).map(row),
          ]}</tbody>
        </table>
        : <p class="soft pad">No step fits.</p>}
    </div>
    {records.length > 0 && <>
      <div class="head later"><h2>Runs that it called</h2><a class="text" href={"/runs?called_by=" + run.id}>All called runs</a></div>
      <RunTable list={{ value: records.slice(0, callsShown) }} />
    </>}
  </>
}

function Row({ run, step, number, called }: { run: Run; step: RunStep; number: number; called?: Run }) {
  const [open, setOpen] = useState(false)
  const { started_date: began, finished_date: ended, tries = 1 } = step
  const notes = [run.automation && kinds[step.kind], tries > 1 && `${tries} tries`, !step.attempt && "kept from the earlier run"].filter(Boolean).join(", ")
  const ran = calls(step) && step.attempt > 0 && step.status !== "Skipped"
  return <>
    <tr>
      <td><StatusMark status={step.status} /></td>
      <td><small>{number}.</small> {ran ? <a class="text" href={called ? "/runs/" + called.id : "/runs?called_by=" + run.id}>{step.name}</a> : step.name} <small>{notes}</small></td>
      <td>{began && <time dateTime={began} title={utc(began)}>{moment(began, now.peek(), true)}</time>}</td>
      <td class="num">{began && (ended ? span(+new Date(ended) - +new Date(began)) : age(now.value - +new Date(began)))}</td>
      <td class="mono less says">{step.status === "Waiting" && run.waiting ? <WaitingFor wait={run.waiting} /> : <Says step={step} />}</td>
      <td class="num">{(step.result != null || step.error || step.logs) &&
        <button type="button" class="link details" data-row={"step " + number} aria-label={`Details of ${step.name}`} aria-expanded={open} onClick={() => setOpen(!open)}>Details</button>}</td>
    </tr>
    {open && <tr><td colSpan={6}><Details step={step} /></td></tr>}
  </>
}

/** How a step has ended, in one line. */
function Says({ step }: { step: RunStep }) {
  if (step.error) return <span class="bad">{step.error.type}: {step.error.message}</span>
  if (step.signal) return <span class="soft">got “{step.signal}”</span>
  if (step.kind === "wait_for" && step.status === "Completed") return <span class="soft">no signal came in time</span>
  return <span class="soft">{step.result == null ? "" : JSON.stringify(step.result).slice(0, lineMax)}</span>
}

function Details({ step: { error, failures = [], result, logs } }: { step: RunStep }) {
  return <div class="step">
    {error && <pre><b class="bad">{error.type}: {error.message}</b>{error.traceback && "\n" + error.traceback}</pre>}
    {failures.length > 0 && <div>
      <h3>{count(failures.length, "call")} failed</h3>
      <pre>{failures.slice(0, failuresShown).map(f => `index ${f.index}: ${f.type}: ${f.message}\n`)}{failures.length > failuresShown && "…"}</pre>
    </div>}
    {result != null && <div><h3>Result</h3><pre tabIndex={0}>{json(result)}</pre></div>}
    {logs && <div><h3>Beginning of its output</h3><pre tabIndex={0}>{logs.map(line => plain(line.text)).join("\n")}</pre></div>}
  </div>
}
