// The settings of a function: its name, and how its code runs.
import { useRef, useState } from "preact/hooks"
import type { ApiError, Func } from "../api"
import { useUpdate } from "../fields"
import { readDecimal, readWhole } from "../numbers"
import { Action, askToDelete, count, Field, type Fields, Form, InputField, say } from "../parts"
import { CallersWarning } from "./callers"
import { EnvField, offerToStore, readEnv } from "./settings-env"

/** A task runs in the workers of its application, and refuses these. */
const ofStoredCode = ["isolation", "keep_worker", "slots", "sandbox", "process_limit", "file_limit", "file_size_limit", "env"]

/** The settings that apply, as text, as the form has them. */
function valuesOf(f: Func): Fields {
  const all = {
    name: f.name, description: f.description ?? "", timeout: f.timeout, memory_limit: f.memory_limit, pool: f.pool,
    max_attempts: String(f.retry.max_attempts), backoff: f.retry.backoff, multiplier: String(f.retry.multiplier), max_backoff: f.retry.max_backoff,
    retry_on: (f.retry_on ?? []).join(" "), no_retry_on: (f.no_retry_on ?? []).join(" "), on_failure: f.on_failure?.name ?? "",
    confidential: (f.confidential ?? []).join(" "),
    on_executor_loss: f.on_executor_loss, isolation: f.isolation, keep_worker: String(f.keep_worker ?? false), kill_after: f.kill_after ?? "0s",
    slots: String(f.slots ?? 0), runs_per_worker: String(f.runs_per_worker ?? 0), sandbox: f.sandbox, cpu_limit: f.cpu_limit,
    process_limit: String(f.process_limit), file_limit: String(f.file_limit), file_size_limit: f.file_size_limit, output_limit: f.output_limit, env: (f.env ?? []).join(" "),
  }
  return Object.fromEntries(Object.entries(all).filter(([name]) => !f.task || (name === "runs_per_worker" ? f.task.async : !ofStoredCode.includes(name))))
}

/** Where a changed form is kept until the settings are saved, here or by others. A new version of the code leaves it alone. */
const draftOf = (f: Func) => `settings of ${f.id} ${JSON.stringify(valuesOf(f))}`

const ofRetry = ["max_attempts", "backoff", "multiplier", "max_backoff"]
const wholeNumbers = ["max_attempts", "slots", "runs_per_worker", "process_limit", "file_limit"]

function typed(fields: Fields, name: string): unknown {
  const text = fields[name]!
  if (name === "env") return readEnv(text)
  if (name === "retry_on" || name === "no_retry_on" || name === "confidential") return text.split(/[\s,]+/).filter(Boolean)
  if (name === "keep_worker") return text === "true"
  if (name === "multiplier") return readDecimal(fields, name) ?? 0
  return wholeNumbers.includes(name) ? readWhole(fields, name) ?? 0 : text
}

/** The request that changes what differs. */
function changes(was: Fields, is: Fields): object {
  const input: Record<string, unknown> = {}, retry: Record<string, unknown> = {}
  for (const [name, text] of Object.entries(is)) {
    if (text === was[name]) continue
    const value = typed(is, name)
    if (ofRetry.includes(name)) retry[name] = value
    else input[name] = value
  }
  return Object.keys(retry).length ? { ...input, retry } : input
}

/** The settings, for users who may read but not change them. */
export function SettingsView({ f }: { f: Func }) {
  const rows = Object.entries(valuesOf(f)).filter(([, value]) => value)
  return <div class="sheet pad later">
    <details>
      <summary>Settings</summary>
      <dl>{rows.map(([name, value]) => <><dt>{name.replaceAll("_", " ")}</dt><dd>{value}</dd></>)}</dl>
    </details>
  </div>
}

function summaryOf(f: Func): string {
  const time = f.timeout === "0s" ? "no timeout" : `${f.timeout} at most`
  const memory = f.memory_limit === "0B" ? "no memory limit" : f.memory_limit
  const variables = f.env?.length ? count(f.env.length, "variable") : "no variables"
  return [time, memory, count(f.retry.max_attempts, "attempt"), `pool ${f.pool}`, ...f.task ? [] : [variables]].join(", ")
}

export function Settings({ f, saved }: { f: Func; saved: (f: Func) => void }) {
  const [open, setOpen] = useState(() => sessionStorage.getItem(draftOf(f)) !== null)
  return <div class="sheet pad later">
    <details open={open} onToggle={event => setOpen(event.currentTarget.open)}>
      <summary>Settings <small>{summaryOf(f)}</small></summary>
      {open && <SettingsForm f={f} saved={saved} />}
      <p class="buttons"><Action danger act={() => askToDelete("function", f, <><CallersWarning id={f.id} />Its versions and runs stay in the audit log. This works only if no active schedule and no unfinished item uses it.</>)}>Delete {f.name}…</Action></p>
    </details>
  </div>
}

/** Changes the fields that differ from what was shown. */
function SettingsForm({ f, saved }: { f: Func; saved: (f: Func) => void }) {
  const [shown, setShown] = useState(f)
  const values = valuesOf(shown)
  const update = useUpdate("function", f)
  const env = useRef<HTMLInputElement>(null)
  const send = async (fields: Fields) => {
    if (env.current) await offerToStore(env.current, shown)

    const input = changes(values, fields)
    if (!Object.keys(input).length) return say("Nothing has changed")
    const next = await update(input)
    saved(next)
    setShown(next)
    say("The settings are saved. They apply from the next run on.")
  }
  const text = (name: string, label: string, error?: ApiError, hint?: string) =>
    name in values && <InputField label={label} name={name} error={error} hint={hint} defaultValue={values[name]} />
  const choice = (name: string, label: string, error: ApiError | undefined, options: Record<string, string>) =>
    name in values && <Field label={label} name={name} error={error}><select name={name}>
      {Object.entries(options).map(([value, says]) => <option key={value} value={value} selected={value === values[name]}>{says}</option>)}
    </select></Field>
  return <Form manual="retries" send={send} of={shown} submit="Save the settings" draft={draftOf(shown)}>{error => <>{"env" in values && <EnvField f={shown} field={env} error={error} />}<div class="fields">
    {text("name", "Name", error, f.task && "The application sends its messages to the function with the name of the task.")}
    {text("description", "Description", error)}
    {text("timeout", "Timeout", error, "Such as 90s, 5m or 1h30m." + (f.task ? " 0s: no limit." : ""))}
    {text("kill_after", "Kill after", error, "Time to clean up after a timeout or a cancel. 0s: one second.")}
    {text("memory_limit", "Memory", error, "Resident memory of each process of a run, such as 512MiB." + (f.task ? " 0B: no limit." : ""))}
    {text("max_attempts", "Maximum attempts", error, f.task ? "1: only the task itself decides about retries." : "1: a failed run is not retried.")}
    {text("backoff", "First retry delay", error)}
    {text("multiplier", "Backoff multiplier", error)}
    {text("max_backoff", "Longest retry delay", error)}
    {text("retry_on", "Retry only", error, "Exception classes, such as ConnectionError requests.Timeout. Empty: all.")}
    {text("no_retry_on", "Never retry", error, "Exception classes, such as ValueError.")}
    {text("on_failure", "Failure handler", error, "The name of a function that runs once after a run has failed, with its data.")}
    {text("confidential", "Confidential arguments", error, "Names, such as reset_code. New items and runs have them encrypted, and people see ***.")}
    {choice("on_executor_loss", "If its executor is lost", error, { retry: "Retry the run", fail: "Let the run fail" })}
    {text("pool", "Pool of executors", error, f.task && "A message goes to the pool of its own queue.")}
    {choice("isolation", "Process", error, { warm: "warm: reused for one version and user", shared: "shared: reused across functions and users", fresh: "fresh: a new one for each run" })}
    {choice("keep_worker", "Keep the worker", error, { false: "No: reset it after each run, and replace it after an exception", true: "Yes: undo nothing, and keep it after an exception" })}
    {text("slots", "Slots", error, "Runs at once on each executor. 0: the executor's base slots.")}
    {text("runs_per_worker", "Runs per worker", error, "Runs of an async def that share one worker, which is then kept. 0: one at a time.")}
    {choice("sandbox", "Sandbox", error, { "": "The executor's own", none: "none", process: "process or stricter", restricted: "restricted or stricter", isolated: "isolated" })}
    {text("cpu_limit", "Processor time", error, "0s: no limit.")}
    {text("process_limit", "Processes and threads", error)}
    {text("file_limit", "Open files", error)}
    {text("file_size_limit", "Size of a file", error, "0B: no limit.")}
    {text("output_limit", "Output that is kept", error)}
  </div></>}</Form>
}
