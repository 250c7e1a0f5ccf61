import type { Automation } from "../api"
import { filtersOf, NewRows, Pages, Search, useList } from "../list"
import { Action, Empty, When } from "../parts"
import { go, place } from "../route"
import { may } from "../session"
import { AutomationForm } from "./automation-form"
import { useReferrers, Uses } from "./uses"

export function Automations() {
  return place.value.query.has("new") ? <AutomationForm /> : <AutomationList />
}

function AutomationList() {
  const list = useList<Automation>("automation.list", filtersOf("name"), ["automation"]), referrers = useReferrers()
  return <>
    <div class="head">
      <h1>Automations</h1><span class="grow" />
      <Search label="Name" />
      <Action needs="automation.create" main shortcut="n" act={() => go("/automations?new=1")}>New automation</Action>
    </div>
    <NewRows list={list} noun="automation" />
    <div class="sheet">
      {list.value?.length
        ? <table>
          <thead><tr><th>Name</th><th class="num">Steps</th><th>Used by</th><th>Changed</th></tr></thead>
          <tbody>{list.value.map(a => <tr key={a.id}>
            <td><a href={"/automations/" + a.id} data-row>{a.name}</a>{a.description && <div><small>{a.description}</small></div>}</td>
            <td class="num" data-label="steps">{a.steps.length}</td>
            <td data-label="used by"><Uses id={a.id} referrers={referrers} /></td>
            <td><When at={a.modified_date} /> <small>by {a.modified_by}</small></td>
          </tr>)}</tbody>
        </table>
        : <Empty answer={list} what="automations">{place.value.query.get("name")
          ? "No automation has this in its name."
          : <>An automation is a list of steps that run functions and wait, without Python. {may("automation.create") && <><a class="text" href="/automations?new=1">Create the first one</a>.</>}</>}</Empty>}
    </div>
    <Pages list={list} />
  </>
}
