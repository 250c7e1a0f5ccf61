// What one can do with a rule, in the list and on its page. Each question says what becomes of the rule's items.
import { type ApiError, ask, type Rule } from "../api"
import { askFirst, askToDelete, count, type Fields, pauseReasonField, say } from "../parts"
import { sendsSignal } from "./rule-words"

const queued = async (rule: Rule, filters?: object) => (await ask<{ count: number }>("item.count", { rule: rule.id, status: "Queued", ...filters })).count

/** Which message stays, if the messages of a pause share an item. */
function onlyKept(rule: Rule): "first" | "last" | undefined {
  if (sendsSignal(rule)) return undefined
  if (rule.again === "keep") return "first"

  return rule.again === "replace" && (rule.key || rule.at_most_every) ? "last" : undefined
}

export async function askPause(rule: Rule): Promise<void> {
  const n = await queued(rule)
  const kept = onlyKept(rule)
  const pause = async ({ reason, keep_messages }: Fields) => {
    await ask("rule.pause", { id: rule.id, reason, keep_messages: !!keep_messages })
    say(`${rule.name} is paused, and ${keep_messages ? "keeps" : "drops"} its messages`)
  }
  const fields = (error?: ApiError) => <>
    {pauseReasonField(error)}
    <p><label><input type="checkbox" name="keep_messages" defaultChecked /> Keep messages</label></p>
    <p class="soft">Kept messages {sendsSignal(rule) ? "count as failed, until you replay them with belfry rule replay" : "become items that wait for the resume"}. Otherwise they are dropped.</p>
    {kept && <p>{rule.key ? "Each key" : "This rule"} keeps only its {kept} message. To run every message, change the rule so that it adds another item.</p>}
  </>
  askFirst({
    manual: "rules#pause-a-rule",
    title: `Pause ${rule.name}?`, yes: "Pause", act: pause, fields,
    says: `${n ? `Its ${count(n, "queued item")} will not start until somebody resumes it.` : "It has no queued items."} Runs in progress continue.`,
  })
}

export async function keepMessages(rule: Rule): Promise<void> {
  await ask("rule.pause", { id: rule.id, if_revision: rule.revision, keep_messages: true })
  say(`${rule.name} keeps its messages from now on`)
}

export async function askResume(rule: Rule): Promise<void> {
  const n = await queued(rule, { due_before: new Date().toISOString() })
  const resume = async () => {
    await ask("rule.resume", { id: rule.id })
    say(`${rule.name} is resumed`)
  }
  const due = n ? `${count(n, "item")} became due meanwhile, and will start at once.` : "None of its items is due yet."
  const says = sendsSignal(rule) && !n ? `It sends signals for new messages again.${rule.keep_messages ? " Deliver the kept ones with belfry rule replay." : ""}` : rule.keep_messages ? due : `It makes items again. ${due}${n ? " An alarm for a schedule is reset instead." : ""}`
  askFirst({ manual: "rules#pause-a-rule", title: `Resume ${rule.name}?`, yes: "Resume", act: resume, says })
}

export async function askDelete(rule: Rule): Promise<void> {
  const n = await queued(rule)
  askToDelete("rule", rule, `${n ? `This cancels its ${count(n, "queued item")}, unless ${n === 1 ? "it has" : "they have"} begun.` : "It has no queued items."} Runs that have started continue, including waiting ones. Past runs stay in the lists.`, { cancel_items: n > 0 || rule.open > 0 })
}
