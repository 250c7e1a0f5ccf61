// Removes the examples with their unfinished runs, and leaves the work of users alone.
import { ApiError, ask, askAll, type Meta, type Run } from "../api"
import { listExamples } from "./identity"

const reason = "the examples were removed"

/** The functions go last, so the Timeline keeps its button after an interruption. Deleted records need no attention. */
export async function removeExamples(): Promise<void> {
  for (const kind of ["rule", "trigger"] as const) {
    for (const { id } of await listExamples(kind)) {
      await ask("run.cancel_many", { [kind]: id, reason })
      await ask(kind + ".delete", { id, ...(kind === "rule" && { cancel_items: true }) })
    }
  }

  const kept: string[] = []
  for (const example of await listExamples("function")) {
    await cancelManualRuns(example)

    const why = await prune(example)
    if (why) kept.push(`“${example.name}” stays, because ${why}.`)
  }

  if (kept.length) throw new ApiError("conflict", kept.join(" "))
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
