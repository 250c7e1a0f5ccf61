// The error, the data and the result of a run or an item.
import type { Item, Run } from "../api"
import { Hidden, hides, json } from "../parts"
import { envelopeOf } from "../task-message"
import { LargeValues } from "./large-values"
import { Result } from "./result"
import { ErrorInFull } from "./run-error"
import { TaskArguments } from "./task"
import { ProblemsOf } from "./variables"

export function Failed({ of }: { of: Run | Item }) {
  if (hides(of, "error")) return <div class="sheet pad failed">The error is <Hidden />.</div>
  if (!of.error) return null

  return <>
    <div class="sheet pad failed"><ErrorInFull error={of.error} /></div>
    {of.error.type === "VariableMissing" && of.function?.id && <ProblemsOf id={of.function.id} />}
  </>
}

export function DataAndResult({ of }: { of: Run | Item }) {
  return <>
    {envelopeOf(of.data) ? <TaskArguments of={of} /> : <><h2>Data</h2>{hides(of, "data") ? <Hidden /> : <pre>{json(of.data ?? {})}</pre>}</>}
    <LargeValues data={of.data} />
    {hides(of, "result") && <><h2 class="later">Result</h2><Hidden /></>}
    {of.result != null && <><h2 class="later">Result</h2><Result of={of} /></>}
  </>
}
