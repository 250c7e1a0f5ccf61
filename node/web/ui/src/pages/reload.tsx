// The reload of all executors and nodes.
import type { ComponentChildren } from "preact"
import { useState } from "preact/hooks"
import { ask } from "../api"
import { Action, askFirst } from "../parts"
import type { Reloaded, ReloadResult } from "../records"

/** The heading of the executors, with the button that reloads them and the outcome. The children are further buttons. */
export function ExecutorsHead({ children }: { children: ComponentChildren }) {
  const [outcome, setOutcome] = useState<Reloaded>()
  const reload = async () => {
    setOutcome(undefined)
    setOutcome(await ask<Reloaded>("cluster.reload", { wait: "5m" }))
  }
  const askReload = () => askFirst({
    manual: "workers#reload-workers",
    title: "Reload all executors?", yes: "Reload them", no: "Leave them", act: reload,
    says: "Executors and nodes reread their variables and secrets. The next runs start in new workers. No run is interrupted.",
  })

  return <>
    <div class="head later"><h2>Executors</h2><span class="grow" />{children}<Action needs="cluster.reload" act={askReload}>Reload…</Action></div>
    {outcome && <div class={"sheet pad before" + (outcome.complete ? "" : " failed")} role="alert">
      <h2>The reload is {outcome.complete ? "complete" : "incomplete"}</h2>
      <ul><Results kind="Executor" of={outcome.executors} /><Results kind="Node" of={outcome.nodes} /></ul>
    </div>}
  </>
}

function Results({ kind, of }: { kind: string; of: ReloadResult[] }) {
  return <>{of.map(({ name, error }) => <li key={name} class="problem words">
    <span class={error ? "bad" : "ok"} aria-hidden="true">{error ? "✕" : "✓"} </span>{kind} <span class="mono">{name}</span>: {error ?? "reloaded"}
  </li>)}</>
}
