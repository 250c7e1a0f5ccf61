// The filters of Runs by pool, by executor, and by the reason for which a queued run has not started.
import { Choice } from "../list"
import { useAnswer } from "../live"
import type { ClusterStatus, Queues } from "../records"
import { place } from "../route"
import { queueName } from "./queue-state"

const states = { "": "All queued", late: "Late: due or blocked", due: "Due now", blocked: "Blocked", retrying: "Retrying", later: "Due later" }

/** A choice of what exists. The address may name something else, such as an executor that has stopped. */
function Existing({ name, label, options }: { name: string; label: string; options: [value: string, text: string][] }) {
  const chosen = place.value.query.get(name)
  if (!chosen && !options.length) return null

  const others = chosen && !options.some(([value]) => value === chosen) ? [[chosen, chosen]] : []
  return <Choice name={name} label={label} options={{ "": "Any " + name, ...Object.fromEntries([...options, ...others]) as Record<string, string> }} />
}

export function StateChoice() {
  const { query } = place.value
  return query.get("status") === "Queued" || query.has("state") ? <Choice name="state" label="State in the queue" options={states} /> : null
}

export function PoolChoice() {
  const queues = useAnswer<Queues>("run.queues", {}, ["function"]).value?.queues ?? []
  return <Existing name="pool" label="Pool" options={queues.map(queue => [queue.id, "Pool " + queueName(queue, queues)])} />
}

export function ExecutorChoice() {
  const executors = useAnswer<ClusterStatus>("cluster.status", {}).value?.executors ?? []
  return <Existing name="executor" label="Executor" options={executors.map(({ name }) => [name, name])} />
}
