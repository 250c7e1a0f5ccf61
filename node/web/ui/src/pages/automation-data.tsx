// The data of a step in the form: a field for each parameter of its function, and all of it as JSON.
import type { ApiError, Data, Func } from "../api"
import { More } from "../fields"
import { Field, json, readData } from "../parts"

interface DataProps {
  /** Of the field with the JSON. */
  name: string
  /** The JSON, which the fields of the parameters read and write. */
  text: string
  parameters: Func["parameters"]
  error?: ApiError
  change: (text: string) => void
}

/** Undefined while somebody is in the middle of the JSON. */
function tryRead(text: string): Data | undefined {
  try {
    return readData(text)
  } catch {
    return undefined
  }
}

export function StepData({ name, text, parameters = [], error, change }: DataProps) {
  const whole = <Field label="Data" name={name} error={error} hint="JSON, whose texts may have {{ expressions }}.">
    <textarea name={name} class="mono" spellcheck={false} rows={Math.min(10, text.split("\n").length + 1)} placeholder={'{"email": "{{ data.email }}"}'} value={text} onInput={event => change(event.currentTarget.value)} />
  </Field>
  if (!parameters.length) return whole
  const data = tryRead(text), values = new Map(Object.entries(data ?? {}))
  const others = !data || [...values].some(([key, value]) => typeof value !== "string" || !parameters.some(parameter => parameter.name === key))
  return <>
    {parameters.map(({ name: key, required }) => {
      const value = values.has(key) ? values.get(key) : "", isText = typeof value === "string" // typing would turn a number into a text
      return <Field key={key} label={key + (required ? "" : " (optional)")} name={`${name}-${key}`} hint={!isText && "Only texts are edited here: change this value in the JSON below."}>
        <textarea class="mono grows" rows={1} spellcheck={false} disabled={!data || !isText} placeholder={required ? `a text, or {{ data.${key} }}` : "as the function says"}
          value={isText ? value : JSON.stringify(value)} onInput={event => change(json({ ...data, [key]: event.currentTarget.value || undefined }))} />
      </Field>
    })}
    <More summary="All data as JSON, for numbers and other fields" error={error} names={[name]} open={others}>{whole}</More>
  </>
}
