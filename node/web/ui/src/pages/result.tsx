// The result of a run: a table for a list of records, names for files, and else JSON.
import { useMemo, useState } from "preact/hooks"
import type { Data, Item, Run } from "../api"
import { isObject } from "../data"
import { isFileReference, refersToFile, resultText } from "../file-reference"
import { Action, count, json, say } from "../parts"
import { exportInterrupted, post } from "../post"
import { fileName, saveFile } from "../save-file"
import { useShowMore } from "../show-more"

const columnsMax = 200 // as in node/api/csvexport
const rowsShown = 20

/** The keys of a list of records; none for any other result. */
function columnsOf(result: unknown): string[] {
  if (!Array.isArray(result) || !result.every(isObject) || result.some(isFileReference)) return []

  const keys = new Set(result.flatMap(record => Object.keys(record)))
  if (keys.size > columnsMax) return []

  // JavaScript moves keys such as 2027 to the front, where they would precede the column that names a row.
  const rank = (key: string) => /^\d+$/.test(key) ? 1 : 0
  return [...keys].sort((a, b) => rank(a) - rank(b))
}

async function exportResult(of: Run | Item): Promise<void> {
  const file = await post("result.csv", { id: "run" in of ? of.run : of.id }, exportInterrupted)
  saveFile(fileName(of.name || of.id) + ".csv", file)
  say("The result is exported")
}

export function Result({ of }: { of: Run | Item }) {
  const [asJSON, setAsJSON] = useState(false)
  const columns = useMemo(() => columnsOf(of.result), [of.result])

  if (!columns.length) {
    return <>
      <pre>{asJSON ? json(of.result) : resultText(of.result ?? null, 2)}</pre>
      {refersToFile(of.result) && <p><button type="button" onClick={() => setAsJSON(!asJSON)}>{asJSON ? "Show file names" : "Show as JSON"}</button></p>}
    </>
  }

  const records = of.result as Data[]
  return <>
    <div class="head">
      <span class="soft grow">{count(records.length, "row")}</span>
      <button type="button" onClick={() => setAsJSON(!asJSON)}>{asJSON ? "Show as table" : "Show as JSON"}</button>
      <Action needs="run.get" act={() => exportResult(of)}>Export as CSV</Action>
    </div>
    {asJSON ? <pre>{json(records)}</pre> : <Table columns={columns} records={records} />}
  </>
}

const textOf = (value: unknown) => value == null ? "" : typeof value === "string" ? value : resultText(value)
const isNumberOrEmpty = (value: unknown) => value == null || /^[-\d]/.test(JSON.stringify(value))

function Table({ columns, records }: { columns: string[]; records: Data[] }) {
  const { shown, more } = useShowMore(records, rowsShown)
  const rows = shown.map(record => new Map(Object.entries(record))) // an object would inherit keys such as "constructor"
  const classes = columns.map(key => rows.every(row => isNumberOrEmpty(row.get(key))) ? "num" : "")

  return <>
    <div class="sheet" tabIndex={0} role="region" aria-label="The result as a table">
      <table class="cells">
        <thead><tr>{columns.map((key, n) => <th class={classes[n]}>{key}</th>)}</tr></thead>
        <tbody>{rows.map(row => <tr>{columns.map((key, n) => <td class={classes[n]}><span>{textOf(row.get(key))}</span></td>)}</tr>)}</tbody>
      </table>
    </div>
    {more}
  </>
}
