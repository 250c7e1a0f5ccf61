// The secrets and variables in the settings of a function.
import type { RefObject } from "preact"
import { ApiError, ask, failure, type Func } from "../api"
import { Action, Field } from "../parts"
import { may } from "../session"
import { askNewSecret } from "./secret-form"
import { askNewVariable } from "./variable-form"
import { Sources, useVariables } from "./variables"

/** The entries of the field. NAME=value is one entry, also with quotes, commas, or spaces around the sign. */
export const readEnv = (text: string): string[] => text.match(/(?:export\s+)?\w+\s*=\s*(?:"[^"]*"|'[^']*'|\S*)|[^\s,]+/g) ?? []

const assignment = /^(?:export\s+)?([A-Z_][A-Z0-9_]*|[a-z_]+)\s*=\s*(?!=)(["']?)(.+)\2$/

function setEntries(field: HTMLInputElement, entries: string[]): void {
  field.value = [...new Set(entries)].join(" ")
  field.dispatchEvent(new Event("input", { bubbles: true })) // renews the draft
}

function addAndSave(field: HTMLInputElement, name: string): void {
  const entries = readEnv(field.value)
  setEntries(field, entries.includes(name + "?") ? entries : [...entries, name])
  field.form!.requestSubmit()
}

export function EnvField({ f, field, error }: { f: Func; field: RefObject<HTMLInputElement | null>; error?: ApiError }) {
  const variables = useVariables({ id: f.id }).value?.variables
  const adding = { says: `This also saves the settings of ${f.name}.`, stored: (name: string) => addAndSave(field.current!, name) }
  return <div class="later">
    <Field label="Secrets and variables" name="env" error={error} hint="Their names, with spaces between them. DEBUG? is optional, and SHOP_* gives all that begin with SHOP_. The code finds the values in os.environ.">
      <input ref={field} name="env" class="mono" autocomplete="off" spellcheck={false} defaultValue={(f.env ?? []).join(" ")} />
    </Field>
    <Sources variables={variables} />
    <p class="buttons">
      <Action needs="secret.set" act={() => askNewSecret(adding)}>Add a secret…</Action>
      <Action needs="variable.set" act={() => askNewVariable(adding)}>Add a variable…</Action>
    </p>
  </div>
}

/** The first entry that the node takes for a value. The update itself reports all other errors. */
async function findPasted(names: string[]): Promise<string | undefined> {
  try {
    await ask("secret.check", { names })
    return undefined
  } catch (error) {
    const position = /^names\[(\d+)\]$/.exec(failure(error).field)?.[1]
    return position && names[Number(position)]
  }
}

/** If the field has a key in place of a name, this moves the key into the dialog for a new secret, and throws. */
export async function offerToStore(field: HTMLInputElement, f: Func): Promise<void> {
  const entries = readEnv(field.value)
  const added = entries.filter(entry => !f.env?.includes(entry))
  const pasted = added.length > 0 && may("secret.set") && await findPasted(added)
  if (!pasted) return

  setEntries(field, entries.filter(entry => entry !== pasted))

  const [, name, , value = pasted] = assignment.exec(pasted) ?? []
  askNewSecret({
    says: <><b>This looks like a key, not like its name.</b> Store it as a secret, and {f.name} gets it.</>,
    name: name?.toUpperCase(), value, stored: chosen => addAndSave(field, chosen),
  })
  throw new ApiError("invalid", "Not saved: this field takes names, and the audit log would keep a key.", "env")
}
