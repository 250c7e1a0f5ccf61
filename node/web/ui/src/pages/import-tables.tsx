// The tables of an import's preview.
import type { ComponentChildren } from "preact"
import { type Data, parseJSON } from "../api"
import { now } from "../live"
import { count } from "../parts"
import { useShowMore } from "../show-more"
import { momentIn } from "../time"
import { cityOf, shownZone } from "../zones"
import { labelOf } from "./import-fields"
import type { Change, Item, Missing, Row } from "./import-sheet"

const rowsShown = 10

const dueOf = (time: string) => momentIn(shownZone(), time, now.peek())

export function Changes({ changes }: { changes: Change[] }) {
  const show = (field: string, value: string) => !value ? "none" : field === "run_date_time" ? dueOf(value) : value

  return <>{changes.map(({ field, from, to, hidden }) =>
    <span key={field} class="change">{labelOf(field)}: {show(field, from)} → {show(field, to)}{hidden && " (may be the same)"}</span>)}</>
}

interface Line { first: ComponentChildren; due: string; name: string; key?: string; data?: Data; changes?: Change[] }

function Table({ title, first, lines }: { title: string; first: string; lines: Line[] }) {
  const data = lines.map(line => new Map(Object.entries(line.data ?? {})))
  const keys = [...new Set(data.flatMap(values => [...values.keys()]))]
  const hasKeys = lines.some(line => line.key)
  const hasChanges = lines.some(line => line.changes)

  return <div class="sheet" tabIndex={0} role="region" aria-label={title}><table class="cells">
    <thead><tr>
      <th>{first}</th>{hasChanges && <th>What changes</th>}<th>Due in {cityOf(shownZone())}</th><th>Name</th>{hasKeys && <th>Key</th>}
      {keys.map(key => <th key={key}>{key}</th>)}
    </tr></thead>
    <tbody>{lines.map((line, n) => <tr key={n}>
      <td class="whole">{line.first}</td>
      {hasChanges && <td><span><Changes changes={line.changes ?? []} /></span></td>}
      <td class="whole">{line.due}</td>
      <td><span>{line.name}</span></td>
      {hasKeys && <td class="mono"><span>{line.key}</span></td>}
      {keys.map(key => <td key={key} class="mono"><span>{JSON.stringify(data[n]!.get(key))}</span></td>)}
    </tr>)}</tbody>
  </table></div>
}

/** It shows nothing without rows. children follow the table. */
export function RowTable({ title, rows, children }: { title: string; rows: Row[]; children?: ComponentChildren }) {
  const { shown, more } = useShowMore(rows, rowsShown)
  if (!rows.length) return null

  const lines = shown.map(row => {
    const item = row.item ? parseJSON(row.item) as Item : { name: "" }
    return { ...item, first: row.line, changes: row.changes, due: row.due ? dueOf(row.due) : item.after ? "after " + item.after : "" }
  })

  return <><h3>{title}</h3><Table title={title} first="Line" lines={lines} />{more}{children}</>
}

export function MissingItems({ items }: { items: Missing[] }) {
  const { shown, more } = useShowMore(items, rowsShown)
  const title = count(items.length, "queued item") + " no longer in the sheet"
  const lines = shown.map(item => ({
    ...item, data: parseJSON(item.data ?? "{}") as Data, due: dueOf(item.run_date_time),
    first: <a class="text" href={"/items/" + item.id} target="_blank">Open</a>,
  }))

  return <><h3>{title}</h3><Table title={title} first="Item" lines={lines} />{more}</>
}

export function RefusedRows({ rows }: { rows: Row[] }) {
  const { shown, more } = useShowMore(rows, rowsShown)

  return <>
    <h3 class="bad">{count(rows.length, "refused row")}</h3>
    <p class="soft">You can import the other rows now, and these when you have corrected them.</p>
    <div class="sheet"><table>
      <thead><tr><th>Line</th><th>Reason</th></tr></thead>
      <tbody>{shown.map(row => <tr key={row.line}><td class="whole" data-label="Line">{row.line}</td><td>{row.refusal?.message}</td></tr>)}</tbody>
    </table></div>
    {more}
  </>
}
