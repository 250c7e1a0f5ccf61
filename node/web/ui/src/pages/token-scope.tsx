// The fields that narrow a new token to some operations.
import { useState } from "preact/hooks"
import type { ApiError } from "../api"
import { Options } from "../fields"
import { Field, type Fields, InputField } from "../parts"
import { may } from "../session"

const custom = "custom"

/** The usual jobs of programs, by their operations. */
const jobs = {
  "item.create, item.cancel": "only schedule and cancel items",
  "message.send, message.send_many": "only send messages",
  "cluster.status": "only read the status and the metrics",
  "cluster.backup": "only make backups",
}

const split = (list: string) => list.split(/[\s,]+/).filter(Boolean)

/** The operations of the token; undefined for all that the role allows. */
export function readScope({ scope, only = "" }: Fields): string[] | undefined {
  if (!scope) return undefined
  return split(scope === custom ? only : scope)
}

export function ScopeFields({ error }: { error?: ApiError }) {
  const [scope, setScope] = useState("")
  const offered = Object.entries(jobs).filter(([list]) => split(list).every(verb => may(verb)))
  const options = { "": "do all that the role allows", ...Object.fromEntries(offered), [custom]: "only call the operations that I list" }
  const hint = scope && "A narrowed token is for a program. It cannot log in here, or make other tokens."

  return <>
    <Field label="It may" name="scope" error={error} hint={hint}>
      <select name="scope" onInput={event => setScope(event.currentTarget.value)}><Options of={options} chosen={scope} /></select>
    </Field>
    {scope === custom && <InputField label="Operations" name="only" error={error} hint="Such as item.create, item.get" required autocomplete="off" />}
  </>
}
