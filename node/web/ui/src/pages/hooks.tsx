import { askAll, type Page } from "../api"
import { useAnswer } from "../live"
import { Action, count, Empty, Hidden, When } from "../parts"
import type { Hook } from "../records"
import { go, place } from "../route"
import { HookForm, signatures } from "./hook-form"

export function Hooks() {
  return place.value.query.has("new") ? <HookForm /> : <HookList />
}

/** The subjects of a hook's messages, such as "stripe.‹body.type›". */
export const subjectOf = (h: Hook) => h.subject + (h.subject_from ? `.‹${h.subject_from}›` : "")

function HookList() {
  const answer = useAnswer<Page<Hook>>("hook.list", {}, ["hook"], askAll)
  const hooks = [...answer.value?.records ?? []].sort((a, b) => a.name.localeCompare(b.name))
  return <>
    <div class="head">
      <h1>Webhooks</h1><span class="soft" role="status">{answer.value && count(hooks.length, "webhook")}</span><span class="grow" />
      <Action needs="hook.create" main shortcut="n" act={() => go("/hooks?new=1")}>New webhook</Action>
    </div>
    <div class="sheet">
      {hooks.length
        ? <table>
          <thead><tr><th>Webhook</th><th>Subject</th><th class="less">Signature</th><th class="less">Changed</th></tr></thead>
          <tbody>{hooks.map(h => <tr key={h.id}>
            <td><a href={"/hooks/" + h.id} data-row><b>{h.name}</b></a></td>
            {h.subject ? <><td class="mono">{subjectOf(h)}</td><td class="less">{signatures[h.signature ?? ""]}</td></> : <td colSpan={2}><Hidden /></td>}
            <td class="less"><When at={h.modified_date} /></td>
          </tr>)}</tbody>
        </table>
        : <Empty answer={answer} what="webhooks">There is no webhook yet. A webhook is a URL that receives events from Stripe, GitHub or another vendor. Each event becomes a message, on which rules act.</Empty>}
    </div>
  </>
}
