// "Try it": what a rule would make of a typed message, or of something that has happened. Nothing is stored.
import { useState } from "preact/hooks"
import { ask, type Page, type Run } from "../api"
import { exampleOf, type Happening } from "../happenings"
import { now, useAnswer } from "../live"
import { Action, count, json, readData, RefLink, When } from "../parts"
import { moment } from "../time"
import { titleOf } from "../title"
import { search } from "./audit-search"
import { Warnings } from "./doubts"
import type { Events } from "./audit-event"
import type { RuleTested } from "../records"

const pastMax = 20

interface Past { says: string; input: { run: string } | { place: string } }

/** The latest runs or skips that a choice may match, by their ids. A rule for the messages of callers has none. */
function usePast({ kind }: Happening, subjects: string[]): Record<string, Past> {
  const ofRuns = kind === "message" ? subjects.some(subject => subject.startsWith("belfry.")) : kind !== "skipped"
  const status = kind === "message" ? undefined : kind === "fails" || kind === "anyFails" ? "Failed" : "Completed"
  const runs = useAnswer<Page<Run>>("run.list", ofRuns ? { status, limit: pastMax, brief: true } : undefined).value?.records ?? []
  const skips = useAnswer<Events>("audit.events", kind === "skipped" ? { entity: "trigger", verbs: ["skipped"], newest: true, names: true, limit: pastMax } : undefined, [], search).value
  return Object.fromEntries([
    ...runs.map(run => [run.id, { says: `${titleOf(run)}, ${run.status.toLowerCase()}, ${moment(run.scheduled_for, now.peek())}`, input: { run: run.id } }]),
    ...skips?.events.map(e => [e.id, { says: `${skips.names[e.subject] ?? e.subject}, skipped, ${moment(e.time, now.peek())}`, input: { place: e.place } }]) ?? [],
  ])
}

interface TryProps {
  /** Returns the id of a stored rule, or the fields of one, as rule.test takes them. */
  rule: () => object
  happening: Happening
  subjects: string[]
}

export function TryRule({ rule, happening, subjects }: TryProps) {
  const past = usePast(happening, subjects), example = exampleOf(happening, subjects)
  const [chosen, setChosen] = useState("")
  const [typed, setTyped] = useState<{ subject?: string; event?: string; delivery?: string }>({})
  const [tested, setTested] = useState<RuleTested>()
  const { subject = example.subject, event = json(example.event) } = typed, on = past[chosen]
  const test = async () => {
    setTested(undefined)
    const delivery = !on && typed.delivery?.trim() ? readData(typed.delivery, "delivery") : undefined
    setTested(await ask<RuleTested>("rule.test", { ...rule(), ...on?.input ?? { event_subject: subject.trim(), event: readData(event), delivery } }))
  }
  return <div class="sheet pad">
    <h2>Test the rule</h2>
    {Object.keys(past).length > 0 && <div class="field"><label>Test it on<select value={on ? chosen : ""} onInput={e => setChosen(e.currentTarget.value)}>
      <option value="">a message that I type</option>
      {Object.entries(past).map(([id, { says }]) => <option key={id} value={id}>{says}</option>)}
    </select></label></div>}
    {!on && <>
      <div class="field"><label>Subject of the message<input class="mono" spellcheck={false} value={subject} onInput={e => setTyped({ ...typed, subject: e.currentTarget.value })} /></label></div>
      <div class="field"><label>Data of the message<textarea class="mono" rows={Math.min(10, event.split("\n").length + 1)} spellcheck={false} value={event} onInput={e => setTyped({ ...typed, event: e.currentTarget.value })} /></label></div>
      {happening.kind === "message" && <details class="field">
        <summary>Headers of a webhook</summary>
        <label>Delivery<textarea class="mono" rows={2} spellcheck={false} placeholder={'{"headers": {"x-shop": "a"}, "body": {"account": 7}}'}
          value={typed.delivery ?? ""} onInput={e => setTyped({ ...typed, delivery: e.currentTarget.value })} /></label>
      </details>}
    </>}
    <div class="buttons"><Action shortcut="Ctrl Enter" act={test}>Test</Action><small>Nothing is stored, and nothing runs.</small></div>
    <div role="status">{tested && <Tested answer={tested} />}</div>
  </div>
}

function Tested({ answer: { item, signal, note, why, failed, effects, subject, event, delivery } }: { answer: RuleTested }) {
  const canceled = effects.filter(effect => effect.did === "canceled" || effect.did === "replaced").length
  return <>
    {item
      ? <p><span class="ok" aria-hidden="true">✓</span> It would run <RefLink to={item.function ?? item.automation} /> <When at={item.run_date_time} />{item.key && <>, with the key <code>{item.key}</code></>}.</p>
      : signal
        ? <p><span class="ok" aria-hidden="true">✓</span> It would send the signal “{signal.name}” to the run with the key <code>{signal.key}</code>.</p>
        : <p class={failed ? "error" : ""}>{failed ? "The rule would fail" : effects[0]?.did === "no_run" ? "It would send no signal" : "It would make no item"}: {why}.</p>}
    <Warnings note={note} />
    {signal && <details><summary>The data of the signal</summary><pre>{json(signal.data)}</pre></details>}
    {canceled > 0 && <p>It would cancel {count(canceled, "queued item")}.</p>}
    {item && <details><summary>What the function would get</summary><pre>{json(item.data ?? {})}</pre></details>}
    <details class="later"><summary>What the rule saw</summary><pre>{subject + "\n" + json(event)}{!!delivery && "\ndelivery: " + json(delivery)}</pre></details>
  </>
}
