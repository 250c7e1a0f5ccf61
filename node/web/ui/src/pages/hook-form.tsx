import { signal } from "@preact/signals"
import { useState } from "preact/hooks"
import { ApiError, ask, failure } from "../api"
import { changed, NameField, Options, useUpdate } from "../fields"
import { Field, type Fields, Form, useHeading } from "../parts"
import type { Hook } from "../records"
import { goBack, replace, setQuery } from "../route"
import { checkUnused, readValue, ValueField, whoCanRead } from "./secret-form"

export const signatures: Record<string, string> = { "": "Not checked", github: "GitHub", stripe: "Stripe", slack: "Slack", shopify: "Shopify", standard: "Standard Webhooks" }

export const vendors: Record<string, string> = {
  "": "Other", github: "GitHub", meta: "Meta", msgraph: "Microsoft Graph", sendgrid: "SendGrid", shopify: "Shopify", slack: "Slack", stripe: "Stripe", svix: "Svix", twilio: "Twilio",
}

/** The answer to the last change, with the URL and the warnings. The hook's page shows it until the user leaves. */
export const lastAnswer = signal<Hook>()

/** Belfry checks no signature of these vendors. */
const unsigned = ["msgraph", "sendgrid", "twilio"]

/** Stores the secret of a hook that was just saved. A failure becomes a note, as the user must still see the URL. */
async function withSecret(hook: Hook, value: string): Promise<Hook> {
  try {
    await ask("secret.set", { name: hook.secret, value })
    return hook
  } catch (error) {
    return { ...hook, note: `${hook.note ?? ""}\nthe webhook is saved, but its secret is not: ${failure(error).message}`.trim() }
  }
}

export function HookForm({ hook }: { hook?: Hook }) {
  const update = useUpdate("hook", hook), title = hook ? `Change ${hook.name}` : "New webhook"
  const [vendor, setVendor] = useState(hook?.vendor ?? "")
  const vendorSetsOptions = vendor !== "" && vendor !== hook?.vendor
  useHeading(title)
  const vendorSecret = vendorSetsOptions ? vendor.toUpperCase() + "_SIGNING_SECRET" : ""
  const send = async ({ value: typed, ...fields }: Fields, before: Fields, sure: boolean) => {
    const value = readValue(typed)
    const secret = fields.secret || vendorSecret
    if (value && !secret) throw new ApiError("invalid", "The secret needs a name, such as SHOP_SIGNING_SECRET.", "secret")
    if (value && !sure) await checkUnused(secret, "secret")

    const given = Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== "")) // an empty field would replace its default
    const saved = hook ? { ...await update(changed(before, fields)), url: lastAnswer.peek()?.url } : await ask<Hook>("hook.create", given)
    lastAnswer.value = value ? await withSecret(saved, value) : saved
    replace("/hooks/" + saved.id)
  }
  const input = (name: "subject" | "each" | "subject_from" | "id_from" | "headers" | "body_fields" | "secret", example: string) =>
    <input name={name} class="mono" autocomplete="off" spellcheck={false} placeholder={example} defaultValue={hook?.[name] ?? ""} />
  return <>
    <div class="head"><h1>{title}</h1></div>
    <div class="sheet pad">
      <Form manual="webhooks" send={send} submit={hook ? "Save" : "Create"} close={() => hook ? setQuery({ edit: "" }) : goBack("/hooks")}>{error => <>
        <NameField of={hook} error={error} />
        <div class="pair">
          <Field label="Vendor" name="vendor" error={error} hint="Sets the other options. You can change them afterwards.">
            <select name="vendor" onChange={event => setVendor(event.currentTarget.value)}><Options of={vendors} chosen={vendor} /></select>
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
        {!(vendorSetsOptions && unsigned.includes(vendor)) && <div class="pair">
          <Field label="Name of the secret" name="secret" error={error} hint="Its name, not its value.">{input("secret", vendorSecret || "SHOP_SIGNING_SECRET")}</Field>
          <ValueField label="Value of the secret" error={error} hint={"Leave it empty to keep the value, or to set it later. " + whoCanRead} />
        </div>}
      </>}</Form>
    </div>
  </>
}
