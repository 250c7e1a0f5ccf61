// Drains of executors and of the whole cluster.
import { ask } from "../api"
import { Action, askFirst, say } from "../parts"

/** Starts or undoes a drain. Without a name, it concerns the whole cluster. */
export function DrainAction({ name, drained }: { name?: string, drained?: boolean }) {
  const subject = name ?? "the cluster"
  const undo = async () => {
    const { unchanged } = await ask<{ unchanged?: boolean }>("cluster.drain", { name, undo: true })
    say(unchanged ? `${subject} had no drain of its own: see the notes above` : `The drain of ${subject} has ended`)
  }
  const drain = async () => {
    await ask("cluster.drain", { name })
    say(`No more runs start on ${subject}`)
  }
  const askDrain = () => askFirst({
    manual: "maintenance",
    title: `Drain ${subject}?`, yes: "Drain it", no: "Leave it", act: drain,
    says: "Runs in progress finish, and no new ones start there until you end the drain, also after a restart.",
  })

  return drained
    ? <Action needs="cluster.drain" label={`End drain of ${subject}`} act={undo}>End drain</Action>
    : <Action needs="cluster.drain" label={name && `Drain ${name}`} act={askDrain}>{name ? "Drain…" : "Drain all…"}</Action>
}
