// Pauses, resumes or deletes all schedules that match the filters, on the server.
import { ApiError, ask } from "../api"
import { readUntil, untilField } from "../fields"
import { Action, askFirst, count, type Fields, pauseReasonField, say } from "../parts"
import { withPageProject } from "../project"
import { untilDone } from "./items-many"
import type { Filters } from "./schedules-search"

const changes = {
  pause: { yes: "Pause", kind: "active schedule", says: "They start no runs during the pause. Runs in progress continue." },
  resume: { yes: "Resume", kind: "paused schedule", says: "They run again when they are due." },
  delete: { yes: "Delete", kind: "schedule", says: "They will not run again. Their past runs stay in the list of runs." },
}
type Verb = keyof typeof changes

const inWords = ({ project, key, where = {}, function: of }: Filters & { project?: string }) =>
  [project && `project ${project}`, key && `key ${key}`, ...Object.entries(where).map(([path, value]) => `${path}=${value}`), of && "one function"].filter(Boolean).join(", ")

async function askChange(verb: Verb, chosen: Filters): Promise<void> {
  const filters = withPageProject(chosen)
  const { yes, kind, says } = changes[verb], name = `trigger.${verb}_many`
  const countMatches = async () => (await ask<{ matched: number }>(name, { ...filters, dry_run: true })).matched
  const matched = await countMatches()
  if (!matched) return say(`No ${kind} matches`)

  const act = async (fields: Fields) => {
    const n = await countMatches()
    if (n > matched) throw new ApiError("changed", `Nothing is done: ${count(n, kind)} match now. Close this dialog, and look at the list again.`)

    const options = verb === "pause" && { reason: fields.reason, ...readUntil(fields) }
    const changed = await untilDone(name, { ...filters, ...options }, answer => answer.changed!, "schedule")
    say(`${count(changed, "schedule")} ${changed === 1 ? "is" : "are"} ${verb}d`)
  }
  askFirst({
    manual: "customer-schedules", title: `${yes} ${count(matched, kind)}?`, yes, danger: verb === "delete", act,
    says: <>Filter: <b>{inWords(filters)}</b>. {says}</>,
    fields: verb === "pause" ? error => <>{pauseReasonField(error)}{untilField(error)}</> : undefined,
  })
}

export function ChangeMatching({ filters }: { filters: Filters }) {
  return <>
    <Action needs="trigger.pause_many" act={() => askChange("pause", filters)}>Pause all that match…</Action>
    <Action needs="trigger.resume_many" act={() => askChange("resume", filters)}>Resume all that match…</Action>
    <Action needs="trigger.delete_many" danger act={() => askChange("delete", filters)}>Delete all that match…</Action>
  </>
}
