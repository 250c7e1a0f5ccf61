// The data of a function as a form, or as JSON. The JSON text is the only state: a field rewrites its own key and no other.
import type { ComponentChildren } from "preact"
import { useLayoutEffect, useRef, useState } from "preact/hooks"
import { ApiError, type Data, failure } from "./api"
import { DataRow } from "./data-row"
import { type Members, readMembers, straightened, writeMembers } from "./json-text"
import { missingIn, useParameters } from "./parameters"
import { ErrorNote, Field, json, tryRead } from "./parts"
import type { Parameter } from "./records"
import { envelopeField } from "./task-message"

const othersMax = 100 // fields for keys that the code does not name; more would slow down typing

interface EditorProps {
  /** Of the form's field with the JSON. */
  name?: string
  text: string
  change: (text: string) => void
  parameters?: Parameter[]
  /** Texts may have {{ expressions }}. */
  templates?: boolean
  /** Without data, the function gets its arguments from elsewhere. */
  optional?: boolean
  /** RequiredData shows the required parameters, and warns of missing ones. */
  withoutRequired?: boolean
  hint: ComponentChildren
  error?: ApiError
}

export function DataEditor({ name = "data", text, change, parameters: all = [], templates = false, optional, withoutRequired = false, hint, error }: EditorProps) {
  const [chosen, setChosen] = useState<"form" | "json">()
  const [refusal, setRefusal] = useState<ApiError>()
  const whole = useRef<HTMLTextAreaElement>(null)

  const parameters = all.filter(parameter => parameter.name !== "belfry_test") // only the test of a ready function sets it
  const members = tryRead(readMembers, text)
  const inForm = !!members && (chosen ? chosen === "form" : parameters.length > 0)
  const missing = !withoutRequired && missingFrom(members, parameters, optional)
  const straight = !members && straightened(text)

  const write = (next: string) => { // as if it were typed, so that the form keeps its draft
    whole.current!.value = next
    whole.current!.dispatchEvent(new Event("input", { bubbles: true }))
  }
  const showForm = () => {
    try {
      readMembers(text)
      setChosen("form")
    } catch (caught) {
      setRefusal(failure(caught))
    }
  }
  const type = (next: string) => {
    setRefusal(undefined)
    change(next)
  }

  return <div class="field data-editor" role="group" aria-label="The function's data">
    <div class="buttons">
      <span>Data</span>
      <button type="button" aria-pressed={inForm} onClick={showForm}>Form</button>
      <button type="button" aria-pressed={!inForm} onClick={() => setChosen("json")}>JSON</button>
    </div>
    {inForm && <Rows members={members} parameters={parameters} templates={templates} withoutRequired={withoutRequired} write={write} />}
    <div hidden={inForm}>
      <textarea ref={whole} name={name} aria-label="Data" class="mono" spellcheck={false} placeholder={'{"name": "value"}'} rows={Math.min(12, text.split("\n").length + 2)}
        value={text} onFocus={() => setChosen("json")} onInput={event => type(event.currentTarget.value)} />
    </div>
    {straight && <p>JSON needs straight quotes. <button type="button" onClick={() => write(straight)}>Replace the curly quotes</button></p>}
    <small>{missing && <b class="bad">Runs fail without {missing}. </b>}{hint}</small>
    <ErrorNote error={refusal ?? (error?.field.split(/[.[]/)[0] === name ? error : undefined)} />
  </div>
}

/** The required parameters of a step, whose DataEditor is folded. Both edit the same text. */
export function RequiredData({ text, change, parameters = [], optional, error }: Pick<EditorProps, "text" | "change" | "parameters" | "optional" | "error">) {
  const rows = useRef<HTMLFieldSetElement>(null)
  useLayoutEffect(() => {
    const suspects = [...rows.current?.querySelectorAll("textarea") ?? []].filter(field => field.value.includes("{{"))
    if (error && suspects.length === 1) suspects[0]!.focus() // the error names no key
    else if (error) rows.current?.scrollIntoView({ block: "nearest" })
  }, [error])

  const required = parameters.filter(parameter => parameter.required)
  if (!required.length) return null

  const members = tryRead(readMembers, text)
  const missing = missingFrom(members, required, optional)

  return <fieldset ref={rows} class="data-rows" aria-label="The required data" disabled={!members}>
    {required.map(parameter => <DataRow key={parameter.name} parameter={parameter} known templates json={members?.get(parameter.name)}
      change={value => change(writeWith(members!, parameter.name, value))} />)}
    {missing && <small><b class="bad">Runs fail without {missing}.</b></small>}
    <ErrorNote error={error} />
  </fieldset>
}

function missingFrom(members: Members | undefined, parameters: Parameter[], optional?: boolean): string {
  return members && (members.size > 0 || !optional) ? missingIn([...members.keys()], parameters) : ""
}

/** The text of the data after a change of one key. Undefined removes the key. */
function writeWith(members: Members, name: string, value?: string): string {
  const next = new Map(members)
  if (value === undefined) next.delete(name)
  else next.set(name, value)

  return writeMembers(next)
}

interface RowsProps { members: Members; parameters: Parameter[]; templates: boolean; withoutRequired: boolean; write: (text: string) => void }

function Rows({ members, parameters, templates, withoutRequired, write }: RowsProps) {
  const [kept, setKept] = useState<string[]>([]) // an emptied field leaves the data, and stays in the form
  const [added, setAdded] = useState<{ name: string }>()
  const rows = useRef<HTMLDivElement>(null)
  const named = new Set(parameters.map(({ name }) => name))
  const others = [...new Set([...kept, ...members.keys()])].filter(name => !named.has(name) && name !== envelopeField)
  const shown = [...parameters.filter(({ required }) => !(required && withoutRequired)), ...others.slice(0, othersMax).map(name => ({ name, required: false }))]

  const set = (name: string, value?: string) => {
    setKept(others)
    write(writeWith(members, name, value))
  }

  const add = (name: string) => {
    setKept([...others, name])
    setAdded({ name })
  }

  useLayoutEffect(() => {
    if (added) rows.current!.querySelector<HTMLElement>(`[data-name="${CSS.escape(added.name)}"] :is(textarea, select)`)?.focus()
  }, [added])

  return <div class="data-rows" ref={rows}>
    {shown.map(parameter => <DataRow key={parameter.name} parameter={parameter} known={named.has(parameter.name)} json={members.get(parameter.name)}
      templates={templates} change={value => set(parameter.name, value)} />)}
    {members.has(envelopeField) && <p class="soft">The JSON also has the rest of the message, with any arguments that were sent without a name.</p>}
    {others.length > othersMax && <p class="soft">The JSON has {others.length - othersMax} more.</p>}
    {others.length < othersMax && <AddField add={add} />}
  </div>
}

function AddField({ add }: { add: (name: string) => void }) {
  const [name, setName] = useState("")
  const finish = (event: Event) => {
    event.preventDefault() // Enter would send the form
    if (name.trim()) add(name.trim())
    setName("")
  }

  return <div class="data-row">
    <input aria-label="Another field" placeholder="another field" autocomplete="off" autocapitalize="off" value={name}
      onInput={event => setName(event.currentTarget.value)} onKeyDown={event => { if (event.key === "Enter") finish(event) }} />
    <button type="button" onClick={finish}>Include it</button>
  </div>
}

interface FieldProps {
  data?: Data
  /** The id of what runs, until the form's field "function" changes. */
  target?: string | null
  /** Those of the target, if the page has them already. */
  parameters?: Parameter[]
  hint?: ComponentChildren
  changed?: (text: string) => void
  readOnly?: boolean
  error?: ApiError
}

/** Refuses the data of a copy while it has a mask of the original. The function would get the mask. */
export function checkCopied(text: string, original?: { masked?: string[] }) {
  if (original?.masked?.includes("data") && text.includes("***")) {
    throw new ApiError("invalid", "A copy does not get the secrets of its original: write the true value in place of ***.", "data")
  }
}

/** The field "data" of a Form. */
export function DataField({ data, target, parameters: given, hint = "The function gets it as its arguments.", changed, readOnly, error }: FieldProps) {
  const [text, setText] = useState(data && Object.keys(data).length ? json(data) : "")
  const [id, setID] = useState(target ?? "")
  const parameters = useParameters(id) ?? given
  const element = useRef<HTMLDivElement>(null)

  useLayoutEffect(() => {
    const select = element.current!.closest("form")!.querySelector<HTMLSelectElement>("[name=function]")
    const follow = () => setID(select!.value)
    select?.addEventListener("input", follow)
    return () => select?.removeEventListener("input", follow)
  }, [])

  const change = (next: string) => {
    setText(next)
    changed?.(next)
  }
  return <div ref={element}>
    {readOnly
      ? <Field label="Data" name="data" hint={hint} error={error}><textarea name="data" class="mono" rows={8} readOnly value={text} /></Field>
      : <DataEditor text={text} change={change} parameters={parameters} hint={hint} error={error} />}
  </div>
}
