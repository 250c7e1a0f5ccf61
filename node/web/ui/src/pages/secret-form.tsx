// Asks for the value of a secret. A form with such a field must have no draft, or the browser would store the value.
import type { ComponentChildren } from "preact"
import { useState } from "preact/hooks"
import { ApiError, ask, Question } from "../api"
import { askFirst, Field, type Fields, InputField, say } from "../parts"
import type { Secrets, StoredVariables } from "../records"

export const whoCanRead = "Belfry never shows a value again, but an editor can read any secret through code."

interface ValueFieldProps { label?: string; name?: string; hint?: string; error?: ApiError; autofocus?: boolean; pasted?: string }

/** A text area, because a password field drops the line breaks of a PEM key, and browsers offer to save it. */
export function ValueField({ label = "Value", name = "value", hint, error, autofocus, pasted }: ValueFieldProps) {
  const [shown, setShown] = useState(false)
  const toggle = <button type="button" class="link text" onClick={() => setShown(!shown)}>{shown ? "Hide the input" : "Show the input"}</button>
  return <Field label={label} name={name} error={error} hint={<>{hint} {toggle}</>}>
    <textarea name={name} class={shown ? "mono" : "mono masked"} rows={2} autofocus={autofocus} defaultValue={pasted}
      autocomplete="off" autocapitalize="none" autocorrect="off" spellcheck={false} />
  </Field>
}

/** One line loses the spaces that copying adds. Several lines end with a line break, which OpenSSH needs. */
export function readValue(typed = ""): string {
  const text = typed.replaceAll("\r\n", "\n").trim()
  return text.includes("\n") ? text + "\n" : text
}

/** Asks before a new secret replaces one with the same name, whose value cannot be brought back, or overrides a variable. */
async function checkUnused(name: string): Promise<void> {
  const [{ secrets }, { variables }] = await Promise.all([ask<Secrets>("secret.list", {}), ask<StoredVariables>("variable.list", {})])
  if (secrets.some(secret => secret.name === name && !secret.unreadable)) {
    throw new Question(`A secret ${name} exists. Choose another name, or replace its value for all that use it.`, "Replace the value", "name")
  }
  if (variables.some(variable => variable.name === name)) {
    throw new Question(`A variable ${name} exists. Choose another name, or all that use it get this secret in its place.`, "Override the variable", "name")
  }
}

async function store(name: string, typed?: string): Promise<void> {
  const value = readValue(typed)
  if (!value) throw new ApiError("invalid", "The value is empty: paste it here.", "value")

  await ask("secret.set", { name, value })
  say(`${name} is stored. It applies from now on.`)
}

/** Sets or replaces the value of a name. */
export function askValue(name: string): void {
  askFirst({
    manual: "secrets",
    title: `Set ${name}`, says: whoCanRead, yes: "Store the secret", act: ({ value }) => store(name, value),
    fields: error => <ValueField error={error} autofocus />,
  })
}

interface NewSecret {
  says?: ComponentChildren
  /** What the fields have at first. */
  name?: string
  value?: string
  stored?: (name: string) => void
}

export function askNewSecret({ says, name, value, stored }: NewSecret = {}): void {
  const act = async (fields: Fields, sure: boolean) => {
    const chosen = fields.name!.trim()
    if (!sure) await checkUnused(chosen)

    await store(chosen, fields.value)
    stored?.(chosen)
  }
  askFirst({
    manual: "secrets",
    title: "New secret", says: <>{says} {whoCanRead}</>, yes: "Store the secret", act,
    fields: error => <>
      <InputField label="Name" name="name" error={error} hint={<>Such as API_KEY. Code reads it as <code>os.environ["API_KEY"]</code>.</>}
        class="mono" defaultValue={name} required autofocus autocomplete="off" autocapitalize="characters" spellcheck={false} />
      <ValueField error={error} pasted={value} />
    </>,
  })
}
