// The field for one key of a function's data.
import type { TargetedEvent } from "preact"
import { useState } from "preact/hooks"
import { type Entry, entryOf, expectedBy, faultOf, type Kind, kinds, meaningOf, readEntry } from "./data-value"
import { withoutStrayBreak } from "./line-break"
import { visible } from "./parts"
import type { Parameter } from "./records"

interface RowProps {
  parameter: Parameter
  /** The code names the key. Other keys come from the data. */
  known: boolean
  json?: string
  templates: boolean
  change: (json?: string) => void
}

function placeholderOf(parameter: Parameter, templates: boolean): string {
  if (parameter.default) return "default: " + parameter.default
  return [expectedBy(parameter), templates && "an {{ expression }}"].filter(Boolean).join(", or ") || "not set"
}

/** The values and labels of a list to choose from; undefined for a field to type in. */
function choicesOf({ kind, typed }: Entry, { choices }: Parameter, templates: boolean): string[][] | undefined {
  if (kind === "boolean") return [["true", "yes"], ["false", "no"]]
  if (kind !== "text" || !choices || templates) return undefined
  return [...new Set([...choices, typed])].filter(Boolean).map(choice => [choice, choice])
}

interface Edit extends Entry {
  /** The value had a trailing line break before the user began to edit it. */
  hadBreak: boolean
}

export function DataRow({ parameter, known, json, templates, change }: RowProps) {
  const [edited, setEdited] = useState<Edit>() // the JSON does not tell which kind was chosen, and which spaces were typed
  const entry = edited && edited.json === json ? edited : entryOf(json, parameter, templates)
  const isFixed = entry.kind === "null" || entry.kind === "empty"
  const choices = choicesOf(entry, parameter, templates)
  const fault = faultOf(entry, parameter)
  const name = visible(parameter.name)

  const set = (kind: Kind, typed: string) => {
    const hadBreak = typed !== "" && (entry === edited ? edited.hadBreak : entry.typed.endsWith("\n"))
    const next = readEntry(kind, hadBreak || choices ? typed : withoutStrayBreak(typed), templates)

    setEdited({ ...next, hadBreak, typed: kind === "boolean" ? next.typed : typed })
    change(next.json)
  }
  const onInput = (event: TargetedEvent<HTMLSelectElement | HTMLTextAreaElement>) =>
    set(isFixed ? entryOf(undefined, parameter, true).kind : entry.kind, event.currentTarget.value)

  return <div class="field data-row" data-name={parameter.name}>
    <label>{name}{known && !parameter.required && <span class="soft"> (optional)</span>}
      {choices
        ? <select value={entry.typed} onInput={onInput}>
          <option value="">{parameter.default ? "default: " + parameter.default : "not set"}</option>
          {choices.map(([value, label]) => <option key={value} value={value}>{label}</option>)}
        </select>
        : <textarea class="grows" rows={1} spellcheck={false} autocapitalize="off" aria-required={parameter.required} ref={field => field?.setCustomValidity(fault ?? "")}
          placeholder={isFixed ? kinds[entry.kind] : placeholderOf(parameter, templates)} value={isFixed ? "" : entry.typed} onInput={onInput} />}
    </label>
    <select aria-label={"Type of " + name} value={entry.kind} onInput={event => set(event.currentTarget.value as Kind, entry.typed)}>
      {Object.entries(kinds).map(([kind, label]) => <option key={kind} value={kind}>{label}</option>)}
    </select>
    <small class={fault && "bad"}>{fault ?? meaningOf(entry, parameter, templates)}</small>
  </div>
}
