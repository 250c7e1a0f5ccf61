import { useState } from "preact/hooks"
import type { Item } from "../api"
import { resultText } from "../file-reference"
import { JobStatus } from "../job-status"
import { Bound, Choice, filtersOf, Pages, RefChoice, Search, SelectBox, Selected, statusOptions, useOrder, useSelection } from "../list"
import { now, useAnswer, useLast } from "../live"
import { Action, count, Empty, Hidden, hides, When } from "../parts"
import { go, hoursIn, place } from "../route"
import { Contents, Searched, searchField, searchFilter, SearchScope, unfinishedSearch, usePage } from "../search"
import { actsFor, may, seesContents } from "../session"
import { midnight } from "../time"
import { titleOf } from "../title"
import { BuiltInFold, mayFoldBuiltIn, showsBuiltIn, useHasBuiltIn } from "./built-in"
import { HeldBriefly, useHeld } from "./held"
import { cancelReason } from "./history"
import { ImportItems } from "./import"
import { ItemForm } from "./item-form"
import { CancelMany, MoveMany } from "./items-many"
import { Origin, Target } from "./origin"
import { isLong } from "./queue-state"
import { TaskIDHits } from "./task"
import { WaitingFor } from "./waiting"
import { HistoryBegins } from "./retention"

export function Items() {
  if (place.value.query.has("import") && may("item.create_many")) return <ImportItems />
  return place.value.query.has("new") ? <ItemForm /> : <ItemList />
}

const hour = 3_600_000
const dueOptions = { "": "Any time", today: "Today", tomorrow: "Tomorrow", "1": "In the next hour", "24": "In the next 24 hours", "168": "In the next 7 days", between: "Between…" }

/** The filters of the address, as item.list, item.count and item.cancel_many take them. */
function useFilters(): Record<string, string> {
  const { due, ...filters } = filtersOf("status", "function", "running_user", "key", "rule", "due")
  if (!due) return filters
  if (due === "between") return { ...filters, ...filtersOf("due_after", "due_before") }
  if (due === "today") return { ...filters, due_after: midnight(now.value), due_before: midnight(now.value, 1) }
  if (due === "tomorrow") return { ...filters, due_after: midnight(now.value, 1), due_before: midnight(now.value, 2) }

  const hours = hoursIn(due)
  if (!hours) return { ...filters, due_before: due } // the node says that this is no time

  const from = Math.floor(now.value / 60_000) * 60_000 // to the minute, so that the same request is not sent each second
  return { ...filters, due_after: new Date(from).toISOString(), due_before: new Date(from + hours * hour).toISOString() }
}

function ItemList() {
  const filters = { ...useFilters(), ...searchFilter() }
  const hasBuiltIn = useHasBuiltIn(mayFoldBuiltIn())
  const listed = { ...filters, ...hasBuiltIn && !showsBuiltIn() && { without_built_in: true } }
  const { query } = place.value
  const answer = usePage<Item>("item.list", { ...listed, order: filters.text ? undefined : "due", cursor: query.get("cursor") ?? "", limit: 100, brief: true }, ["item"])
  const last = useLast(answer), page = answer.sofar ?? last, byText = !!filters.text // changes of all that match take no text
  useHeld(answer, byText ? [] : page?.records)
  const places = new Map(page?.records.map((item, n) => [item.id, n]))
  const rows = useOrder(page?.records ?? [], item => places.get(item.id)!, String(query))
  const selection = useSelection(rows.list, item => item.status === "Queued", true), { chosen } = selection
  const open = !filters.status || filters.status === "Queued"
  const [many, setMany] = useState<"" | "cancel" | "move">("")
  return <>
    <div class="head">
      <h1>Scheduled items</h1>{chosen.length ? <Selected of={selection} /> : byText ? <Searched answer={answer} /> : <Count filters={listed} />}{!chosen.length && <SearchScope />}<span class="grow" />
      {chosen.length > 0 && <><Action shortcut="c" act={() => setMany("cancel")}>Cancel…</Action>{chosen.every(item => actsFor(item.running_user)) && <Action needs="item.update_many" shortcut="m" act={() => setMany("move")}>Move…</Action>}<button type="button" onClick={selection.clear}>Clear</button></>}
      {open && !byText && !chosen.length && <><Action needs="item.cancel_many" act={() => setMany("cancel")}>Cancel all that match…</Action><Action needs="item.update_many" act={() => setMany("move")}>Move all that match…</Action></>}
      <Action needs="item.create_many" act={() => go("/items?import=1")}>Import…</Action>
      <Action needs="item.create" main shortcut="n" act={() => go("/items?new=1")}>New item</Action>
    </div>
    <div class="head">
      <Search {...searchField()} />
      {seesContents() && <Search label="Key, or lead/42/*" name="key" />}
      <Choice name="status" label="Status" options={statusOptions} />
      <RefChoice of="function" />
      <RefChoice of="rule" />
      <RefChoice of="user" />
      <Choice name="due" label="Due" options={dueOptions} />
      {query.get("due") === "between" && <><Bound name="due_after" label="from" /><Bound name="due_before" label="to" end /></>}
      {hasBuiltIn && <BuiltInFold what="built-in tasks" />}
    </div>
    {filters.status !== "Queued" && <HistoryBegins />}
    <TaskIDHits text={filters.text} />
    <div class="sheet">
      {rows.list.length
        ? <table {...rows.hold}>
          <thead><tr><th>{may("item.cancel_many") && <SelectBox of={selection} />}</th><th>Status</th><th>Name</th><th>Due</th><th class="less says">Result or error</th></tr></thead>
          <tbody>{rows.list.map(item => <tr key={item.id} aria-selected={selection.has(item)}>
            <td>{item.status === "Queued" && may("item.cancel_many") && <SelectBox of={selection} row={item} />}</td>
            <td><JobStatus of={item} /></td>
            <td><a href={"/items/" + item.id} data-row>{titleOf(item)}</a><Target of={item} /><Origin of={item} /><Contents of={item} /></td>
            <td><When at={item.run_date_time} />{isLate(item) && <small class="late"> late</small>}</td>
            <td class="mono less says"><Says item={item} /></td>
          </tr>)}</tbody>
        </table>
        : <Empty answer={{ value: page, error: answer.error }} what="items">{unfinishedSearch(answer) ?? (Object.keys(filters).length ? "No item matches." : <>There is no item yet. {may("item.create") && <a class="text" href="/items?new=1">Create the first one</a>}</>)}</Empty>}
    </div>
    {page && <Pages list={page} />}
    {many === "cancel" && <CancelMany filters={listed} chosen={chosen} close={() => setMany("")} done={selection.clear} />}
    {many === "move" && <MoveMany filters={listed} chosen={chosen} close={() => setMany("")} done={selection.clear} />}
  </>
}

const isLate = (item: Item) => item.status === "Queued" && !item.run && isLong(item.run_date_time, now.value)

/** "130 items, 125 queued": the menu counts the queued ones alone. */
function Count({ filters }: { filters: Record<string, unknown> }) {
  const all = useAnswer<{ count: number }>("item.count", filters, ["item"]).value?.count
  const queued = useAnswer<{ count: number }>("item.count", filters.status ? undefined : { ...filters, status: "Queued" }, ["item"]).value?.count
  return <span class="soft">{all !== undefined && count(all, "item")}{all !== undefined && queued !== undefined && queued !== all && `, ${queued.toLocaleString("en")} queued`}</span>
}

export function Says({ item }: { item: Item }) {
  if (item.held) return <HeldBriefly held={item.held} />
  if (item.waiting) return <WaitingFor wait={item.waiting} />
  if (hides(item, "error") || hides(item, "result") || hides(item, "result_excerpt")) return <Hidden />
  if (item.error) return <span class="bad">{item.error.type}: {item.error.message}</span>
  return <span class="soft">{cancelReason(item) ?? (item.result == null ? item.result_excerpt ?? "" : resultText(item.result)).slice(0, 80)}</span>
}
