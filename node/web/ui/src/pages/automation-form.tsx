// The form for a new automation, or for one to change: a list of steps.
import type { ComponentChildren, TargetedEvent } from "preact"
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks"
import { type ApiError, ask, type Automation, failure, Question } from "../api"
import { DataEditor, RequiredData } from "../data-form"
import { changed, draftOf, More, Options, TargetOptions, type Targets, useTargets, useUpdate } from "../fields"
import { useKept } from "../kept"
import { useParameters } from "../parameters"
import { Field, type Fields, Form, InputField, say, useHeading } from "../parts"
import { goBack, replace, setQuery } from "../route"
import { Approvers } from "./automation-approvers"
import { always, branchesAfter, branchOf, lastQuestion } from "./automation-branches"
import { atStep, checkAnswersCount, doings, draftsOfSteps, entriesOf, foldedNames, foldedWords, isOfRequiredData, linkOf, nameIn, newStep, readStep, type StepDraft } from "./automation-fields"
import { keepNote } from "./code-note"

interface Draft { name: string; description: string; steps: StepDraft[] }

const read = ({ name, description, steps }: Draft) => ({ name, description, steps: steps.map((step, n) => readStep(step, steps.slice(0, n))) })

export function AutomationForm({ automation: latest }: { automation?: Automation }) {
  const [automation] = useState(latest) // as it was when the form opened
  const [stored] = useState<Draft>(() => ({ name: automation?.name ?? "", description: automation?.description ?? "", steps: automation ? draftsOfSteps(automation.steps) : [newStep(0)] }))
  const [kept, keep] = useKept<Draft>(automation ? draftOf(automation) : "new automation")
  const [restored, setRestored] = useState(!!kept)
  const draft = kept ?? stored, { steps } = draft
  const update = useUpdate("automation", automation), targets = useTargets()
  const title = automation ? `Change ${automation.name}` : "New automation"
  useHeading(title)

  const focus = useRef("") // selects what gets the focus once the list has changed
  useLayoutEffect(() => {
    if (focus.current) document.querySelector<HTMLElement>(focus.current)?.focus()
    focus.current = ""
  })
  const setSteps = (next: StepDraft[]) => keep({ ...draft, steps: next })
  const add = (does: string) => {
    const step = newStep(Math.max(-1, ...steps.map(other => other.id)) + 1, does)
    focus.current = `[name=${nameIn(step, "name")}]`
    setSteps([...steps, step])
  }
  const move = (n: number, by: number) => {
    const step = steps[n]!, inner = steps[n + 2 * by] // at an end of the list, the same button is disabled
    focus.current = `[name=${nameIn(step, by < 0 === !!inner ? "up" : "down")}]`
    setSteps(steps.toSpliced(n, 1).toSpliced(n + by, 0, step))
    say(`It is step ${n + by + 1} now`)
  }
  const remove = (n: number) => {
    focus.current = "[name=add]"
    setSteps(steps.toSpliced(n, 1))
  }
  const close = () => {
    keep(undefined)
    if (automation) setQuery({ edit: "" })
    else goBack("/automations")
  }
  const send = async (_: Fields, __: Fields, sure: boolean) => {
    try {
      const input = read(draft)
      if (!sure) checkAnswersCount(steps)

      const saved = await (automation ? update(changed(read(stored), input)) : ask<Automation>("automation.create", input))
      keep(undefined)
      keepNote({ ...saved, version: saved.revision })
      say(`${saved.name} is saved`)
      replace("/automations/" + saved.id)
    } catch (error) {
      throw error instanceof Question ? error : atStep(failure(error), steps)
    }
  }

  return <>
    <div class="head"><h1>{title}</h1></div>
    {automation && <p class="soft">Runs that have started keep their steps.</p>}
    <div class="two wide">
      <div class="sheet pad"><Form manual="automations" send={send} of={automation} submit={automation ? "Save" : "Create"} close={close}>{error => <>
        {restored && <div class="field buttons"><span>Not saved yet: this is what you typed before.</span><button type="button" onClick={() => { keep(undefined); setRestored(false) }}>Start over</button></div>}
        <InputField label="Name" name="name" error={error} autofocus autocomplete="off" value={draft.name} onInput={event => keep({ ...draft, name: event.currentTarget.value })} />
        {steps.map((step, n) => <StepFields key={step.id} step={step} before={steps.slice(0, n)} targets={targets} error={error} change={next => setSteps(steps.with(n, next))} remove={() => remove(n)}>
          <button type="button" name={nameIn(step, "up")} aria-label={`Move up step ${n + 1}`} disabled={!n} onClick={() => move(n, -1)}>Move up</button>
          <button type="button" name={nameIn(step, "down")} aria-label={`Move down step ${n + 1}`} disabled={n === steps.length - 1} onClick={() => move(n, 1)}>Move down</button>
        </StepFields>)}
        <div class="field buttons"><button type="button" name="add" onClick={() => add("run")}>Add a step</button><button type="button" onClick={() => add("for")}>Add a wait</button></div>
        <More error={error} names={["description"]} contents={draft.description && "description: " + draft.description}>
          <InputField label="Description" name="description" error={error} autocomplete="off" value={draft.description} onInput={event => keep({ ...draft, description: event.currentTarget.value })} />
        </More>
      </>}</Form></div>
      <Variables />
    </div>
  </>
}

interface StepProps {
  step: StepDraft
  before: StepDraft[]
  targets: Targets
  error?: ApiError
  change: (step: StepDraft) => void
  remove: () => void
  /** The buttons that move it. */
  children: ComponentChildren
}

const untilExamples = ["2030-01-31T09:00:00Z", "a day before {{ data.due }}", "at 9:00 in {{ data.zone }}", "3 days before {{ data.due }} at 9:00 in Europe/Berlin"]

function StepFields({ step, before, targets, error, change, remove, children }: StepProps) {
  const { stored, fields } = step
  const { does } = fields
  const set = (name: string, value: string) => change({ ...step, fields: { ...step.fields, [name]: value } })
  const bind = (name: string) => ({
    name: nameIn(step, name), onInput: (event: TargetedEvent<HTMLInputElement | HTMLSelectElement>) => set(name, event.currentTarget.value),
  })
  const input = (name: string, label: string, placeholder: string, hint?: ComponentChildren, mono?: boolean) => <Field key={name} label={label} name={nameIn(step, name)} error={error} hint={hint}>
    <input {...bind(name)} class={mono ? "mono" : ""} autocomplete="off" spellcheck={false} placeholder={placeholder} value={fields[name] ?? ""} />
  </Field>
  const number = before.length + 1
  const f = targets.functions?.find(({ id }) => id === fields.function)
  const ofAutomation = useParameters(targets.automations?.find(({ id }) => id === fields.function)?.id)
  const parameters = f ? f.data_fields : ofAutomation
  const data = { text: fields.data ?? "", change: (text: string) => set("data", text), parameters }

  const atRequired = useMemo(() => isOfRequiredData(error, step, parameters), [error]) // it stays in place while the user types
  const foldedError = atRequired ? undefined : error

  return <fieldset class="step-fields" aria-label={`Step ${number}`}>
    <div class="head"><h2>Step {number}</h2><span class="grow" /><button type="button" aria-label={`Remove step ${number}`} onClick={remove}>Remove</button></div>
    <div class="pair">
      {input("name", "Name of the step", "")}
      <Field label="What it does" name={nameIn(step, "does")}><select {...bind("does")}><Options of={doings} chosen={does} /></select></Field>
    </div>
    <BranchField step={step} before={before} change={change} />
    {does === "run" && <>
      <Field label="What runs" name={nameIn(step, "function")} error={error}>
        <select {...bind("function")}><TargetOptions targets={targets} chosen={fields.function ?? ""} stored={stored?.function ?? stored?.automation} /></select>
      </Field>
      <RequiredData key={fields.function} {...data} optional={!!fields.each} error={atRequired ? error : undefined} />
    </>}
    {does === "for" && input("for", "How long", "3d", <>Such as 30m, 2h, 3d or <code>{"{{ data.days }}d"}</code>.</>)}
    {does === "until" && input("until", "Until", "{{ data.due }}", <span class="examples">
      Such as {untilExamples.map(text => <button key={text} type="button" class="link text mono" onClick={() => set("until", text)}>{text}</button>)}
    </span>, true)}
    {does === "signal" && <div class="pair">
      {input("signal", "Signals", "approved, declined", "The first one that comes ends the wait.")}
      {input("patience", "For at most", "no limit", "Such as 3d. Then the wait times out, and the run continues.")}
    </div>}
    {does === "signal" && <Approvers name={nameIn(step, "by")} chosen={entriesOf(fields.by)} choose={ids => set("by", ids.join(", "))} hasOthers={!!fields.by_expression} />}
    <More error={foldedError} names={foldedNames(step)} contents={foldedWords(step, parameters)}>
      {does === "run" && <DataEditor key={fields.function} {...data} name={nameIn(step, "data")} error={foldedError} templates withoutRequired
        hint="Strings may contain expressions, such as {{ data.email }}." />}
      {does === "signal" && input("by_expression", "Approvers from the data", "", <>An expression that gives ids of users, such as <code>{"{{ data.manager }}"}</code>.</>, true)}
      {input("when", "Only if", "no condition", <>A condition such as <code>{"data.amount > 0"}</code>. After a wait for a signal, “Run this step” applies as well.</>, true)}
      {does === "run" && <>
        {input("each", "For each of", "once", <>A list such as <code>data.customers</code>. Each run gets its element as <code>item</code>.</>, true)}
        <div class="pair">
          {input("retry", "Maximum attempts", "the function’s setting")}
          {input("timeout", "Timeout", "the function’s setting")}
          {(fields.retry || fields.backoff || fields.multiplier || fields.max_backoff) && [
            input("backoff", "First retry delay", "10s"), input("multiplier", "Backoff multiplier", "2"), input("max_backoff", "Longest retry delay", "10m"),
          ]}
        </div>
      </>}
      <label><input type="checkbox" checked={!!fields.continue_on_error} onChange={event => set("continue_on_error", event.currentTarget.checked ? "on" : "")} /> Continue if this step fails</label>
      <p class="buttons">{children}</p>
    </More>
  </fieldset>
}

function BranchField({ step, before, change }: Pick<StepProps, "step" | "before" | "change">) {
  const link = linkOf(step), links = before.map(linkOf)
  const branches = branchesAfter(links), chosen = branchOf(link, links, branches)
  if (chosen && branches.length === 1) return null

  const choose = (branch: string) => change({ ...step, fields: { ...step.fields, branch }, chosenAfter: lastQuestion(links)?.id })
  return <Field label="Run this step" name={nameIn(step, "branch")}>
    <select name={nameIn(step, "branch")} value={chosen?.key ?? ""} onInput={event => choose(event.currentTarget.value)}>
      {!chosen && <option value="">Choose…</option>}
      {branches.map(branch => <option key={branch.key} value={branch.key}>{branch === always && link.when ? "if " + link.when : branch.words}</option>)}
    </select>
  </Field>
}

const variables = [
  ["data.email", "a field of the run's data"], ["steps.reply.result", "the result of an earlier step; of a wait, its signal or nil"],
  ["steps.reply.result == 'approved'", "whether that signal came"], ["steps.reply.timed_out", "whether no signal came in time"],
  ["steps.reply.result?.data?.note", "the note of its sender"], ["steps.hello.status", "Completed, Failed or Skipped"], ["steps.hello.error", "why it failed"],
  ["steps['first mail']", "a step with spaces in its name"], ["item", "the element, in a step with “For each of”"], ["user.name", "the user as whom it runs"], ["run.link", "the page of the run, where people approve it"], ["run.key", "also id, name, first_scheduled_for and time_zone"],
]

function Variables() {
  return <div class="sheet pad"><h2>Variables in expressions</h2><dl class="stacked">{variables.map(([name, means]) => <><dt><code>{name}</code></dt><dd>{means}</dd></>)}</dl></div>
}
