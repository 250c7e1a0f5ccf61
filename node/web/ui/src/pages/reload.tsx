// The reload of executors and nodes.
import { useState } from "preact/hooks"
import { ask } from "../api"
import { Action, askFirst } from "../parts"
import type { Reloaded, ReloadResult } from "../records"

/** Returns the button that reloads one executor, and the outcome. Without a name, it reloads all executors and nodes. */
export function useReload(name?: string) {
  const [result, setResult] = useState<Reloaded>()
  const reload = async () => {
    setResult(undefined)
    setResult(await ask<Reloaded>("cluster.reload", { wait: "5m", executors: name }))
  }

  const wording = name
    ? { title: `Reload ${name}?`, yes: "Reload it", no: "Leave it", says: "It rereads its variables, its secrets and its application." }
    : { title: "Reload all executors?", yes: "Reload them", no: "Leave them", says: "Executors and nodes reread their variables and secrets." }
  const askReload = () => askFirst({
    ...wording, manual: "workers#reload-workers", act: reload,
    says: wording.says + " The next runs start in new workers. No run is interrupted.",
  })

  const button = <Action needs="cluster.reload" act={askReload}>Reload…</Action>
  const outcome = result && <div class={"sheet pad before" + (result.complete ? "" : " failed")} role="alert">
    <h2>The reload is {result.complete ? "complete" : "incomplete"}</h2>
    <ul><Results kind="Executor" of={result.executors} /><Results kind="Node" of={result.nodes} /></ul>
  </div>
  return { button, outcome }
}

function Results({ kind, of }: { kind: string; of: ReloadResult[] }) {
  return <>{of.map(({ name, error }) => <li key={name} class="problem words">
    <span class={error ? "bad" : "ok"} aria-hidden="true">{error ? "✕" : "✓"} </span>{kind} <span class="mono">{name}</span>: {error ?? "reloaded"}
  </li>)}</>
}
