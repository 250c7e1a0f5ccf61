// The unsaved code that a run has tested.
import type { Run } from "../api"
import { Code } from "../code"
import { useAnswer } from "../live"
import { Empty } from "../parts"
import type { Events } from "./audit-event"

export function DraftCode({ run }: { run: Run }) {
  const answer = useAnswer<Events>("audit.events", { id: run.id, verbs: ["created"], limit: 1 })
  const code: string | undefined = answer.value?.events[0]?.data.draft?.code

  return <div class="sheet pad later">
    <h2>The draft that it ran</h2>
    {code ? <Code text={code} label="Code of the draft" readOnly /> : <Empty answer={answer} what="code">Retention has pruned the event with its code.</Empty>}
  </div>
}
