// The fields that make a sheet a list: its name, the columns that identify a row, and the rows to leave out.
import { useEffect } from "preact/hooks"
import { Options } from "../fields"
import { Field, InputField } from "../parts"
import { type Choices, namesOf, type Skip } from "./import-choices"
import type { Preview } from "./import-sheet"

interface Props { preview: Preview; choices: Choices; choose: (some: Partial<Choices>) => void }

/** The chosen columns, if the sheet has them all. */
export function identityOf({ identity = [] }: Choices, preview?: Preview): string[] {
  const names = namesOf(preview?.columns ?? [])
  return !preview || identity.every(name => names.includes(name)) ? identity : []
}

const labelOf = (name: string) => /^\d+$/.test(name) ? "Column " + name : name

export function ListFields({ preview, choices, choose }: Props) {
  const names = namesOf(preview.columns).filter((_, n) => preview.columns[n]!.head || preview.columns[n]!.example)
  const identity = identityOf(choices, preview)

  // A proposal becomes a choice, since a later version of the sheet may have other unique columns.
  const proposal = choices.list.trim() && !identity.length && choices.identity?.length !== 0 && preview.unique_column
  useEffect(() => { if (proposal) choose({ identity: [proposal] }) }, [proposal])

  const toggle = (name: string, isOn: boolean) => choose({ identity: isOn ? [...identity, name] : identity.filter(other => other !== name) })

  return <>
    <div class="fields">
      <InputField label="List" name="list" autocomplete="off" value={choices.list} onInput={event => choose({ list: event.currentTarget.value })}
        hint="Name the sheet, such as Appointments. Later imports under this name correct its items." />
      {choices.list.trim() && <fieldset class="field"><legend>A row is identified by</legend>
        <div class="choose">{names.map(name => <label key={name}>
          <input type="checkbox" checked={identity.includes(name)} onChange={event => toggle(name, event.currentTarget.checked)} /> {labelOf(name)}
        </label>)}</div>
        <small>Choose cells that stay the same when you correct a row.</small>
      </fieldset>}
    </div>
    <SkipFields names={names} skips={choices.skip} choose={skip => choose({ skip })} />
  </>
}

function SkipFields({ names, skips, choose }: { names: string[]; skips: Skip[]; choose: (skips: Skip[]) => void }) {
  const change = (at: number, some: Partial<Skip>) => choose(skips.with(at, { ...skips[at]!, ...some }))

  const add = (select: HTMLSelectElement) => {
    choose([...skips, { column: select.value, value: "" }])
    select.value = ""
  }

  return <div class="fields">
    {skips.map(({ column, value }, at) => <div key={at}>
      <InputField label={`Leave out if “${labelOf(column)}” is`} name="skip" autocomplete="off" placeholder="empty" value={value}
        onInput={event => change(at, { value: event.currentTarget.value })} />
      <button type="button" onClick={() => choose(skips.toSpliced(at, 1))}>Keep these rows</button>
    </div>)}
    <Field label="Leave out rows" name="skip" hint="For example, those whose Status is paid.">
      <select onChange={event => add(event.currentTarget)}>
        <Options of={{ "": "Choose a column" }} />
        {names.map(name => <option key={name} value={name}>{labelOf(name)}</option>)}
      </select>
    </Field>
  </div>
}
