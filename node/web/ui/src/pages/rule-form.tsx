// The form for a new rule, or for one to change: when this happens, run that.
import type { TargetedEvent } from "preact"
import { useEffect, useRef, useState } from "preact/hooks"
import { ask, askAll, type ApiError, type Func, type Meta, type Page, Question, type Rule } from "../api"
import { DataEditor } from "../data-form"
import { changed, draftOf, More, Options, StartWithinField, TargetOptions, useTargets, useUpdate, UserField } from "../fields"
import { happenings, newAlarmKey } from "../happenings"
import { useAnswer } from "../live"
import { missingIn, useParameters } from "../parameters"
import { count, Field, type Fields, fieldsOf, Form, say, useHeading } from "../parts"
import { goBack, replace, setQuery } from "../route"
import { subjectsIn } from "../subjects"
import { fieldsOfRule, happeningIn, needsAgain, readRule, signalsIn } from "./rule-fields"
import { TryRule } from "./rule-try"
import { agains } from "./rule-words"
import { askCopy, isService, sendsAlerts, SendTest, type Template, titleOf, useTemplates } from "./templates"

/** Forms that are filled in, by the word in their address. A rule with at_most_every needs no key: it uses its own id. */
export const starters: Record<string, { title: string; fields: Fields }> = {
  anything: { title: "Tell us when anything fails, at most once an hour", fields: { name: "Failures", happens: "anyFails", again: "keep", at_most_every: "1h" } },
  failures: { title: "Tell us when any schedule fails, at most once an hour", fields: { name: "A schedule fails", happens: "fails", again: "keep", at_most_every: "1h" } },
  late: { title: "Tell us when a schedule has not succeeded for 26 hours", fields: { name: "A schedule is late", happens: "late", after: "26h" } },
}

const actions = { "": "run a function or an automation", signal: "send a signal to a waiting run" }

function dataHint(signals: boolean, required: string): string {
  const otherwise = required ? "each message must have " + required : `the ${signals ? "signal" : "function"} gets the fields of the message`
  return `Strings may contain expressions, such as {{ event.email }}. Without any data, ${otherwise}.`
}

/** Asks before a rule gets the key of another one. */
async function checkKey(key: string, rule?: Rule): Promise<void> {
  const other = key && (await askAll<Rule>("rule.list", {})).records.find(r => r.key === key && !r.signal && r.id !== rule?.id)
  if (other) throw new Question(`The rule “${other.name}” has this key, too. Each would replace, count in or cancel the items of the other. Choose another key.`, "Share the key", "key")
}

export function RuleForm({ rule: latest, starter = "" }: { rule?: Rule; starter?: string }) {
  const [rule] = useState(latest) // as it was when the form opened
  const example = Object.hasOwn(starters, starter) ? starters[starter] : undefined
  const [typed, setTyped] = useState<Fields>(() => rule ? fieldsOfRule(rule) : { happens: "message", ...example?.fields })
  const [alarmKey] = useState(newAlarmKey)
  const element = useRef<HTMLDivElement>(null)
  const update = useUpdate("rule", rule), templates = useTemplates()
  const functions = useAnswer<Page<Func>>("function.list", {}, ["function"], askAll).value?.records
  const runs = typed.function ?? (example && functions?.find(f => sendsAlerts(f, templates))?.id) ?? "", chosen = functions?.find(f => f.id === runs)
  const happening = happeningIn(typed), late = happening.kind === "late"
  const signals = signalsIn(typed)
  const again = typed.again || (needsAgain({ ...typed, signal: "" }) ? "" : "replace")
  const loaded = useParameters(functions && !chosen ? runs : "")
  const parameters = signals ? undefined : chosen ? chosen.data_fields : loaded
  const title = rule ? `Change ${rule.name}` : example?.title ?? "New rule"
  useHeading(title)

  const read = (fields: Fields) => readRule(fields, alarmKey)
  const close = () => rule ? setQuery({ edit: "" }) : goBack("/rules")
  const send = async (fields: Fields, before: Fields, sure: boolean) => {
    const input = read(fields)
    if (!sure && !signals && input.key !== rule?.key) await checkKey(input.key, rule)
    if (rule) {
      const choice = needsAgain(input) && !needsAgain(rule) && { again: input.again } // the node asks for it, even if it stays the same
      await update({ ...changed(read(before), input), ...choice })
      say("Saved")
      return close()
    }
    const made = await ask<Rule>("rule.create", input)
    say(`${made.name} is active`)
    replace("/rules/" + made.id)
  }
  const set = (name: string, value: string) => setTyped(last => ({ ...last, [name]: value }))
  /** The properties of a field. It keeps its text while another choice hides it. */
  const bind = (name: string) => ({
    name, value: typed[name] ?? "", autocomplete: "off",
    onInput: (event: TargetedEvent<HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement>) => set(name, event.currentTarget.value),
  })
  const code = (name: string) => ({ ...bind(name), class: "mono", spellcheck: false })
  const lines = (name: string) => ({ ...code(name), rows: Math.min(10, (typed[name] ?? "").split("\n").length) })

  return <>
    <div class="head"><h1>{title}</h1></div>
    {!!latest?.open && <p class="soft">A change leaves <a href={`/items?rule=${latest.id}&status=Queued`}>its {count(latest.open, "unfinished item")}</a> alone. Cancel those that no longer apply.</p>}
    <div class="two wide">
      <div class="sheet pad" ref={element}><Form manual="rules" send={send} of={rule} submit={rule ? "Save" : "Create"} close={close} draft={rule ? draftOf(rule) : "new rule " + starter}>{error => <>
        <Field label="Name" name="name" error={error}><input {...bind("name")} autofocus /></Field>
        <Field label="When" name="happens"><select {...bind("happens")}><Options of={happenings} chosen={typed.happens} /></select></Field>
        {happening.kind === "message"
          ? <Field label="With the subject" name="subject" error={error} hint="* stands for one word, and > for the rest. Put commas between several subjects."><input {...code("subject")} placeholder="crm.lead.created" /></Field>
          : happening.kind !== "anyFails" && <WhichField key={happening.kind === "completes"} of={happening.kind === "completes" ? "function" : "trigger"} chosen={happening.name} choose={set} />}
        {late && <Field label="For how long" name="after" error={error} hint="Such as 26h for a daily schedule. The alarm comes once, and the next success resets it."><input {...bind("after")} placeholder="26h" /></Field>}
        <Field label="Only if" name="when" error={error} hint={<>You can leave it empty. A condition such as <code>{happening.kind === "fails" ? "event.failures_in_a_row >= 3" : happening.kind === "message" ? "event.amount > 100" : "event.name != 'test'"}</code>.</>}>
          <textarea {...lines("when")} />
        </Field>
        {!late && <Field label="Then" name="action"><select {...bind("action")}><Options of={actions} chosen={typed.action} /></select></Field>}
        {signals
          ? <Field label="Signal" name="signal" error={error} hint="The name that the run waits for. A rule cannot end a wait that names who may answer."><input {...bind("signal")} placeholder="replied" /></Field>
          : <RunField rule={rule} functions={functions} templates={templates} chosen={runs} choose={id => set("function", id)} error={error} />}
        {!late && !signals && <div class="pair">
          <Field label="After" name="after" error={error} hint="Such as 30m, 2h or 1d."><input {...bind("after")} placeholder="at once" /></Field>
          <Field label="At most once every" name="at_most_every" error={error} hint="For each key. Later messages wait."><input {...bind("at_most_every")} placeholder="no limit" /></Field>
        </div>}
        {!signals && <Field label="Unless this comes first" name="cancel_on" error={error} hint={<>Subjects such as <code>crm.lead.closed</code>, or <code>cancel_on</code> as JSON. Such a message cancels the items of its key.</>}><textarea {...lines("cancel_on")} /></Field>}
        <Field label="Key" name="key" error={error} hint={signals ? <>The key of the run that gets the signal, such as <code class="whole">{"lead/{{ event.id }}"}</code>.</>
          : late ? "Leave it empty, and each schedule gets an alarm of its own." : <>An idempotency key that says what an item is about, such as <code class="whole">{"lead/{{ event.id }}"}</code>. Give each rule keys of its own.</>}><input {...code("key")} /></Field>
        {!late && !signals && <Field label="If an item with that key waits" name="again" error={error}><select {...bind("again")} value={again}><Options of={again ? agains : { "": "choose…", ...agains }} chosen={again} /></select></Field>}
        <DataEditor text={typed.data ?? ""} change={text => set("data", text)} parameters={parameters} templates optional error={error} hint={dataHint(signals, missingIn([], parameters))} />
        <More error={error} names={["one_at_a_time", "start_within", "description", "running_user"]}>
          {!signals && <div class="pair">
            <Field label="If an item with that key runs" name="one_at_a_time" error={error}><select {...bind("one_at_a_time")}><Options of={{ "": "the next one may start", yes: "the next one waits for it" }} chosen={typed.one_at_a_time} /></select></Field>
            <StartWithinField of={rule} error={error} />
          </div>}
          <Field label="Description" name="description" error={error}><input {...bind("description")} /></Field>
          <UserField of={rule} error={error} />
        </More>
      </>}</Form></div>
      <div>
        {chosen && !signals && <SendTest key={chosen.id} f={chosen} templates={templates} />}
        <TryRule key={happening.kind} happening={happening} subjects={subjectsIn(typed.subject)} rule={() => {
          const input = read(fieldsOf(element.current!.querySelector("form")!))
          return { ...input, name: input.name || undefined }
        }} />
      </div>
    </div>
  </>
}

/** Which schedule or function a rule watches. */
function WhichField({ of, chosen, choose }: { of: "trigger" | "function"; chosen: string; choose: (field: string, name: string) => void }) {
  const records = useAnswer<Page<Meta>>(of + ".list", {}, [], askAll).value?.records
  const [noun, field] = of === "trigger" ? ["schedule", "schedule"] : ["function", "completed"]
  const known = new Set(records?.map(record => record.name)), names = [...new Set([...known, chosen])].filter(Boolean).sort((a, b) => a.localeCompare(b))
  const hint = chosen && (records && !known.has(chosen) ? `No ${noun} has this name now.` : `The rule knows it by its name. If you rename the ${noun}, choose it here again.`)
  return <Field label={`Which ${noun}`} name={field} hint={hint}>
    <select name={field} onInput={event => choose(field, event.currentTarget.value)}>
      <option value="">any {noun}</option>
      {names.map(name => <option key={name} value={name} selected={name === chosen}>{name}</option>)}
    </select>
  </Field>
}

interface RunFieldProps { rule?: Rule; functions?: Func[]; templates: Template[]; chosen: string; choose: (id: string) => void; error?: ApiError }

/** Which function or automation runs. It can make a function from a template. */
function RunField({ rule, functions, templates, chosen, choose, error }: RunFieldProps) {
  const [made, setMade] = useState<Func>()
  const select = useRef<HTMLSelectElement>(null)
  useEffect(() => { if (made) select.current!.dispatchEvent(new Event("input", { bubbles: true })) }, [made]) // so that the draft has it
  const { automations } = useTargets()
  return <>
    <Field label="Run" name="function" error={error}>
      <select ref={select} name="function" onInput={event => choose(event.currentTarget.value)}>
        <TargetOptions targets={{ functions: made ? [made, ...functions ?? []] : functions, automations }} chosen={chosen} stored={rule?.function ?? rule?.automation} />
      </select>
    </Field>
    <div class="field buttons">
      <small>Or a new function:</small>
      {templates.filter(template => !isService(template)).map(template => <button key={template.name} type="button" onClick={() => askCopy(template, f => { setMade(f); choose(f.id) })}>{titleOf(template)}…</button>)}
      <a class="text" href="/functions?new=1">Write one</a>
    </div>
  </>
}
