// The data of a step in the form: a field for each parameter of its function, and all of it as JSON.
import { useState } from "preact/hooks"
import { type ApiError, type Func, parseJSON } from "../api"
import { More } from "../fields"
import { Field, json, readData, tryRead } from "../parts"

interface DataProps {
  /** Of the field with the JSON. */
  name: string
  /** The JSON, which the fields of the parameters read and write. */
  text: string
  parameters: Func["parameters"]
  error?: ApiError
  change: (text: string) => void
}

const loneExpression = /^\{\{((?!\}\}).)*\}\}$/s

/** What a field means. It is JSON, unless that would change a number, such as 1.10 or a long id. All else is a text. */
function readValue(typed: string): unknown {
  const text = typed.trim(), value = tryRead(parseJSON, text)
  if (value !== undefined && (!/^[-\d]/.test(text) || String(Number(text)) === text)) return value
  return loneExpression.test(text) ? text : typed || undefined // with a space around it, an expression would give a text
}

function kindOf(value: unknown): string {
  if (typeof value === "string") return loneExpression.test(value) ? "The value of the expression." : "A text."
  const text = JSON.stringify(value)
  return /^[[{]/.test(text) ? "JSON, not a text." : `The ${/^[-\d]/.test(text) ? "number" : "value"} ${text}. For a text, write "${text}".`
}

export function StepData({ name, text, parameters: all = [], error, change }: DataProps) {
  const [typed, setTyped] = useState(new Map<string, string>()) // a value does not tell which spaces and quotes were typed
  const parameters = all.filter(parameter => parameter.name !== "belfry_test") // only the test of a ready function sets it
  const whole = <Field label="Data" name={name} error={error} hint="JSON, whose texts may have {{ expressions }}.">
    <textarea name={name} class="mono" spellcheck={false} rows={Math.min(10, text.split("\n").length + 1)} placeholder={'{"email": "{{ data.email }}"}'} value={text} onInput={event => change(event.currentTarget.value)} />
  </Field>
  if (!parameters.length) return whole
  const data = tryRead(readData, text), values = new Map(Object.entries(data ?? {}))
  const others = !data || [...values].some(([key]) => !parameters.some(parameter => parameter.name === key))
  return <>
    {parameters.map(({ name: key, required }) => {
      const value = values.get(key)
      const shown = [typed.get(key), value].find((text): text is string => typeof text === "string" && json(readValue(text)) === json(value)) ?? JSON.stringify(value) ?? ""
      const type = (text: string) => {
        setTyped(new Map(typed).set(key, text))
        change(json({ ...data, [key]: readValue(text) }))
      }
      return <Field key={key} label={key + (required ? "" : " (optional)")} name={`${name}-${key}`} hint={value !== undefined && kindOf(value)}>
        <textarea class="mono grows" rows={1} spellcheck={false} disabled={!data} placeholder={required ? `a text, a number, or {{ data.${key} }}` : "as the function says"}
          value={shown} onInput={event => type(event.currentTarget.value)} />
      </Field>
    })}
    <More summary="All data as JSON, for other fields" error={error} names={[name]} open={others}>{whole}</More>
  </>
}
