// The time that new workers spend loading a function.
import type { Func } from "../api"
import { sentenceOf } from "../parts"

/** On the page of a function. */
export function Advice({ f }: { f: Func }) {
  return f.advice ? <p class="sheet pad note warning">{sentenceOf(f.advice)}</p> : null
}
