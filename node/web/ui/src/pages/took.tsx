// How long a run took, or has been running.
import { now } from "../live"
import { age, span } from "../time"

export function Took({ run }: { run: { status: string; started_date?: string; finished_date?: string; waiting?: object } }) {
  if (!run.started_date) return <span class="soft">–</span>
  const running = run.status === "Processing" || !!run.waiting
  const end = running ? now.value : +new Date(run.finished_date ?? run.started_date)
  return <span class={running ? "busy" : ""}>{(running ? age : span)(end - +new Date(run.started_date))}</span>
}
