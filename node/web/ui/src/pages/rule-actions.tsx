// What one can do with a rule, in the list and on its page. Each question says what becomes of the rule's items.
import { ask, type Rule } from "../api"
import { askFirst, askToDelete, count, type Fields, reasonField, say } from "../parts"

const queued = async (rule: Rule, filters?: object) => (await ask<{ count: number }>("item.count", { rule: rule.id, status: "Queued", ...filters })).count

export async function askPause(rule: Rule): Promise<void> {
  const n = await queued(rule)
  const pause = async ({ reason }: Fields) => {
    await ask("rule.pause", { id: rule.id, reason })
    say(`${rule.name} is paused`)
  }
  askFirst({
    title: `Pause ${rule.name}?`, yes: "Pause", act: pause, fields: reasonField,
    says: `It makes no items, and does not make up for that later. ${n ? `Its ${count(n, "queued item")} will not start until somebody resumes it.` : "It has no queued items."} What runs at this moment goes on.`,
  })
}

export async function askResume(rule: Rule): Promise<void> {
  const n = await queued(rule, { due_before: new Date().toISOString() })
  const resume = async () => {
    await ask("rule.resume", { id: rule.id })
    say(`${rule.name} goes on`)
  }
  askFirst({ title: `Resume ${rule.name}?`, yes: "Resume", act: resume, says: `It makes items again. ${n ? `${count(n, "item")} became due meanwhile, and will start at once. An alarm for a schedule is set anew instead.` : "None of its items is due yet."}` })
}

export async function askDelete(rule: Rule): Promise<void> {
  const n = await queued(rule)
  askToDelete("rule", rule, `${n ? `This cancels its ${count(n, "queued item")}, unless ${n === 1 ? "it has" : "they have"} begun.` : "It has no queued items."} What has begun goes on, also if it waits. What has run stays in the lists.`)
}
