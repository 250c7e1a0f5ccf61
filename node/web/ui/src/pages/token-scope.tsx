// The fields that narrow a new token to some operations, functions or a project.
import { useState } from "preact/hooks"
import type { ApiError } from "../api"
import { Options } from "../fields"
import { Field, type Fields, InputField } from "../parts"
import type { TokenInfo } from "../records"
import { may } from "../session"

const custom = "custom"
const byFunction = "functions"
const byProject = "project"

/** What a scoped token gets only on request, by its value in also. */
const extras = { "trigger.*": "Also manage schedules", "run.signal": "Also send signals, which can approve a run" }

/** The usual jobs of programs, by their operations. */
const jobs = {
  "item.create, item.cancel": "only schedule and cancel items",
  "message.send, message.send_many": "only send messages",
  "cluster.status": "only read the status and the metrics",
  "cluster.backup": "only make backups",
}

const split = (list: string) => list.split(/[\s,]+/).filter(Boolean)

/** The limits of the token; none for all that the role allows. */
export function readScope(fields: Fields): { only?: string[]; functions?: string[]; project?: string; also?: string[] } {
  const { scope, only = "", functions = "", project = "" } = fields
  const added = Object.keys(extras).filter(name => fields[name])
  const also = added.length ? added : undefined

  if (!scope) return {}
  if (scope === byFunction) return { functions: functions.split(",").map(name => name.trim()).filter(Boolean), also } // a name may have spaces
  if (scope === byProject) return { project: project.trim(), also }
  return { only: split(scope === custom ? only : scope) }
}

/** Such as "the functions shop.* in the project shop"; "" for a token without a scope. */
export function scopeInWords({ functions, project }: Pick<TokenInfo, "functions" | "project">): string {
  return [functions && `the functions ${functions.join(", ")}`, project && `the project ${project}`].filter(Boolean).join(" in ")
}

export function ScopeFields({ error }: { error?: ApiError }) {
  const [scope, setScope] = useState("")
  const offered = Object.entries(jobs).filter(([list]) => split(list).every(verb => may(verb)))
  const options = {
    "": "do all that the role allows",
    ...(may("item.create") && {
      [byFunction]: "only enqueue, cancel and read the work of some functions",
      [byProject]: "only enqueue, cancel and read the work of a project",
    }),
    ...Object.fromEntries(offered),
    [custom]: "only call the operations that I list",
  }
  const hint = scope && "A narrowed token is for a program. It cannot log in here, or make other tokens."

  return <>
    <Field label="It may" name="scope" error={error} hint={hint}>
      <select name="scope" onInput={event => setScope(event.currentTarget.value)}><Options of={options} chosen={scope} /></select>
    </Field>
    {scope === byFunction && <InputField label="Functions" name="functions" error={error} hint="Such as shop.*, mail.send" required autocomplete="off" />}
    {scope === byProject && <InputField label="Project" name="project" error={error} hint="Its name in belfry.toml" required autocomplete="off" />}
    {(scope === byFunction || scope === byProject) && Object.entries(extras).map(([name, label]) =>
      <p key={name}><label><input type="checkbox" name={name} /> {label}</label></p>)}
    {scope === custom && <InputField label="Operations" name="only" error={error} hint="Such as item.create, item.get" required autocomplete="off" />}
  </>
}
