import { signal } from "@preact/signals"
import { ask } from "../api"
import { changed, NameField, Options, useUpdate } from "../fields"
import { Field, type Fields, Form, useHeading } from "../parts"
import type { Hook } from "../records"
import { goBack, replace, setQuery } from "../route"

export const signatures: Record<string, string> = { "": "Not checked", github: "GitHub", stripe: "Stripe", standard: "Standard Webhooks" }

/** The answer to the last change, with the URL and the warnings. The hook's page shows it until the user leaves. */
export const lastAnswer = signal<Hook>()

export function HookForm({ hook }: { hook?: Hook }) {
  const update = useUpdate("hook", hook), title = hook ? `Change ${hook.name}` : "New hook"
  useHeading(title)
  const send = async (fields: Fields, before: Fields) => {
    lastAnswer.value = hook ? { ...await update(changed(before, fields)), url: lastAnswer.peek()?.url } : await ask<Hook>("hook.create", fields)
    replace("/hooks/" + lastAnswer.peek()!.id)
  }
  const input = (name: "subject" | "subject_from" | "id_from" | "secret", example: string) =>
    <input name={name} class="mono" autocomplete="off" spellcheck={false} placeholder={example} defaultValue={hook?.[name] ?? ""} />
  return <>
    <div class="head"><h1>{title}</h1></div>
    <div class="sheet pad">
      <Form send={send} submit={hook ? "Save" : "Create"} close={() => hook ? setQuery({ edit: "" }) : goBack("/hooks")}>{error => <>
        <NameField of={hook} error={error} />
        <div class="pair">
          <Field label="Subject" name="subject" error={error} hint="All its messages begin with it.">{input("subject", "stripe")}</Field>
          <Field label="Rest of the subject from" name="subject_from" error={error} hint="Optional: body.a.b or header.NAME.">{input("subject_from", "body.type")}</Field>
        </div>
        <Field label="Id from" name="id_from" error={error} hint="Optional. A delivery whose id was seen before does nothing.">{input("id_from", "body.id")}</Field>
        <div class="pair">
          <Field label="Signature" name="signature" error={error}><select name="signature"><Options of={signatures} chosen={hook?.signature} /></select></Field>
          <Field label="Name of the secret" name="secret" error={error} hint="Its name in the --secrets-file of the nodes, not its value.">{input("secret", "STRIPE_SIGNING_SECRET")}</Field>
        </div>
      </>}</Form>
    </div>
  </>
}
