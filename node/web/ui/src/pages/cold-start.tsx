// The time that new workers spend loading a function.
import type { Func, Run } from "../api"
import { sentenceOf } from "../parts"
import { span } from "../time"

/** On the page of a run. */
export function ColdStart({ run: { cold_start: cold } }: { run: Run }) {
  return cold ? <p class="soft"><b>Cold start:</b> a new worker spent {span(cold.load_ms)} loading the function. {sentenceOf(cold.words)}</p> : null
}

/** On the page of a function. */
export function Advice({ f }: { f: Func }) {
  return f.advice ? <p class="sheet pad note warning">{sentenceOf(f.advice)}</p> : null
}
