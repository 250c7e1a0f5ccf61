// Imports scheduled items from a CSV file, a workbook or from pasted cells.
import { useLayoutEffect, useRef, useState } from "preact/hooks"
import { Options, TargetOptions, useTargets, ZoneField } from "../fields"
import { Help } from "../manual"
import { ErrorNote, Field, InputField, useHeading } from "../parts"
import { shownZone } from "../zones"
import { ColumnFields, type Mapping, SheetFields, ValueFields, type Values } from "./import-fields"
import { ImportRows } from "./import-rows"
import { type Column, type Sheet, usePreview } from "./import-sheet"

const dateOrders = { "": "Choose one", dmy: "Day first: 31/12/2099", mdy: "Month first: 12/31/2099" }
const decimalMarks = { "": "Choose one", point: "Point: 1,200.50", comma: "Comma: 1.200,50" }

/** What the user must still choose, without which each row would be refused. */
function nextStep(columns: Column[], values: Values, target: string): string | undefined {
  const sets = (...fields: string[]) => fields.some(field => values[field] || columns.some(column => column.field === field))

  if (!target && !sets("function", "automation")) return "Choose what runs."
  if (!sets("run_date_time", "after")) return "Choose “Due time” for one of the columns, or for a date and a time of day."
  return undefined
}

export function ImportItems() {
  useHeading("Import items")
  const [sheet, setSheet] = useState<Sheet>()
  const [target, setTarget] = useState("")
  const [storing, setStoring] = useState(false)
  const [choices, setChoices] = useState({
    name: "", time_zone: shownZone(), sheet: "", header_line: 1, no_header: false, date_order: "", decimal_mark: "", time_of_day: "", offset: "", overdue: false,
    columns: {} as Mapping, values: {} as Values,
  })
  const choose = (some: Partial<typeof choices>) => setChoices(last => ({ ...last, ...some }))

  // By name, as in a file for the command line, so that both give a row the same id.
  const targets = useTargets()
  const runs = { function: targets.functions?.find(({ id }) => id === target)?.name, automation: targets.automations?.find(({ id }) => id === target)?.name }
  const defaultName = runs.function ?? runs.automation ?? "Imported item"

  const { preview, error, reading } = usePreview(sheet, { ...choices, ...runs, name: choices.name.trim() || defaultName })
  const step = preview && nextStep(preview.columns, choices.values, target)

  // A corrected file keeps the mapping. A sheet with other columns does not.
  const heads = preview && JSON.stringify(preview.columns.map(column => column.head))
  const mappedHeads = useRef(heads)
  useLayoutEffect(() => {
    if (!heads || heads === mappedHeads.current) return
    mappedHeads.current = heads
    choose({ columns: {} })
  }, [heads])

  // A choice appears when a row needs it, and then stays.
  const needed = useRef(new Set<string | undefined>()).current
  preview?.refused.forEach(row => needed.add(row.field))

  const open = (next?: Sheet) => {
    setSheet(next)
    choose({ sheet: "" })
  }

  return <div class="import">
    <div class="head"><h1>Import items</h1><span class="grow" /><Help page="scheduled-items#import-items-from-a-spreadsheet" /></div>
    <fieldset class="sheet pad" disabled={storing}>
      <SheetFields sheet={sheet} choose={open} needsEncoding={error?.field === "encoding"} />
      <div class="fields">
        <Field label="What runs" name="function">
          <select name="function" onInput={event => setTarget(event.currentTarget.value)}><TargetOptions targets={targets} chosen={target} /></select>
        </Field>
        <InputField label="Name" name="name" autocomplete="off" placeholder={defaultName} value={choices.name} onInput={event => choose({ name: event.currentTarget.value })} />
        <ZoneField chosen={choices.time_zone} choose={zone => choose({ time_zone: zone })} />
        {preview?.sheets && preview.sheets.length > 1 && <Field label="Sheet" name="sheet">
          <select name="sheet" onInput={event => choose({ sheet: event.currentTarget.value })}>
            {preview.sheets.map(name => <option value={name} selected={name === choices.sheet}>{name}</option>)}
          </select>
        </Field>}
        <InputField label="Header line" name="header_line" type="number" min="0" placeholder="1" hint="Raise it to skip a title. 0 means no header."
          onInput={event => choose({ header_line: parseInt(event.currentTarget.value) || 1, no_header: event.currentTarget.value === "0" })} />
      </div>
      {preview && <>
        <h2>Columns</h2>
        <ColumnFields columns={preview.columns} target={target} mapping={choices.columns} choose={columns => choose({ columns })} />
      </>}
      {sheet && <>
        <h2>For all rows</h2>
        <div class="fields">
          <InputField label="Offset" name="offset" autocomplete="off" value={choices.offset} hint="Moves each due time, such as 2h before, or 1 day before at 18:00"
            onInput={event => choose({ offset: event.currentTarget.value })} />
          <ValueFields columns={preview?.columns ?? []} target={target} values={choices.values} choose={values => choose({ values })} />
        </div>
      </>}
      <div class="fields">
        {needed.has("date_order") && <Field label="Order of day and month" name="date_order">
          <select name="date_order" onInput={event => choose({ date_order: event.currentTarget.value })}><Options of={dateOrders} chosen={choices.date_order} /></select>
        </Field>}
        {needed.has("decimal_mark") && <Field label="Decimal mark" name="decimal_mark">
          <select name="decimal_mark" onInput={event => choose({ decimal_mark: event.currentTarget.value })}><Options of={decimalMarks} chosen={choices.decimal_mark} /></select>
        </Field>}
        {needed.has("time_of_day") && <InputField label="Time of day" name="time_of_day" type="time" hint="For dates without a time."
          onInput={event => choose({ time_of_day: event.currentTarget.value })} />}
      </div>
      {needed.has("overdue") && <label>
        <input type="checkbox" checked={choices.overdue} onChange={event => choose({ overdue: event.currentTarget.checked })} /> Accept overdue rows, and run them at once
      </label>}
    </fieldset>
    {reading && <p class="soft" role="status">Reading…</p>}
    {!reading && <ErrorNote error={error} />}
    {!reading && sheet && error?.passing && <button type="button" onClick={() => setSheet({ ...sheet })}>Try again</button>}
    {!reading && !error && preview && (step ? <p role="status">{step}</p> : <ImportRows preview={preview} storing={storing} setStoring={setStoring} />)}
  </div>
}
