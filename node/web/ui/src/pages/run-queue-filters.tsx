// The filters of Runs by pool, by executor, and by the reason for which a queued run has not started.
import { Choice, filtersOf, runStatusOptions } from "../list"
import { type Answer, useAnswer, useReloading } from "../live"
import type { ClusterStatus, Queues } from "../records"
import { place, setQuery } from "../route"
import { heldWords } from "./held"
import { askAgain, queueName } from "./queue-state"

const states = { "": "All queued", late: "Late: due or blocked", due: "Due now", blocked: "Blocked", retrying: "Retrying", later: "Due later" }

/** The filters of the address, as run.list takes them. Most queued work is items that have not begun. */
export function queueFilter(): Record<string, string | boolean> {
  return { ...filtersOf("pool", "executor", "state"), ...place.value.query.get("status") === "Queued" && { unstarted: true } }
}

/** Keeps a response up to date if it is filtered by state, since work changes its state without an event. */
export function useStateChanges(answer: Answer<unknown>, isWanted = true): void {
  useReloading(answer, isWanted && place.value.query.has("state") ? askAgain : 0)
}

/** A choice of what exists. The address may name something else, such as an executor that has stopped. */
function Existing({ name, label, options }: { name: string; label: string; options: [value: string, text: string][] }) {
  const chosen = place.value.query.get(name)
  if (!chosen && !options.length) return null

  const others = chosen && !options.some(([value]) => value === chosen) ? [[chosen, chosen]] : []
  return <Choice name={name} label={label} options={{ "": "Any " + name, ...Object.fromEntries([...options, ...others]) as Record<string, string> }} />
}

/** Only queued runs have a state, so another status drops that filter. */
export function StatusChoice() {
  return <select aria-label="Status" value={place.value.query.get("status") ?? ""} onChange={event => setQuery({ status: event.currentTarget.value, state: "", cursor: "" })}>
    {Object.entries(runStatusOptions).map(([value, text]) => <option key={value} value={value}>{text}</option>)}
  </select>
}

export function StateChoice() {
  const { query } = place.value
  const state = query.get("state")
  if (!state && query.get("status") !== "Queued") return null

  const reason = state && !Object.hasOwn(states, state) && { [state]: "Blocked: " + heldWords({ reason: state }) }
  return <Choice name="state" label="State in the queue" options={{ ...states, ...reason }} />
}

export function PoolChoice() {
  const queues = useAnswer<Queues>("run.queues", {}, ["function"]).value?.queues ?? []
  return <Existing name="pool" label="Pool" options={queues.map(queue => [queue.id, queueName(queue, queues)])} />
}

export function ExecutorChoice() {
  const executors = useAnswer<ClusterStatus>("cluster.status", {}).value?.executors ?? []
  return <Existing name="executor" label="Executor" options={executors.map(({ name }) => [name, name])} />
}
