// Templates of functions, which send notifications or run jobs in other services.
import { useState } from "preact/hooks"
import { afterStoring, ask, type Func, type Run } from "../api"
import { useAnswer } from "../live"
import { Action, askFirst, type Fields, InputField, say, StatusMark, When } from "../parts"
import type { FunctionTemplate as Template } from "../records"
import { ErrorHelp } from "./run-error"
import { startTest } from "./test-run"
import { readValue, ValueField, whoCanRead } from "./secret-form"
import { Sources, useVariables } from "./variables"

export type { Template }

export const useTemplates = () => useAnswer<{ templates: Template[] }>("function.templates", {}).value?.templates ?? []

/** Whether a template runs jobs in another service. Its secrets are named after its function. */
export const isService = (template: Template) => !template.test

/** A service's template as it is for a function with this name. */
export async function namedFor(template: Template, name: string): Promise<Template> {
  const { templates } = await ask<{ templates: Template[] }>("function.templates", { function: name })
  return templates.find(one => one.name === template.name) ?? template
}

export const titleOf = ({ name }: Template) => ({ slack: "Slack", email: "E-mail", "email-to": "E-mail to a customer", webhook: "Webhook", teams: "Teams", pagerduty: "PagerDuty", http: "HTTP service", nats: "NATS service" })[name] ?? name

/** The notification template that a function was made from. Its variables tell, as people change the name and the code. */
export const templateOf = (f: Func, templates: Template[]) => templates.find(template => !isService(template) && readsSecretsOf(f, template))

const readsSecretsOf = (f: Func, template: Template) => template.env.every(name => f.env.includes(name))

/** Whether a function is a ready one that can tell of any event. email-to cannot: it needs an address in its data. */
export const sendsAlerts = (f: Func, templates: Template[]) => (templateOf(f, templates)?.name ?? "email-to") !== "email-to"

/** What a function takes from its template, besides a name and the code. */
export const settingsOf = ({ description, env, retry, runs_per_worker, isolation }: Template) => ({ description, env, retry, runs_per_worker, isolation })

/** Which secrets a template needs. */
export function Needs({ template }: { template: Template }) {
  return <>It reads {template.env.map((name, n) => <>{n > 0 && ", "}<code>{name}</code></>)} from the secrets.</>
}

const examples: Record<string, string> = {
  SLACK_WEBHOOK_URL: "The address of an incoming webhook of Slack.", WEBHOOK_URL: "The address that gets the messages.",
  TEAMS_WEBHOOK_URL: "The address of a workflow that receives Teams webhook requests.",
  PAGERDUTY_URL: "https://events.pagerduty.com/v2/enqueue, or with events.eu.pagerduty.com in the EU.", PAGERDUTY_ROUTING_KEY: "The integration key of an Events API v2 integration.",
  SMTP_URL: "Such as smtp://user:password@mail.example.com:587.", MAIL_FROM: "The sender’s address.", MAIL_TO: "One address, or several with commas between them.",
}

/** A field for each secret of a template that has no value yet. */
function SecretFields({ template }: { template: Template }) {
  const missing = useVariables({ names: template.env }).value?.variables.filter(v => !v.stored && !v.plain && !v.in_file)
  if (!missing?.length) return null

  return <>
    {missing.map(({ name }) => <ValueField key={name} label={name} name={name} hint={examples[name]} />)}
    <p><small>You can also set secrets later. {whoCanRead}</small></p>
  </>
}

/** Copies a template as it is, without leaving the page. */
export function askCopy(template: Template, made: (f: Func) => void): void {
  const create = async ({ name, ...secrets }: Fields) => {
    const input = { name, code: template.code, ...settingsOf(template) }
    await ask("function.create", { ...input, dry_run: true }) // a refusal must come before any secret is stored

    const stored: string[] = []
    const next = <T,>(request: Promise<T>) => stored.length ? afterStoring(`Belfry has stored ${stored.join(", ")}`, request) : request
    for (const [secret, typed] of Object.entries(secrets)) {
      const value = readValue(typed)
      if (!value) continue

      await next(ask("secret.set", { name: secret, value }))
      stored.push(secret)
    }

    const f = await next(ask<Func>("function.create", input))
    say(`${f.name} is saved`)
    made(f)
  }
  askFirst({
    manual: "notifications",
    title: `New function: ${titleOf(template)}`, yes: "Create the function", act: create,
    says: <><p>{template.description}.</p><p><Needs template={template} /> You can change its code later.</p></>,
    fields: error => <>
      <InputField label="Name of the function" name="name" error={error} autofocus autocomplete="off" defaultValue={template.name} />
      <SecretFields template={template} />
    </>,
  })
}

/** Offers the template's code for a copy that differs from it, since an upgrade changes no function. */
export function LoadTemplate({ f, templates, load }: { f: Func; templates: Template[]; load: (code: string) => void }) {
  const service = templates.find(one => isService(one) && f.code.startsWith(one.code.split("\n", 1)[0]!)) // by its docstring
  const named = useAnswer<{ templates: Template[] }>("function.templates", service && { function: f.name }).value?.templates
  const template = service ? named?.find(one => one.name === service.name && readsSecretsOf(f, one)) : templateOf(f, templates)
  const isCopy = service || f.code.includes("belfry_test") // other code may read the same secrets
  if (!template || !isCopy || template.code === f.code) return null

  return <p class="buttons">
    <Action act={() => load(template.code)}>Load the current template</Action>
    <small>This code differs from the template “{titleOf(template)}”. You see the changes before you save.</small>
  </p>
}

interface SendTestProps {
  f: Func
  templates: Template[]
  /** Unsaved code, which sends the test in place of the saved version. */
  draft?: string
}

/** Sends a test message with a function that was made from a template. It shows nothing for other functions. */
export function SendTest({ f, templates, draft }: SendTestProps) {
  const [sent, setSent] = useState("")
  const template = templateOf(f, templates)
  if (!template) return null
  const send = async () => {
    if (sent) await ask("run.cancel", { id: sent, reason: "another test was sent" }).catch(() => {}) // it may wait for its next attempt, or have ended
    setSent("")
    setSent((await startTest(f, template.test, draft)).id)
  }
  return <div class="sheet pad before">
    <h2>Does {f.name} reach you?</h2>
    <div class="buttons"><Action act={send}>{draft !== undefined ? "Send a test with the draft" : "Send a test"}</Action><small>This sends a real message.</small></div>
    <div role="status">{sent && <Outcome key={sent} id={sent} f={f} />}</div>
  </div>
}

function Outcome({ id, f }: { id: string; f: Func }) {
  const run = useAnswer<Run>("run.get", { id }, [id, "run"]).value
  const variables = useVariables(run?.error ? { id: f.id } : undefined).value?.variables
  if (!run) return null
  return <>
    <p class="buttons">
      {run.status === "Queued" && run.error ? <span><b class="bad">Not sent.</b> The next attempt begins <When at={run.retry_at} seconds away={false} />.</span> : <StatusMark status={run.status} />}
      {run.status === "Completed" && <span>The test is sent.</span>}<a class="text" href={"/runs/" + id}>Open the run</a>
    </p>
    {run.error && <div><pre class="bad">{run.error.type}: {run.error.message}</pre><ErrorHelp error={run.error} /></div>}
    {run.error?.type === "VariableMissing" && <p><b>A secret is missing.</b> Set it, then send the test again.</p>}
    <Sources variables={variables} />
  </>
}
