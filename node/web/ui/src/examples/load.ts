// Stores the examples, and starts a run of each.
import { ask, type Meta } from "../api"
import { shownZone } from "../zones"
import failureCode from "./failing_invoice.py"
import { type Kind, lead, leadKeyOf, leadSubjects, listExamples, names, newId } from "./identity"
import leadCode from "./lead_follow_up.py"
import approvalCode from "./refund_approval.py"
import reportCode from "./weekly_report.py"

const description = "“Remove the examples” on the Timeline deletes this, unless you change the example."
const leadKey = leadKeyOf("{{ event.email }}")

/** Returns the id of an example's record. It may exist already, after an interrupted attempt. */
async function store(kind: Kind, name: string, fields: object): Promise<string> {
  const existing = (await listExamples(kind)).find(record => record.name === name)
  const record = existing ?? await ask<Meta>(kind + ".create", { id: newId(kind), name, description, ...fields })

  return record.id
}

export async function loadExamples(): Promise<void> {
  const report = await store("function", names.report, { code: reportCode })
  const followUp = await store("function", names.lead, { code: leadCode })
  const approval = await store("function", names.approval, { code: approvalCode })
  const failure = await store("function", names.failure, { code: failureCode })

  const mondays = await store("trigger", names.report, { function: report, cron_schedule: "0 8 * * 1", time_zone: shownZone() })
  await store("rule", names.lead, { subject: leadSubjects.created, key: leadKey, again: "keep", function: followUp })
  await store("rule", names.reply, { subject: leadSubjects.replied, key: leadKey, signal: "replied" })

  await ask("trigger.run", { id: mondays, overlap: "allow" })
  await ask("message.send", { subject: leadSubjects.created, data: lead })
  await ask("function.run", { id: approval, key: "example/refund/1042", again: "keep", data: { order: "1042", amount: 80 } })
  await ask("function.run", { id: failure, data: { email: "bob.example.com" } })
}
