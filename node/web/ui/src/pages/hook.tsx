import { useEffect } from "preact/hooks"
import { ask } from "../api"
import { copy } from "../copy"
import { useAnswer, useReloading } from "../live"
import { Action, askFirst, askToDelete, Change, count, Empty, Hidden, RefLink, say, useHeading, When } from "../parts"
import type { Hook, HookDeliveries, HookDelivery } from "../records"
import { place } from "../route"
import { may } from "../session"
import { withoutSecrets } from "./code-note"
import { Does } from "./history"
import { HookForm, lastAnswer, signatures, vendors } from "./hook-form"
import { subjectOf } from "./hooks"
import { Problems, Sources, useVariables } from "./variables"

export { Hooks } from "./hooks"

export function HookPage({ id }: { id: string }) {
  const answer = useAnswer<Hook>("hook.get", { id }, [id])
  const h = answer.value, form = place.value.query.has("edit")
  const variables = useVariables(h?.secret ? { id } : undefined).value?.variables
  useHeading(form ? undefined : h?.name)
  useEffect(() => () => { lastAnswer.value = undefined }, [])
  if (!h) return <Empty answer={answer} what="such webhook" />
  if (form) return <HookForm hook={h} />
  const url = lastAnswer.value?.url
  const note = withoutSecrets(lastAnswer.value)
  return <>
    <div class="head">
      <h1>{h.name}</h1><span class="grow" />
      <Change entity="hook" />
      <Action needs="hook.renew" act={() => askRenew(h)}>New URL…</Action>
      <Action needs="hook.delete" danger act={() => askToDelete("hook", h, "Its URL stops working at once. The items that its messages have made stay.")}>Delete…</Action>
    </div>
    {h.description && <p class="soft">{h.description}</p>}
    <Problems variables={variables} />
    {url && <div class="sheet pad">
      <h2>Give this URL to the vendor</h2><pre>{url}</pre>
      <p class="buttons"><Action main act={async () => { await copy(url); say("The URL is copied") }}>Copy</Action> Keep it secret. Belfry shows it only now.</p>
    </div>}
    {note && note.split("\n").map(line => <p key={line} class="sheet pad later">Note: {line}.</p>)}
    <div class="sheet pad later"><dl>
      {h.vendor && <><dt>Vendor</dt><dd>{vendors[h.vendor] ?? h.vendor}</dd></>}
      {h.each && <><dt>Batches</dt><dd>One message for each element of <span class="mono">{h.each}</span></dd></>}
      <dt>Subject</dt><dd>{h.subject ? <span class="mono">{subjectOf(h)}</span> : <Hidden />}</dd>
      {h.id_from && <><dt>Id from</dt><dd class="mono">{h.id_from}</dd></>}
      {h.headers && <><dt>Headers for rules</dt><dd><span class="mono">{h.headers}</span>, in <code>delivery.headers</code></dd></>}
      {h.body_fields && <><dt>Fields around a batch</dt><dd><span class="mono">{h.body_fields}</span>, in <code>delivery.body</code></dd></>}
      {h.subject && <><dt>Signature</dt><dd>{signatures[h.signature ?? ""]}{h.secret && <>, with the secret <span class="mono">{h.secret}</span></>}</dd></>}
      {variables && <><dt>Secret</dt><dd><Sources variables={variables} /></dd></>}
      <dt>Sends as</dt><dd><RefLink to={h.sender} /></dd>
      <dt>Changed</dt><dd><When at={h.modified_date} /></dd>
    </dl></div>
    {may("hook.deliveries") && <Deliveries id={id} />}
  </>
}

function askRenew({ id, name }: Hook): void {
  askFirst({
    manual: "webhooks#replace-a-leaked-or-lost-url",
    title: `Give ${name} a new URL?`, yes: "Make a new URL", act: async () => { lastAnswer.value = await ask<Hook>("hook.renew", { id }) },
    says: "The old URL stops working at once, so deliveries fail until the vendor has the new one. Its messages are then sent as you.",
  })
}

const deliveriesEvery = 3000 // ms; a refused or unmatched delivery stores nothing, so no change tells of it

function Deliveries({ id }: { id: string }) {
  const answer = useAnswer<HookDeliveries>("hook.deliveries", { id }, ["message"])
  useReloading(answer, deliveriesEvery)
  return <>
    <div class="head later"><h2>Last deliveries</h2><span class="soft">A restart or a failover empties this list.</span></div>
    <div class="sheet">
      {answer.value?.deliveries.length
        ? <table>
          <thead><tr><th>When</th><th>Status</th><th>Subject</th><th>Outcome</th></tr></thead>
          <tbody>{answer.value.deliveries.map(d => <tr>
            <td><When at={d.time} seconds /></td>
            <td class={d.error ? "bad whole" : "ok whole"}>{d.error ? "✕" : "✓"}&nbsp;{d.status}</td>
            <td class="mono">{d.subject}</td>
            <td>
              {!!d.elements && <div class="soft">A batch of {count(d.elements, "element")}</div>}
              <Outcome of={d} />
              {d.note && !d.error && <div class="bad">Warning: {d.note}</div>}
            </td>
          </tr>)}</tbody>
        </table>
        : <Empty answer={answer} what="deliveries yet" />}
    </div>
  </>
}

function Outcome({ of: d }: { of: HookDelivery }) {
  const effects = d.effects?.map(e => <div class={e.did === "failed" ? "bad" : ""}><a class="text" href={"/rules/" + e.rule}>{d.names?.[e.rule] ?? e.rule}</a> <Does effect={e} /></div>)

  if (d.error) return <><span class="bad">{d.error.message}</span>{effects}</>
  if (d.handshake) return <>A handshake, which no rule sees</>
  if (d.repeated) return <>A duplicate, which was ignored</>
  if (!d.matched) return <>No rule has acted, so nothing is stored</>
  return <>{effects}</>
}
