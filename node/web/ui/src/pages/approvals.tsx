// The runs whose wait names the user.
import { useState } from "preact/hooks"
import { ask, askAll, type Page, type Run } from "../api"
import { useAnswer, useLast } from "../live"
import { When } from "../parts"
import { session } from "../session"
import { replacesName, titleOf } from "../title"

const shownMax = 20

/** Without such runs, it shows the text none, if there is one. */
export function Approvals({ none }: { none?: string }) {
  const approver = session.value?.user
  const [all, setAll] = useState(false)
  const input = all ? { approver, brief: true } : { approver, limit: shownMax, brief: true }
  const page = useLast(useAnswer<Page<Run>>("run.list", approver ? input : undefined, ["run", "item"], all ? askAll : ask))
  if (!page?.records.length) return page && none ? <p class="sheet pad before">{none}</p> : null
  return <div class="sheet pad before waiting"><h2>Waiting for your answer</h2>
    {page.records.map(run => <Approval key={run.id + run.waiting?.since} listed={run} />)}
    {page.next && <p><button type="button" class="link text" onClick={() => setAll(true)}>Show all</button></p>}
  </div>
}

/** A list hides the data and the step from most approvers, so each row reads its run. */
function Approval({ listed }: { listed: Run }) {
  const run = useAnswer<Run>("run.get", { id: listed.id }).value ?? listed

  return <div class="line">
    <a class="text" href={"/runs/" + run.id} data-row>{titleOf(run)}</a>
    <small><When at={run.waiting?.since} away={false} seconds={false} /></small>
    <small>{[run.waiting?.step, !replacesName(run) && (run.about ?? listed.about)].filter(Boolean).join(" · ")}</small>
  </div>
}
