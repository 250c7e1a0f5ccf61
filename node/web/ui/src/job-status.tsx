// The status of an item or a run, with the outcome of its latest rerun.
import type { Item, Run } from "./api"
import { addressOf, StatusMark, statusOf } from "./parts"

/** In the cell of a list. */
export function JobStatus({ of }: { of: Item | Run }) {
  const rerun = of.latest_rerun

  return <>
    <StatusMark status={statusOf(of)} />
    {"stopped" in of && of.stopped === "unconfirmed" && <div><small class="bad whole">stop not confirmed</small></div>}
    {rerun && <div><a class="whole" href={addressOf(rerun.run)}><small>Rerun: <StatusMark status={rerun.status} /></small></a></div>}
  </>
}

/** Within a line that is a link itself. */
export function JobStatusInline({ of }: { of: Item | Run }) {
  return <><StatusMark status={statusOf(of)} />{of.latest_rerun && <>, rerun: <StatusMark status={of.latest_rerun.status} /></>}</>
}

/** On the page of an item or a run, above its error. */
export function LatestRerun({ of: { latest_rerun: rerun } }: { of: Item | Run }) {
  if (!rerun) return null

  return <p class="sheet pad note">Latest rerun: <a class="text" href={addressOf(rerun.run)}><StatusMark status={rerun.status} /></a></p>
}
