// The preview of an import, and its progress.
import { useEffect, useMemo, useRef, useState } from "preact/hooks"
import { now } from "../live"
import { Action, count, say, sentenceOf } from "../parts"
import { useShowMore } from "../show-more"
import { momentIn } from "../time"
import { cityOf, shownZone } from "../zones"
import type { Accepted, Preview, Refused } from "./import-sheet"
import { noProgress, type Progress, settledIn, storeRest } from "./import-store"

const rowsShown = 10
const notesShown = 3

/** It keeps the progress of one preview, so render a new one for the next. */
export function ImportRows({ preview, storing, setStoring }: { preview: Preview; storing: boolean; setStoring: (storing: boolean) => void }) {
  const rows = useMemo(() => preview.parts.flat(), [preview])
  const notes = useShowMore(preview.notes, notesShown)
  const [progress, setProgress] = useState<Progress>()

  const stopped = useRef(false)
  const stop = () => { stopped.current = true }
  useEffect(() => stop, [])

  const store = async () => {
    stopped.current = false
    setStoring(true)
    setProgress(progress ?? noProgress)

    try {
      for await (const next of storeRest(preview.parts, progress ?? noProgress)) {
        setProgress(next)
        if (stopped.current && settledIn(next) < rows.length) return say("The import has stopped before its end")
      }
    } finally {
      setStoring(false)
    }
  }

  const left = rows.length - settledIn(progress ?? noProgress)
  const refused = [...preview.refused, ...progress?.refused ?? []].sort((a, b) => a.line - b.line)

  return <>
    {refused.length > 0 && <RefusedRows rows={refused} />}
    {rows.length > 0 && <AcceptedRows rows={rows} />}
    {rows.length + refused.length === 0 && <p class="soft">The sheet has no rows below the names of its columns.</p>}
    {notes.shown.map(note => <p class="sheet pad note warning">{sentenceOf(note)}</p>)}
    {notes.more}
    <p role="status">{progress && <><progress aria-label="Imported rows" max={rows.length} value={rows.length - left} /> {summaryOf(progress, refused.length, left)}</>}</p>
    <div class="buttons">
      {left > 0 && <Action main act={store}>{storing ? "Importing…" : progress ? "Continue" : `Import ${count(left, "item")}`}</Action>}
      {storing && <button type="button" onClick={stop}>Stop</button>}
      {progress && !storing && <a class="text" href="/items">Show the items</a>}
    </div>
  </>
}

function summaryOf({ stored, existing, differing }: Progress, refused: number, left: number): string {
  return [
    `Imported ${count(stored, "item")}.`,
    existing && `Skipped ${count(existing, "row")} that Belfry already has${differing ? ` (${differing.toLocaleString("en")} canceled, or stored with other types or settings, which an import does not change)` : ""}.`,
    refused && `Refused ${count(refused, "row")}.`,
    left && `${count(left, "row")} left.`,
  ].filter(Boolean).join(" ")
}

function RefusedRows({ rows }: { rows: Refused[] }) {
  const { shown, more } = useShowMore(rows, rowsShown)

  return <>
    <h2 class="bad">{count(rows.length, "refused row")}</h2>
    <p class="soft">You can import the other rows now, and these when you have corrected them. With the same choices, an unchanged row is never stored twice.</p>
    <div class="sheet"><table>
      <thead><tr><th>Line</th><th>Reason</th></tr></thead>
      <tbody>{shown.map(row => <tr key={row.line}><td class="whole" data-label="Line">{row.line}</td><td>{row.reason}</td></tr>)}</tbody>
    </table></div>
    {more}
  </>
}

function AcceptedRows({ rows }: { rows: Accepted[] }) {
  const { shown, more } = useShowMore(rows, rowsShown)
  const data = shown.map(row => new Map(Object.entries(row.item.data ?? {})))
  const keys = [...new Set(data.flatMap(values => [...values.keys()]))]
  const hasKeys = shown.some(row => row.item.key)
  const dueNow = useMemo(() => rows.filter(({ item }) => Date.parse(item.run_date_time ?? "") <= now.peek()).length, [rows])

  return <>
    <h2>Preview of {count(rows.length, "item")}</h2>
    <div class="sheet" tabIndex={0} role="region" aria-label="Preview"><table class="cells">
      <thead><tr><th>Line</th><th>Due in {cityOf(shownZone())}</th><th>Name</th>{hasKeys && <th>Key</th>}{keys.map(key => <th>{key}</th>)}</tr></thead>
      <tbody>{shown.map(({ line, item }, n) => <tr key={line}>
        <td class="whole">{line}</td>
        <td class="whole">{item.run_date_time ? momentIn(shownZone(), item.run_date_time, now.peek()) : `after ${item.after}`}</td>
        <td><span>{item.name}</span></td>
        {hasKeys && <td class="mono"><span>{item.key}</span></td>}
        {keys.map(key => <td class="mono"><span>{JSON.stringify(data[n]!.get(key))}</span></td>)}
      </tr>)}</tbody>
    </table></div>
    {more}
    {dueNow > 0 && <p class="sheet pad note warning">{count(dueNow, "item")} will run at once, because the due time has passed.</p>}
  </>
}
