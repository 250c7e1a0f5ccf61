// All functions, with their health. The browser sorts them, so it loads the whole list.
import { askAll, type Func, type Page } from "../api"
import { Choice, filtersOf, Search, useOrder } from "../list"
import { useAnswer, useLast } from "../live"
import { Action, count, Empty, ErrorNote, When } from "../parts"
import { go, place, setQuery, useHere } from "../route"
import { may } from "../session"
import { BuiltInFold, showsBuiltIn } from "./built-in"
import { HealthCells, measures, periods, useHealth } from "./function-health"
import { useReferrers, Uses } from "./uses"

const rowsAtOnce = 100

const orders = { "": "By name", runs: "Most runs first", failed: "Highest failure rate first", median: "Slowest median first", p95: "Slowest p95 first" }

export function FunctionList() {
  const answer = useAnswer<Page<Func>>("function.list", filtersOf("name"), ["function"], askAll)
  const all = useLast(answer)?.records ?? []
  const referrers = useReferrers()
  const health = useHealth()
  const [rows, setRows] = useHere("rows", rowsAtOnce)

  const { query } = place.value
  const foldable = query.get("name") ? [] : all.filter(f => f.built_in && !f.paused && !health.byFunction.get(f.id)?.current.failed)
  const functions = showsBuiltIn() ? all : all.filter(f => !foldable.includes(f))
  const by = Object.keys(measures).find(name => name === query.get("sort")) ?? ""
  const rank = (f: Func) => {
    if (!by) return f.name.toLowerCase()
    const row = health.byFunction.get(f.id)
    return -((row && measures[by]!.value(row.current)) ?? -1)
  }
  const sorted = useOrder(functions, rank, `${query} ${!health.view}`)

  return <>
    <div class="head">
      <h1>Functions</h1><span class="grow" />
      <a class="text" href="/limits">Limits</a>
      <Choice name="period" label="Period" options={periods} />
      <span class="narrow-only"><Choice name="sort" label="Order" options={orders} /></span>
      <Search label="Name" />
      <Action needs="function.create" main shortcut="n" act={() => go("/functions?new=1")}>New function</Action>
    </div>
    <ErrorNote error={health.error} />
    <div class="sheet">
      {functions.length
        ? <table class="functions" {...sorted.hold}>
          <thead><tr>
            <SortHeader name="" by={by}>Name</SortHeader>
            {Object.entries(measures).map(([name, { title }]) => <SortHeader key={name} name={name} by={by}>{title}</SortHeader>)}
            <th>Used by</th><th>Changed</th>
          </tr></thead>
          <tbody>{sorted.list.slice(0, rows).map(f => <tr key={f.id}>
            <td><a href={"/functions/" + f.id} data-row>{f.name}</a>{f.task && <> <small>{f.built_in && "built-in "}task</small></>}{f.paused && <> <small class="differs">paused</small></>}{f.description && <div><small>{f.description}</small></div>}</td>
            <HealthCells view={health.view} row={health.byFunction.get(f.id)} />
            <td data-label="used by"><Uses id={f.id} referrers={referrers} /></td>
            <td><When at={f.modified_date} /><div><small>by {f.modified_by}, version {f.version}</small></div></td>
          </tr>)}</tbody>
        </table>
        : <Empty answer={answer} what="functions">{query.get("name")
          ? "No function has this in its name."
          : <>A function is Python code that Belfry runs when it is due. {may("function.create") && <><a class="text" href="/functions?new=1">Write the first one</a>.</>}</>}</Empty>}
    </div>
    {rows < functions.length && <p><button type="button" onClick={() => setRows(rows + rowsAtOnce)}>Show more</button> <span class="soft">{rows} of {count(functions.length, "function")}</span></p>}
    {foldable.length > 0 && <p><BuiltInFold what={count(foldable.length, "built-in task")} /></p>}
    {functions.length > 0 && health.view && <p><small>
      Runs that ended since <When at={health.view.since} away={false} />.{" "}
      {health.view.previous_since ? "“Before” is the preceding period of the same length." : "History is too short to compare them with the period before."}{" "}
      Canceled runs, reruns and test runs do not count.
    </small></p>}
  </>
}

/** Names ascend, and measures descend. */
function SortHeader({ name, by, children }: { name: string; by: string; children: string }) {
  const direction = name ? "descending" : "ascending"

  return <th class={name ? "num" : ""} aria-sort={name === by ? direction : undefined}>
    <button class="link" type="button" onClick={() => setQuery({ sort: name })}>{children}{name === by && <span aria-hidden="true"> {name ? "↓" : "↑"}</span>}</button>
  </th>
}
