// Asks for the value of a plain variable.
import { type ApiError, ask, Question } from "../api"
import { withoutStrayBreak } from "../line-break"
import { askFirst, Field, type Fields, InputField, say } from "../parts"
import type { Secrets, StoredVariable, StoredVariables } from "../records"

const notForKeys = "Belfry shows the value, and the audit log keeps it. Store keys and passwords as secrets."

function PlainField({ value, error, autofocus }: { value?: string; error?: ApiError; autofocus?: boolean }) {
  return <Field label="Value" name="value" error={error} hint="Stored exactly as you type it. It may be empty.">
    <textarea name="value" class="mono" rows={2} autofocus={autofocus} defaultValue={value} autocomplete="off" autocapitalize="none" spellcheck={false} />
  </Field>
}

async function findVariable(name: string): Promise<StoredVariable | undefined> {
  const { variables } = await ask<StoredVariables>("variable.list", {})
  return variables.find(variable => variable.name === name)
}

async function store(name: string, typed = "", force = false, old?: StoredVariable): Promise<void> {
  const text = typed.replaceAll("\r\n", "\n")
  const value = old?.value?.endsWith("\n") ? text : withoutStrayBreak(text)

  await ask("variable.set", { name, value, force })
  say(`${name} is stored. It applies from now on.`)
}

/** Sets or changes the value of a name. */
export async function askPlainValue(name: string): Promise<void> {
  const old = await findVariable(name)
  askFirst({
    manual: "secrets#variables",
    title: `Set ${name}`, says: notForKeys, yes: "Store the variable", act: ({ value }) => store(name, value, old?.overridden, old),
    fields: error => <PlainField value={old?.value} error={error} autofocus />,
  })
}

/** Asks before the variable gets a name that is in use. */
async function checkUnused(name: string): Promise<void> {
  const { secrets } = await ask<Secrets>("secret.list", {})
  if (secrets.some(secret => secret.name === name)) {
    throw new Question(`${name} is a secret, which wins until you delete it. This value would be stored in plain text.`, "Store it in plain text", "name")
  }
  if (await findVariable(name)) throw new Question(`A variable ${name} exists.`, "Replace the value", "name")
}

interface NewVariable { says?: string; stored?: (name: string) => void }

export function askNewVariable({ says, stored }: NewVariable = {}): void {
  const act = async (fields: Fields, sure: boolean) => {
    const name = fields.name!.trim()
    if (!sure) await checkUnused(name)

    await store(name, fields.value, sure)
    stored?.(name)
  }
  askFirst({
    manual: "secrets#variables",
    title: "New variable", says: <>{says} {notForKeys}</>, yes: "Store the variable", act,
    fields: error => <>
      <InputField label="Name" name="name" error={error} hint={<>Such as SHOP_URL. Code reads it as <code>os.environ["SHOP_URL"]</code>.</>}
        class="mono" required autofocus autocomplete="off" autocapitalize="characters" spellcheck={false} />
      <PlainField error={error} />
    </>,
  })
}
