// The fields that narrow a new token to some operations or functions.
import { useState } from "preact/hooks"
import type { ApiError } from "../api"
import { Options } from "../fields"
import { Field, type Fields, InputField } from "../parts"
import { may } from "../session"

const custom = "custom"
const byFunction = "functions"

/** The usual jobs of programs, by their operations. */
const jobs = {
  "item.create, item.cancel": "only schedule and cancel items",
  "message.send, message.send_many": "only send messages",
  "cluster.status": "only read the status and the metrics",
  "cluster.backup": "only make backups",
}

const split = (list: string) => list.split(/[\s,]+/).filter(Boolean)

/** The limits of the token; none for all that the role allows. */
export function readScope({ scope, only = "", functions = "" }: Fields): { only?: string[]; functions?: string[] } {
  if (!scope) return {}
  if (scope === byFunction) return { functions: functions.split(",").map(name => name.trim()).filter(Boolean) } // a name may have spaces
  return { only: split(scope === custom ? only : scope) }
}

export function ScopeFields({ error }: { error?: ApiError }) {
  const [scope, setScope] = useState("")
  const offered = Object.entries(jobs).filter(([list]) => split(list).every(verb => may(verb)))
  const options = {
    "": "do all that the role allows",
    ...(may("item.create") && { [byFunction]: "only enqueue, cancel and read the work of some functions" }),
    ...Object.fromEntries(offered),
    [custom]: "only call the operations that I list",
  }
  const hint = scope && "A narrowed token is for a program. It cannot log in here, or make other tokens."

  return <>
    <Field label="It may" name="scope" error={error} hint={hint}>
      <select name="scope" onInput={event => setScope(event.currentTarget.value)}><Options of={options} chosen={scope} /></select>
    </Field>
    {scope === byFunction && <InputField label="Functions" name="functions" error={error} hint="Such as shop.*, mail.send. The token works only over HTTP." required autocomplete="off" />}
    {scope === custom && <InputField label="Operations" name="only" error={error} hint="Such as item.create, item.get" required autocomplete="off" />}
  </>
}
