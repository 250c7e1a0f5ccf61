import { useEffect, useState } from "preact/hooks"
import { type ApiError, ask, type Failure, type Line, type Run } from "../api"
import { copy } from "../copy"
import { useAnswer } from "../live"
import { count, ErrorNote, say, When } from "../parts"
import { fileName, saveFile } from "../save-file"
import { search } from "./audit-search"
import type { Events } from "./audit-event"
import { lineText, Log } from "./log"
import { HistoryBegins } from "./retention"
import { stepsOf } from "./steps"
import type { LeftOut, RunLogs } from "../records"

interface Printed {
  attempt: number
  lines: Line[]
  /** Lines that may still change, such as a progress bar. */
  live: Line[]
  leftOut?: LeftOut
  missing?: string
  /** Where history begins, if the run is older and lacks output. */
  cut?: string
  /** Why the attempt failed. */
  failure?: Failure
  error?: ApiError
}

const waitForOutput = "20s"
const nothing: Printed = { attempt: 0, lines: [], live: [] }

/** What an attempt has printed, as it comes; 0 is the latest one, also when the next one begins. With whole, all attempts have one output. */
function usePrinted(id: string, attempt: number, whole: boolean): Printed {
  const [printed, setPrinted] = useState(nothing)
  useEffect(() => {
    const abort = new AbortController()
    setPrinted(nothing)
    const follow = async () => {
      for (let after = ""; !abort.signal.aborted;) {
        try {
          const logs = await ask<RunLogs>("run.logs", { id, after, wait: waitForOutput, ...(attempt && { attempt }) }, abort.signal)
          setPrinted(last => join(whole || last.attempt === logs.attempt ? last : nothing, logs))
          if (logs.ended) return
          after = logs.next
        } catch (error) {
          if (abort.signal.aborted) return
          setPrinted(last => ({ ...last, error: error as ApiError }))
          await new Promise(resolve => setTimeout(resolve, 1000))
        }
      }
    }
    follow()
    return () => abort.abort()
  }, [id, attempt, whole])
  return printed
}

function join(last: Printed, { attempt, lines, live = [], left_out, missing, history_since, error }: RunLogs): Printed {
  return {
    attempt, live, failure: error, cut: history_since ?? last.cut,
    lines: lines.length ? [...last.lines, ...lines] : last.lines,
    leftOut: left_out ? { ...left_out, line: last.lines.length + left_out.line } : last.leftOut,
    missing: [last.missing, missing].filter(Boolean).join(", "),
  }
}

/** The output of a run: of its latest attempt, or of one that somebody chooses. A run with steps goes on in each attempt, so it has one. */
export function Output({ run }: { run: Run }) {
  const [wanted, setChosen] = useState(0)
  const whole = stepsOf(run).length > 0, chosen = whole ? 0 : wanted
  const printed = usePrinted(run.id, chosen, whole)
  const { attempt, lines, live, missing, failure, error } = printed
  const open = run.status === "Queued" || run.status === "Processing"
  const copyLines = async () => {
    await copy([...lines, ...live].map(line => lineText(line) + "\n").join(""))
    say(`${count(lines.length + live.length, "line")} copied`)
  }

  if (run.automation && !lines.length) return null // an automation prints only warnings
  return <>
    <div class="pad bare output">
      <h2>Output</h2>
      {run.attempt > 1 && !whole && <select class="short" aria-label="Attempt" value={chosen} onChange={event => setChosen(Number(event.currentTarget.value))}>
        <option value={0}>Latest attempt</option>
        {Array.from({ length: run.attempt }, (_, n) => <option key={n} value={n + 1}>Attempt {n + 1} of {run.attempt}</option>)}
      </select>}
      <span class="grow" />
      {lines.length + live.length > 0 && <CopyAndDownload copy={copyLines} download={() => save(run, printed)} />}
    </div>
    {missing && <p class="soft pad bare">Lost or no longer kept: {missing}.</p>}
    {missing && printed.cut && <div class="pad bare"><HistoryBegins /></div>}
    {error && <div class="pad bare"><ErrorNote error={error} /></div>}
    {!failure && !whole && attempt > 0 && (attempt < run.attempt || run.status === "Queued") && <Snoozed run={run} attempt={attempt} />}
    {failure && !whole && attempt < run.attempt && <pre class="pad bare"><b class="bad">{failure.type}: {failure.message}</b>{failure.traceback && "\n" + failure.traceback}</pre>}
    {lines.length + live.length
      ? <Log key={whole || attempt} lines={lines} live={live} leftOut={printed.leftOut} missing={missing} follow={open && (!chosen || chosen === run.attempt)} />
      : !missing && <p class="soft pad">{chosen && chosen < run.attempt ? "It printed nothing." : run.status === "Processing" || whole && open ? "Nothing yet." : run.status === "Queued" && !run.attempt ? "It has not started." : "It printed nothing."}</p>}
  </>
}

function CopyAndDownload({ copy, download }: { copy: () => Promise<void>; download: () => void }) {
  const [error, setError] = useState<ApiError>()
  return <>
    <button type="button" onClick={() => copy().then(() => setError(undefined), setError)}>Copy</button>
    <button type="button" onClick={download}>Download</button>
    <ErrorNote error={error} />
  </>
}

/** Saves the output as a text file, as `belfry run logs` prints it. */
function save(run: Run, { attempt, lines, live }: Printed): void {
  const text = [...lines, ...live].map(line => `${line.time}  ${line.stream.padEnd(6)}  ${lineText(line)}\n`)
  saveFile(`${fileName(run.name)}-${run.id}${stepsOf(run).length ? "" : "-attempt-" + attempt}.txt`, new Blob(text, { type: "text/plain" }))
}

/** Says so if an attempt has ended with a snooze. Only the events know that. */
function Snoozed({ run, attempt }: { run: Run; attempt: number }) {
  const id = run.source.kind === "item" ? run.source.id : run.id
  const snooze = useAnswer<Events>("audit.events", { id, verbs: ["snoozed"], newest: true, limit: 1000 }, [id], search).value?.events.find(event => event.data.attempt - (event.data.unstarted_claims ?? 0) === attempt)
  return snooze ? <p class="pad bare first last">This attempt snoozed until <When at={snooze.data.until} away={false} seconds />. A snooze does not count as a failure.</p> : null
}
