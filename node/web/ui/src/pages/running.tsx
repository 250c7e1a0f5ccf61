// What runs now, with the last line that it has printed, and what waits in a step.
import { useEffect, useState } from "preact/hooks"
import { ask, type Page, type Run } from "../api"
import { now, useAnswer, useReloading } from "../live"
import { count, Empty } from "../parts"
import { may } from "../session"
import { hasTaskID } from "../task-message"
import { ProgressBar } from "./progress"
import { RunningFor } from "./run"
import { WaitingFor } from "./waiting"

const shownMax = 8, waitingMax = 4

const shortRun = 1000 // ms; shorter ones would only flicker

export function RunningNow() {
  const runs = useAnswer<Page<Run>>("run.list", { status: "Processing", limit: 100, brief: true }, ["run", "item"])
  const all = (runs.value?.records ?? []).filter(run => now.value - +new Date(run.started_date ?? run.scheduled_for) > shortRun)
  const long = all.slice(0, shownMax), more = all.length > shownMax || runs.value?.next
  useReloading(runs, long.length ? lookEvery : 0) // for their progress
  return <div class="sheet pad"><h2>Running now</h2>
    {long.map(run => <div class="line" key={run.id}>
      <a href={"/runs/" + run.id} data-row>{hasTaskID(run) ? run.function?.name : run.name} <small>{run.about}</small></a><RunningFor since={run.started_date ?? run.scheduled_for} />
      {may("run.logs") && <LastLine id={run.id} />}
      <ProgressBar of={run} />
    </div>)}
    {more && <p><a class="text" href="/runs?status=Processing">All current runs</a></p>}
    {!long.length && !more && <Empty answer={runs} what="">Nothing has run for more than a second.</Empty>}
    <WaitingNow />
  </div>
}

function WaitingNow() {
  const page = useAnswer<Page<Run>>("run.list", { waiting: true, limit: waitingMax, brief: true }, ["run", "item"]).value
  const all = useAnswer<{ count: number }>("run.count", page?.next ? { waiting: true } : undefined, ["run", "item"]).value
  if (!page?.records.length) return null
  return <div class="later"><h2>Waiting</h2>
    {page.records.map(run => <div class="line" key={run.id}><a href={"/runs/" + run.id} data-row>{run.name}</a><small class="mono">{run.key ?? run.about}</small>{run.waiting && <WaitingFor wait={run.waiting} />}</div>)}
    {page.next && <p><a class="text" href="/runs?status=Waiting">All {all ? count(all.count, "waiting run") : "waiting runs"}</a></p>}
  </div>
}

const lookEvery = 2000 // ms

/** The last line that a run has printed. */
function LastLine({ id }: { id: string }) {
  const [text, setText] = useState("")
  useEffect(() => {
    const abort = new AbortController()
    let after = "", timer = 0
    const look = async () => {
      const logs = document.hidden ? undefined : await ask<{ lines: { text: string }[]; next: string }>("run.logs", { id, after }, abort.signal).catch(() => undefined)
      if (abort.signal.aborted) return
      after = logs?.next ?? after
      if (logs?.lines.length) setText(logs.lines.at(-1)!.text)
      timer = window.setTimeout(look, lookEvery)
    }
    look()
    return () => { abort.abort(); clearTimeout(timer) }
  }, [id])
  return <small class="mono">{text}</small>
}
