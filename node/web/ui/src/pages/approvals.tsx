// The runs whose wait names the user.
import type { Page, Run } from "../api"
import { useAnswer } from "../live"
import { When } from "../parts"
import { session } from "../session"

const shownMax = 20

export function Approvals() {
  const approver = session.value?.user
  const page = useAnswer<Page<Run>>("run.list", approver ? { approver, limit: shownMax } : undefined, ["run", "item"]).value
  if (!page?.records.length) return null
  return <div class="sheet pad before waiting"><h2>Waiting for your answer</h2>
    {page.records.map(run => <div class="line" key={run.id}>
      <a class="text" href={"/runs/" + run.id} data-row>{run.name} {run.about}</a><small><When at={run.waiting?.since} away={false} seconds={false} /></small>
    </div>)}
    {page.next && <p class="soft">More will follow when you have answered these.</p>}
  </div>
}
