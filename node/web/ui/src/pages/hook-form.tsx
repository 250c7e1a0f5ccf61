import { signal } from "@preact/signals"
import { useState } from "preact/hooks"
import { ask, askAll, Question } from "../api"
import { changed, draftOf, NameField, Options, useUpdate } from "../fields"
import { Field, type Fields, Form, useHeading } from "../parts"
import type { Hook } from "../records"
import { goBack, replace, setQuery } from "../route"

export const signatures: Record<string, string> = { "": "Not checked", github: "GitHub", stripe: "Stripe", slack: "Slack", shopify: "Shopify", standard: "Standard Webhooks" }

export const vendors: Record<string, string> = {
  "": "Other", github: "GitHub", meta: "Meta", msgraph: "Microsoft Graph", sendgrid: "SendGrid", shopify: "Shopify", slack: "Slack", stripe: "Stripe", svix: "Svix", twilio: "Twilio",
}

/** The answer to the last change, with the URL and the warnings. The hook's page shows it until the user leaves. */
export const lastAnswer = signal<Hook>()

/** Belfry checks no signature of these vendors. */
const unsigned = ["msgraph", "sendgrid", "twilio"]

/** Two webhooks of one vendor get the same name by default, and a new value would then break the older one. */
async function checkUnshared(secret: string, id?: string): Promise<void> {
  const { records } = await askAll<Hook>("hook.list", {})
  const other = records.find(hook => hook.secret === secret && hook.id !== id)
  if (other) throw new Question(`The webhook “${other.name}” uses the secret ${secret}. Give another name, unless both have the same value.`, "Share the secret", "secret")
}

export function HookForm({ hook: latest }: { hook?: Hook }) {
  const [hook] = useState(latest) // as it was when the form opened
  const update = useUpdate("hook", hook), title = hook ? `Change ${hook.name}` : "New webhook"
  const [vendor, setVendor] = useState(hook?.vendor ?? "")
  const vendorSetsOptions = vendor !== "" && vendor !== hook?.vendor
  useHeading(title)
  const vendorSecret = vendorSetsOptions ? vendor.toUpperCase() + "_SIGNING_SECRET" : ""
  const send = async (fields: Fields, before: Fields, sure: boolean) => {
    if (vendorSecret && !fields.secret && !sure) await checkUnshared(vendorSecret, hook?.id)

    const given = Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== "")) // an empty field would replace its default
    const saved = hook ? { ...await update(changed(before, fields)), url: lastAnswer.peek()?.url } : await ask<Hook>("hook.create", given)
    lastAnswer.value = saved
    replace("/hooks/" + saved.id)
  }
  const input = (name: "subject" | "each" | "subject_from" | "id_from" | "headers" | "body_fields" | "secret", example: string) =>
    <input name={name} class="mono" autocomplete="off" spellcheck={false} placeholder={example} defaultValue={hook?.[name] ?? ""} />
  return <>
    <div class="head"><h1>{title}</h1></div>
    <div class="sheet pad">
      <Form manual="webhooks" send={send} submit={hook ? "Save" : "Create"} close={() => hook ? setQuery({ edit: "" }) : goBack("/hooks")} draft={hook ? draftOf(hook) : "new webhook"}>{error => <>
        <NameField of={hook} error={error} />
        <div class="pair">
          <Field label="Vendor" name="vendor" error={error} hint="Sets the other options. You can change them afterwards.">
            <select name="vendor" onInput={event => setVendor(event.currentTarget.value)}><Options of={vendors} chosen={vendor} /></select>
          </Field>
          <Field label="Subject" name="subject" error={error} hint="All its messages begin with it.">{input("subject", vendor || "shop")}</Field>
        </div>
        {!vendorSetsOptions && <>
          <Field label="One message for each element of" name="each" error={error} hint="For batches: body, or a path such as body.events. In the next two fields, body is then the element.">{input("each", "")}</Field>
          <div class="pair">
            <Field label="Rest of the subject from" name="subject_from" error={error} hint="Optional: body.a.b or header.NAME.">{input("subject_from", "body.type")}</Field>
            <Field label="Id from" name="id_from" error={error} hint="Optional. Belfry ignores an event whose id it has seen before.">{input("id_from", "body.id")}</Field>
          </div>
          <div class="pair">
            <Field label="Headers for rules" name="headers" error={error} hint="Optional names, separated by commas. Rules read them in delivery.headers.">{input("headers", "X-Shop-Domain")}</Field>
            <Field label="Fields around a batch" name="body_fields" error={error} hint="Optional names, separated by commas. Rules read them in delivery.body.">{input("body_fields", "account")}</Field>
          </div>
          <Field label="Signature" name="signature" error={error}><select name="signature"><Options of={signatures} chosen={hook?.signature} /></select></Field>
        </>}
        {vendorSetsOptions && unsigned.includes(vendor) && <p>Belfry checks no signature of {vendors[vendor]}, so keep the URL secret.</p>}
        {!(vendorSetsOptions && unsigned.includes(vendor)) &&
          <Field label="Name of the secret" name="secret" error={error} hint="Its name, not its value. You set the value on the next page.">{input("secret", vendorSecret || "SHOP_SIGNING_SECRET")}</Field>}
      </>}</Form>
    </div>
  </>
}
