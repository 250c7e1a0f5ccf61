// Removes the examples with their unfinished runs, and leaves the work of users alone.
import { ApiError, ask, askAll, failure, type Meta, type Ref, type Run } from "../api"
import { entityWord } from "../parts"
import { isUnmodified, listExamples, names } from "./identity"

const reason = "the examples were removed"

/** A schedule or a rule of an example. */
interface Part extends Meta { kind: "rule" | "trigger"; function?: Ref }

/** An example stays whole if a user has changed any record of it. Returns the names of those whose function was changed. */
export async function removeExamples(): Promise<string[]> {
  const functions = await listExamples("function")
  const allParts = [...await listParts("rule"), ...await listParts("trigger")]

  const kept: string[] = []
  for (const name of [names.report, names.lead, names.approval, names.failure]) {
    const example = functions.find(f => f.name === name)
    const parts = allParts.filter(part => name === (part.name === names.reply ? names.lead : part.name))

    const isAdopted = example ? !isUnmodified(example) : await runAnyFunction(parts)
    const why = !isAdopted && await remove(example, parts)
    if (why) kept.push(`“${name}” stays, because ${why}.`)
  }

  if (kept.length) throw new ApiError("conflict", kept.join(" "))
  return functions.filter(f => !isUnmodified(f)).map(f => f.name)
}

async function listParts(kind: Part["kind"]): Promise<Part[]> {
  return (await listExamples<Part>(kind)).map(part => ({ ...part, kind }))
}

/** Tells an example whose function was renamed from one whose function was deleted. */
async function runAnyFunction(parts: Part[]): Promise<boolean> {
  const id = parts.find(part => part.function)?.function?.id
  if (!id) return false

  try {
    await ask("function.get", { id })
    return true
  } catch (error) {
    if (failure(error).code === "not_found") return false
    throw error
  }
}

/** Returns why the example stays, if it does. The function goes last, so the Timeline keeps its button after an interruption. */
async function remove(example: Meta | undefined, parts: Part[]): Promise<string | undefined> {
  for (const part of parts) {
    if (await wasChanged(part)) return `its ${entityWord(part.kind)} was changed: rename the function to keep it, or delete the ${entityWord(part.kind)}`
  }

  for (const { kind, id } of parts) {
    await ask("run.cancel_many", { [kind]: id, reason })
    await ask(kind + ".delete", { id, ...(kind === "rule" && { cancel_items: true }) })
  }
  if (!example) return undefined

  await cancelManualRuns(example)
  return prune(example)
}

/** A pause is no change, and only the history tells the two apart. If that history is incomplete, the record counts as changed. */
async function wasChanged(part: Part): Promise<boolean> {
  if (isUnmodified(part)) return false

  const { events, next } = await ask<{ events: { type: string }[]; next: string }>("audit.events", { id: part.id, verbs: ["created", "updated"], limit: 2 })
  return !!next || events.length !== 1 || !events[0]!.type.endsWith(".created")
}

/** Other runs belong to a user's own schedule, item, rule or function. */
async function cancelManualRuns({ id }: Meta): Promise<void> {
  // A run moves between Queued and Processing, so one list for each status could miss it.
  const { records } = await askAll<Run>("run.list", { function: id })
  const ids = records.filter(run => !run.finished_date && run.source.kind === "call" && !run.called_by).map(run => run.id)

  if (ids.length) await ask("run.cancel_many", { ids, reason })
}

/** Deletes a function, or returns why it stays. Unlike function.delete, this also respects a user's paused schedule. */
async function prune({ id }: Meta): Promise<string | undefined> {
  const changes = [{ kind: "function", prune: { id } }]
  const { results } = await ask<{ results: { stays?: string }[] }>("project.deploy", { changes })

  return results[0]?.stays
}
