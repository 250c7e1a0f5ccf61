// Where the names that functions and hooks use get their values.
import { useAnswer, useReloading } from "../live"
import { Action, RefLink, sentenceOf } from "../parts"
import type { Variable, Variables } from "../records"
import { askValue } from "./secret-form"
import { askPlainValue } from "./variable-form"

const checkEvery = 10_000 // ms; no change tells of the files of executors

export function useVariables(of?: { id?: string; names?: string[] }) {
  const answer = useAnswer<Variables>("secret.check", of, ["secret", "variable", "function", "hook"])
  useReloading(answer, checkEvery)
  return answer
}

export const fileWins = "A file on the server has this name too, and its value wins."

const isPattern = (name: string) => name.endsWith("*")

export function SetValue({ name, stored, plain }: Pick<Variable, "name" | "stored" | "plain">) {
  if (isPattern(name)) return null
  if (plain && !stored) return <Action needs="variable.set" label={`Edit ${name}`} act={() => askPlainValue(name)}>Edit…</Action>
  if (name !== name.toUpperCase()) return <small>To store a secret, write its name in capitals.</small>

  const verb = stored ? "Replace" : "Set"
  return <Action needs="secret.set" label={`${verb} ${name}`} act={() => askValue(name)}>{verb}…</Action>
}

/** The names without a value, each with its remedy. */
export function Problems({ variables = [], named }: { variables?: Variable[]; named?: boolean }) {
  const failing = variables.filter(v => v.problem)
  if (!failing.length) return null

  return <div class="sheet pad before warning variables" role="alert">{failing.map(v => <div key={v.name} class="buttons">
    <span>{named && <><RefLink to={v.affects} />: </>}{v.problem!.startsWith(v.name) ? v.problem + "." : sentenceOf(v.problem!)}</span><SetValue {...v} />
  </div>)}</div>
}

/** The problems of one function. */
export const ProblemsOf = ({ id }: { id: string }) => <Problems variables={useVariables({ id }).value?.variables} />

function sourceOf({ name, stored, plain, in_file, problem }: Variable): string {
  if (isPattern(name)) return "No match."
  if (stored) return in_file ? fileWins : "A stored secret."
  if (plain) return in_file ? fileWins : "A stored variable."
  if (in_file) return "From a file on the server."
  return problem ? "No value." : "Not stored. An executor may have it."
}

export function Sources({ variables = [] }: { variables?: Variable[] }) {
  return <div class="variables">{variables.map(v => <div key={v.name} class="buttons">
    <code>{v.name}</code><small>{sourceOf(v)}</small><SetValue {...v} />
  </div>)}</div>
}
