// The stored variables, below the secrets.
import { ask } from "../api"
import { useAnswer } from "../live"
import { Action, askFirst, count, Empty, say, When } from "../parts"
import type { StoredVariable, StoredVariables } from "../records"
import { UsedBy, usersOf } from "./used-by"
import { askNewVariable, askPlainValue } from "./variable-form"
import { fileWins } from "./variables"

const shownMax = 200 // characters of a value; the dialog has all

export function VariableList({ sought, inFiles }: { sought: string; inFiles: Set<string> }) {
  const answer = useAnswer<StoredVariables>("variable.list", {}, ["variable", "secret", "function"])
  const variables = answer.value?.variables.filter(({ name }) => name.toLowerCase().includes(sought))
  return <>
    <div class="head later">
      <h2>Variables</h2><span class="soft">{variables && count(variables.length, "variable")}</span><span class="grow" />
      <Action needs="variable.set" act={() => askNewVariable()}>New variable</Action>
    </div>
    <div class="sheet">
      {variables?.length
        ? <table>
          <thead><tr><th>Name</th><th>Value</th><th>Used by</th><th>Changed</th><th><span class="unseen">Actions</span></th></tr></thead>
          <tbody>{variables.map(variable => <Row key={variable.name} variable={variable} inFile={inFiles.has(variable.name)} />)}</tbody>
        </table>
        : <Empty answer={answer} what="variables">{sought ? "No variable has this in its name." : "A variable is a plain setting, such as a URL. Belfry never masks it. There is none yet."}</Empty>}
    </div>
  </>
}

function Row({ variable, inFile }: { variable: StoredVariable; inFile: boolean }) {
  const { name, value } = variable
  return <tr>
    <td>
      <span class="mono" data-row tabIndex={-1}>{name}</span>
      {variable.overridden && <div class="bad">A secret has this name too, and its value wins.</div>}
      {inFile && <div class="bad">{fileWins}</div>}
    </td>
    <td>{value ? <span class="mono plain-value">{value.slice(0, shownMax)}{value.length > shownMax && "…"}</span> : <span class="soft">empty</span>}</td>
    <td data-label="used by"><UsedBy of={variable} /></td>
    <td><When at={variable.modified_date} /> <small>by {variable.modified_by}</small></td>
    <td><div class="buttons">
      <Action needs="variable.set" label={`Edit ${name}`} act={() => askPlainValue(name)}>Edit…</Action>
      <Action needs="variable.delete" danger label={`Delete the variable ${name}`} act={() => askDelete(variable)}>Delete…</Action>
    </div></td>
  </tr>
}

function askDelete(variable: StoredVariable): void {
  const force = usersOf(variable).length > 0 && !variable.overridden // only after the dialog has named them
  const act = async () => {
    await ask("variable.delete", { name: variable.name, force })
    say(`${variable.name} is deleted`)
  }
  askFirst({
    manual: "secrets#variables",
    title: `Delete ${variable.name}?`, yes: force ? "Delete it anyway" : "Delete", no: "Keep it", danger: true, act,
    says: <>{force && <>It is used by <UsedBy of={variable} />. Runs that need it fail. </>}The audit log keeps its values.</>,
  })
}
