// The runs whose wait names the user.
import { useState } from "preact/hooks"
import { ask, askAll, type Page, type Run } from "../api"
import { useAnswer, useLast } from "../live"
import { When } from "../parts"
import { session } from "../session"

const shownMax = 20

export function Approvals() {
  const approver = session.value?.user
  const [all, setAll] = useState(false)
  const input = all ? { approver } : { approver, limit: shownMax }
  const page = useLast(useAnswer<Page<Run>>("run.list", approver ? input : undefined, ["run", "item"], all ? askAll : ask))
  if (!page?.records.length) return null
  return <div class="sheet pad before waiting"><h2>Waiting for your answer</h2>
    {page.records.map(run => <div class="line" key={run.id}>
      <a class="text" href={"/runs/" + run.id} data-row>{run.name} {run.about}</a><small><When at={run.waiting?.since} away={false} seconds={false} /></small>
    </div>)}
    {page.next && <p><button type="button" class="link text" onClick={() => setAll(true)}>Show all</button></p>}
  </div>
}
