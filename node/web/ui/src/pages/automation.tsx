import { ask, type Automation, type Page, type Run } from "../api"
import { DataView } from "../data"
import { DataField } from "../data-form"
import { useAnswer } from "../live"
import { Owner } from "../owner"
import { Action, askFirst, askToDelete, Change, Empty, ErrorNote, type Fields, Hidden, InputField, readData, RefLink, useHeading } from "../parts"
import { go, place } from "../route"
import { always, branchOf, type Link } from "./automation-branches"
import { draftsOfSteps, linkOf } from "./automation-fields"
import { AutomationForm } from "./automation-form"
import { CallersWarning } from "./callers"
import { CodeNote } from "./code-note"
import { History } from "./history"
import { RunTable } from "./runs"
import { retryWords } from "./retry-words"
import { UsedBy, useReferrers } from "./uses"
import { quoted } from "./waiting"
import type { Step } from "../records"

const runsShown = 20

export function AutomationPage({ id }: { id: string }) {
  const answer = useAnswer<Automation>("automation.get", { id }, [id, "function", "automation"]) // its steps name others
  const a = answer.value, form = place.value.query.has("edit")
  const runs = useAnswer<Page<Run>>("run.list", form ? undefined : { function: id, limit: runsShown, brief: true }, ["run", "item"]), referrers = useReferrers(id)
  useHeading(form ? undefined : a?.name)
  if (!a) return <Empty answer={answer} what="such automation" />
  if (form) return <AutomationForm automation={a} />

  const links = draftsOfSteps(a.steps).map(linkOf)
  return <>
    {answer.error?.code === "not_found" && <ErrorNote error={answer.error} />}
    <div class="head">
      <h1>{a.name}</h1><span class="grow" />
      <Action needs="automation.run" main shortcut="r" act={() => askRun(a)}>Run…</Action>
      <Change entity="automation" />
      <Action needs="automation.delete" danger act={() => askToDelete("automation", a, <><CallersWarning id={a.id} />Its runs stay in the lists. This works only if nothing uses it and all its runs have ended.</>)}>Delete…</Action>
    </div>
    <Owner of={a} />
    <CodeNote f={{ ...a, version: a.revision }} />
    {a.description && <p>{a.description}</p>}
    <div class="two wide plan">
      <div class="sheet pad"><h2>Steps</h2><ol>{a.steps.map((step, n) => <li key={step.name}><b>{step.name}</b>: <ConditionWords step={links[n]!} before={links.slice(0, n)} /><StepWords step={step} /></li>)}</ol>
        {a.hidden && <p class="last">Their data, conditions and signals are <Hidden />.</p>}</div>
      <UsedBy f={a} referrers={referrers} />
    </div>
    <div class="head later"><h2>Last runs</h2><a class="text" href={"/runs?function=" + id}>All runs</a></div>
    <RunTable list={{ value: runs.value?.records, error: runs.error }} />
    <div class="sheet pad later"><h2>Who changed it</h2><History id={id} /></div>
  </>
}

function ConditionWords({ step, before }: { step: Link; before: Link[] }) {
  const branch = branchOf(step, before) ?? always
  return <>{branch !== always && branch.words + (step.when ? " and " : ", ")}{step.when && <>if <code>{step.when}</code>, </>}</>
}

function StepWords({ step: { wait, ...step } }: { step: Step }) {
  const notes = [step.retry && `If it fails, ${retryWords(step.retry)}.`, step.timeout && `Its timeout is ${step.timeout}.`, step.continue_on_error && "The run continues if this step fails."]
  return <>
    {!wait ? <>run <RefLink to={step.function ?? step.automation} />{step.each && <> for each of <code>{step.each}</code></>}</>
      : wait.signal ? `wait for ${quoted(wait.signal)}${wait.by ? " from " + wait.by.join(" or ") : ""}${wait.timeout ? `, at most ${wait.timeout}` : ""}`
        : wait.until ? <>wait until <code>{wait.until}</code></> : <>wait {wait.for ?? <code>{wait.for_expression}</code>}{wait.timeout && `at most ${wait.timeout}`}</>}
    {Object.keys(step.data ?? {}).length > 0 && <div class="subject"><DataView of={step.data} /></div>}
    <div><small>{notes.filter(Boolean).join(" ")}</small></div>
  </>
}

function askRun(a: Automation): void {
  const run = async ({ data, key }: Fields) => {
    const started = await ask<Run>("automation.run", { id: a.id, data: readData(data!), ...(key && { key }) })
    go("/runs/" + started.id)
  }
  askFirst({
    manual: "automations",
    title: `Run ${a.name}?`, yes: "Run", act: run,
    fields: error => <>
      <DataField parameters={a.data_fields} hint="The steps read it as data." error={error} />
      <InputField label="Key" name="key" error={error} hint="Your own name for the run, by which others signal it. You can leave it empty." class="mono" autocomplete="off" spellcheck={false} />
    </>,
  })
}
