// The first minutes on the Timeline: a welcome while Belfry is empty, then a tour of the examples.
import type { ComponentChildren } from "preact"
import { useState } from "preact/hooks"
import { ask, type Meta, type Page, type Run } from "../api"
import { isUnmodified, lead, leadKeyOf, leadSubjects, listExamples, names } from "../examples/identity"
import { useAnswer, useReloading } from "../live"
import { Help } from "../manual"
import { Action, say, StatusMark, statusOf } from "../parts"
import { go } from "../route"
import { may } from "../session"
import { askAgain } from "./attention"
import type { FailuresView, TimelineView } from "../records"

/** Whether Belfry has no record of a kind; undefined until the node has responded. */
function useHasNo(kind: string, isAsked: boolean): boolean | undefined {
  const { value, error } = useAnswer<Page<Meta>>(kind + ".list", isAsked ? { limit: 1, project: undefined } : undefined, [kind])
  if (value) return !value.records.length

  return error ? false : undefined
}

/** Whether Belfry has nothing to run; undefined until that is known. */
function useIsEmpty(): boolean | undefined {
  const noFunction = useHasNo("function", true)
  const noAutomation = useHasNo("automation", !!noFunction)
  const noSchedule = useHasNo("trigger", !!noFunction)

  return noFunction && noAutomation && noSchedule
}

/** Stands above its children, and leaves them out while they have nothing to tell. */
export function Welcome({ timeline, children }: { timeline?: TimelineView; children: ComponentChildren }) {
  const isEmpty = useIsEmpty()
  const [isLoading, setLoading] = useState(false) // stays set after an error, so that the button can try again

  // Even an empty Belfry may need attention, as for a failed backup.
  const problems = useAnswer<FailuresView>("run.failures", isEmpty ? {} : undefined, ["run", "item"])
  useReloading(problems, isEmpty ? askAgain : 0)
  const hasProblems = problems.error || problems.value?.failures.length || problems.value?.attention?.length

  const load = async () => {
    setLoading(true)
    const { loadExamples } = await import("../examples/load")
    await loadExamples()

    setLoading(false)
    say("The examples are loaded")
  }

  return <>
    {isEmpty || isLoading ? <Introduction load={load} /> : <Examples />}
    {isEmpty === false || timeline?.rows.length || hasProblems ? children : null}
  </>
}

function Introduction({ load }: { load: () => Promise<void> }) {
  return <div class="sheet pad before welcome"><h2>Welcome to Belfry</h2>
    <p>Belfry runs your Python functions on a schedule, once at a later time, or when something happens. This page shows their past and coming runs.</p>
    {may("function.create")
      ? <p>Four examples show how: a weekly report with a file, a lead’s follow-up, an approval and a failure. They send no mail and need no network, and one click removes them.</p>
      : <p>There are no functions yet. Ask a colleague with the role editor to write one, or to load the examples.</p>}
    <div class="buttons">
      <Action needs="function.create" main act={load}>Load the examples</Action>
      <Action needs="function.create" act={() => go("/functions?new=1")}>Write a function</Action>
      <Help page="web-ui" />
    </div>
  </div>
}

const hints = {
  [names.report]: "A schedule runs it each Monday at 08:00. Open the run to download its file.",
  [names.lead]: "A rule starts it for each new lead. It sends a reminder after three days, unless the lead replies.",
  [names.approval]: "It waits for a person’s decision. Open the run to approve or decline.",
  [names.failure]: "Its first run fails on purpose. Open that run, and rerun it with a correct address.",
}

async function remove(): Promise<void> {
  const { removeExamples } = await import("../examples/remove")
  const changed = await removeExamples()

  say("The examples are removed" + changed.map(name => `. “${name}” stays, because it was changed`).join(""))
}

function Examples() {
  const examples = useAnswer("function.list", {}, ["function"], (_name, _input, signal) => listExamples("function", signal)).value?.filter(isUnmodified)
  if (!examples?.length) return null

  return <div class="sheet pad before"><h2>Examples</h2>
    {examples.toReversed().map(example => <Example key={example.id} of={example} />)}
    <div class="buttons">
      <Action needs="function.delete" act={remove}>Remove the examples</Action>
      <Help page="web-ui#try-the-examples" />
    </div>
  </div>
}

/** An example with its latest run. */
function Example({ of: { id, name } }: { of: Meta }) {
  const run = useAnswer<Page<Run>>("run.list", { function: id, limit: 1 }, ["run", "item"]).value?.records[0]
  const reply = () => ask("message.send", { subject: leadSubjects.replied, data: lead })

  return <div class="line example">
    <a class="text" href={run ? "/runs/" + run.id : "/functions/" + id} data-row>{name}</a>
    <span>{run && <StatusMark status={statusOf(run)} />}</span>
    <p class="soft">{hints[name]}</p>
    {run?.waiting && run.key === leadKeyOf(lead.email) && <Action needs="message.send" act={reply}>Reply as the lead</Action>}
  </div>
}
