// The users who may answer a wait.
import { Options, useNames } from "../fields"
import { Field } from "../parts"

interface ApproversProps { name: string; chosen: string[]; choose: (ids: string[]) => void; hasOthers: boolean }

/** Offers only users who exist. A stored id without a user stays until somebody removes it. */
export function Approvers({ name, chosen, choose, hasOthers }: ApproversProps) {
  const names = useNames("user")
  const labelOf = (id: string) => {
    if (!(id in names)) return Object.keys(names).length ? `${id} (no such user)` : id
    return names[id] === id ? id : `${names[id]} (${id})`
  }

  const offered = Object.keys(names).filter(id => !chosen.includes(id))
  const remove = (id: string) => {
    choose(chosen.filter(other => other !== id))
    document.querySelector<HTMLElement>(`[name=${name}]`)?.focus()
  }

  const buttons = <span class="buttons later">
    {chosen.map(id => <button key={id} type="button" aria-label={`Remove ${labelOf(id)}`} onClick={() => remove(id)}>{labelOf(id)} ✕</button>)}
  </span>

  return <Field label="Who may answer" name={name} hint={chosen.length > 0 && buttons}>
    <select name={name} value="" onChange={event => choose([...chosen, event.currentTarget.value])}>
      <option value="">{chosen.length || hasOthers ? "Add a user…" : "Any sender, editor or maintainer"}</option>
      <Options of={Object.fromEntries(offered.map(id => [id, labelOf(id)]))} />
    </select>
  </Field>
}
