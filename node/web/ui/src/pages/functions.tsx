import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks"
import { ask, failure, type ApiError, type Func } from "../api"
import { Code, problemOf } from "../code"
import { focusOpened } from "../focus"
import { useKept } from "../kept"
import { Help } from "../manual"
import { onDemand } from "../on-demand"
import { Action, askFirst, ErrorNote, Field, say, useHeading, withLabels } from "../parts"
import { goBack, place, replace } from "../route"
import { keepNote } from "./code-note"
import { FunctionList } from "./function-list"
import { isService, namedFor, Needs, settingsOf, type Template, titleOf, useTemplates } from "./templates"
import { firstTest } from "./test-run"

const TryNew = onDemand(async () => (await import("./try")).TryNew)

export function Functions() {
  return place.value.query.has("new") ? <NewFunction /> : <FunctionList />
}

const example = `from valstorm.models import User


def execute(current_user: User, **kwargs):
    # kwargs contains the data of the schedule or item
    name = kwargs.get("name", "world")
    print(f"Hello {name}, {current_user.name} sends this")
    return {"status": "success"}
`

function NewFunction() {
  const [kept, keep] = useKept<{ name: string; code: string; template?: Template }>("new function")
  const [error, setError] = useState<ApiError>()
  const [data, setData] = useState("{}") // of the test run
  const field = useRef<HTMLInputElement>(null)
  useHeading("New function")
  useLayoutEffect(() => focusOpened(field.current!.parentElement!), [])
  useEffect(() => { if (error?.field === "name") field.current!.focus() }, [error])
  const templates = useTemplates()
  const { name, code, template } = kept ?? { name: "", code: example }
  const begin = (next?: Template) => {
    const act = () => { keep({ name: name && name !== template?.name ? name : next?.name ?? "", code: next?.code ?? example, template: next }); setError(undefined) }
    if (code === (template?.code ?? example)) act()
    else askFirst({ manual: "functions", title: "Replace your code?", says: "What you have typed here is not saved.", yes: "Replace it", no: "Keep it", act })
  }
  // A service's secrets follow the function's name, until the user edits the code that reads them.
  const following = template && isService(template) && code === template.code ? template : undefined
  useEffect(() => {
    if (!following) return
    let isCurrent = true
    namedFor(following, name).then(named => { if (isCurrent && named.code !== code) keep({ name, code: named.code, template: named }) }, () => {}) // create asks again
    return () => { isCurrent = false }
  }, [name, code])
  const create = async (starts = false) => {
    try {
      const named = following && await namedFor(following, name)
      const made = await ask<Func>("function.create", { name, code: named?.code ?? code, ...(template && settingsOf(named ?? template)) })
      keep(undefined)
      keepNote(made)
      firstTest.asked = { id: made.id, data, starts }
      say(`${made.name} is saved`)
      replace("/functions/" + made.id)
    } catch (caught) {
      setError(withLabels(failure(caught), field.current?.form))
    }
  }
  return <>
    <div class="head">
      <h1>New function</h1><span class="grow" />
      <Help page={template && isService(template) ? "other-languages" : "functions"} />
      {kept && <Action act={() => keep(undefined)}>Start over</Action>}
      <Action act={() => goBack("/functions")}>Cancel</Action>
      <Action main shortcut="Ctrl s" act={() => create()}>Create <kbd>Ctrl S</kbd></Action>
    </div>
    <div class="field buttons" role="group" aria-label="Templates">
      <small>Templates</small>
      {[undefined, ...templates].map(t => <button key={t?.name} type="button" aria-pressed={t?.name === template?.name} onClick={() => begin(t)}>{t ? titleOf(t) : "Hello world"}</button>)}
    </div>
    <form onSubmit={event => event.preventDefault()}>
      <Field label="Name" name="name" error={error}>
        <input ref={field} name="name" autofocus autocomplete="off" value={name} onInput={event => { keep({ name: event.currentTarget.value, code, template }); setError(undefined) }} />
      </Field>
    </form>
    {template && <p>{template.description}. <Needs template={template} /> {isService(template) ? "Their names follow the function’s name." : "Create it, and you can send a test."}</p>}
    {error?.field !== "name" && <ErrorNote error={error} />}
    <div class={template ? "" : "two wide first"}>
      <div>
        <Code text={code} label="Code" problem={problemOf(error)} changed={next => { if (next !== code) keep({ name, code: next, template }); setError(undefined) }} />
        <p><small>Python. Belfry calls <code>execute</code> with the user and the data. Esc, then Tab leaves the editor.</small></p>
      </div>
      {!template && <TryNew code={code} data={data} change={setData} create={() => create(true)} />}
    </div>
  </>
}
