// Tells the records of the examples from those of users.
import { askAll, type Meta, requestId } from "../api"

const namePrefix = "Example:"

export const names = {
  report: `${namePrefix} weekly report`,
  lead: `${namePrefix} lead follow-up`,
  reply: `${namePrefix} lead replied`,
  approval: `${namePrefix} refund approval`,
  failure: `${namePrefix} failing invoice`,
}

export const lead = { email: "ann@example.com" }
export const leadKeyOf = (email: string) => "example/lead/" + email
export const leadSubjects = { created: "example.lead.created", replied: "example.lead.replied" }

/** node/query/example.go knows these prefixes too. */
const idPrefixes = { function: "fun_example", trigger: "sts_example", rule: "rul_example" }
export type Kind = keyof typeof idPrefixes

export const newId = (kind: Kind) => idPrefixes[kind] + requestId()
const isExampleId = (id: string) => Object.values(idPrefixes).some(prefix => id.startsWith(prefix))

/** A user's record with the name of an example has another id. An example that a user has renamed belongs to that user. */
export async function listExamples<R extends Meta>(kind: Kind, signal?: AbortSignal): Promise<R[]> {
  const { records } = await askAll<R>(kind + ".list", { name: namePrefix }, signal)

  return records.filter(({ id, name }) => isExampleId(id) && Object.values(names).includes(name))
}

/** Neither a run nor a pause modifies a function. A schedule or a rule is also modified by a pause. */
export const isUnmodified = (record: Meta) => record.modified_date === record.created_date
