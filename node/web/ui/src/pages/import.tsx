// Imports scheduled items from a CSV file, a workbook or from pasted cells.
import { useEffect, useRef, useState } from "preact/hooks"
import { dateOrders } from "../dates"
import { Options, TargetOptions, useTargets, ZoneField } from "../fields"
import { Help } from "../manual"
import { ErrorNote, Field, InputField, useHeading } from "../parts"
import { type Answers, type Choices, namesOf, noAnswers, useChoices } from "./import-choices"
import { ColumnFields, SheetFields, ValueFields } from "./import-fields"
import { identityOf, ListFields } from "./import-list"
import { ImportRows } from "./import-rows"
import { type Preview, type Sheet, usePreview } from "./import-sheet"
import { ImportResult, useImport } from "./import-store"

const decimalMarks = { "": "Choose one", point: "Point: 1,200.50", comma: "Comma: 1.200,50" }

/** What the user must still choose before the rows mean anything. */
function nextStep(preview: Preview, choices: Choices, hasTarget: boolean): string | undefined {
  const sets = (...fields: string[]) => fields.some(field => choices.values[field] || preview.columns.some(column => column.field === field))

  if (!/^\d*$/.test(choices.header_line.trim())) return "“Header line” is not a whole number: write it like 3."
  if (!hasTarget && !sets("function", "automation")) return "Choose what runs."
  if (!sets("run_date_time", "after")) return "Choose “Due time” for one of the columns, or for a date and a time of day."
  if (choices.list.trim() && !identityOf(choices, preview).length) return "Choose the columns that identify a row."
  return undefined
}

/** The choices as the node takes them. preview has the columns to which their names refer. */
function requestOf(choices: Choices, preview?: Preview) {
  const { mapping, header_line, ...plain } = choices
  const identity = choices.list.trim() ? identityOf(choices, preview) : []
  const columns = namesOf(preview?.columns ?? []).flatMap((name, n) => Object.hasOwn(mapping, name) ? [[n, mapping[name]!] as const] : [])

  return {
    ...plain, identity, list: identity.length ? choices.list : "", columns: Object.fromEntries(columns),
    header_line: parseInt(header_line) || 1, no_header: parseInt(header_line) === 0,
  }
}

export function ImportItems() {
  useHeading("Import items")
  const targets = useTargets()
  const { target, choices, choose: remember, chooseTarget } = useChoices(id => targets.functions?.find(f => f.id === id)?.confidential ?? [])
  const [sheet, setSheet] = useState<Sheet>()
  const [answers, setAnswers] = useState(noAnswers)
  const { progress, store, stop, forget } = useImport()
  const storing = !!progress?.isRunning

  // By name, as in a file for the command line, so that both give a row the same id.
  const runs = { function: targets.functions?.find(({ id }) => id === target)?.name, automation: targets.automations?.find(({ id }) => id === target)?.name }
  const defaultName = runs.function ?? runs.automation ?? "Imported item"

  const { preview, error, reading, request } = usePreview(sheet, last => ({ ...requestOf(choices, last), ...answers, ...runs, name: choices.name.trim() || defaultName }))
  const step = preview && nextStep(preview, choices, !!(runs.function ?? runs.automation))

  const choose = (some: Partial<Choices>) => {
    forget()
    remember(some)
  }
  const answer = (some: Partial<Answers>) => {
    forget()
    setAnswers({ ...answers, ...some })
  }
  const open = (next?: Sheet) => {
    forget()
    setSheet(next)
    setAnswers(noAnswers)
  }

  // The remembered sheet may be that of another workbook.
  useEffect(() => { if (error?.field === "sheet") remember({ sheet: "" }) }, [error])

  // A choice appears when a row needs it, and then stays.
  const needed = useRef(new Set<string | undefined>()).current
  preview?.rows.forEach(row => needed.add(row.refusal?.field))
  const shows = (field: "date_order" | "decimal_mark" | "time_of_day") => needed.has(field) || choices[field] !== ""

  const begin = async () => {
    const isPartial = await store(sheet!, request, preview!.rows.length)

    setAnswers(isPartial ? { ...answers, new_rows: answers.new_rows || "additions" } : { ...answers, new_rows: "" })
    setSheet({ ...sheet! }) // compares it again
  }

  return <div class="import">
    <div class="head"><h1>Import items</h1><span class="grow" /><Help page="scheduled-items#import-items-from-a-spreadsheet" /></div>
    <fieldset class="sheet pad" disabled={storing}>
      <SheetFields sheet={sheet} choose={open} needsEncoding={error?.field === "encoding"} />
      <div class="fields">
        <Field label="What runs" name="function">
          <select name="function" onInput={event => chooseTarget(event.currentTarget.value)}><TargetOptions targets={targets} chosen={target} /></select>
        </Field>
        <InputField label="Name" name="name" autocomplete="off" placeholder={defaultName} value={choices.name} onInput={event => choose({ name: event.currentTarget.value })} />
        <ZoneField chosen={choices.time_zone} choose={zone => choose({ time_zone: zone })} />
        {preview?.sheets && preview.sheets.length > 1 && <Field label="Sheet" name="sheet">
          <select name="sheet" onInput={event => choose({ sheet: event.currentTarget.value })}>
            {preview.sheets.map(name => <option key={name} value={name} selected={name === choices.sheet}>{name}</option>)}
          </select>
        </Field>}
        <InputField label="Header line" name="header_line" error={error} inputMode="numeric" placeholder="1" hint="Raise it to skip a title. 0 means no header."
          value={choices.header_line} onInput={event => choose({ header_line: event.currentTarget.value })} />
      </div>
      {preview && <>
        <h2>Rows</h2>
        <ListFields preview={preview} choices={choices} choose={choose} />
        <h2>Columns</h2>
        <ColumnFields columns={preview.columns} target={target} mapping={choices.mapping} choose={mapping => choose({ mapping })} />
      </>}
      {sheet && <>
        <h2>For all rows</h2>
        <div class="fields">
          <InputField label="Offset" name="offset" error={error} autocomplete="off" value={choices.offset} hint="Moves each due time, such as 2h before, or 1 day before at 18:00"
            onInput={event => choose({ offset: event.currentTarget.value })} />
          <ValueFields columns={preview?.columns ?? []} target={target} values={choices.values} choose={values => choose({ values })} />
        </div>
      </>}
      <div class="fields">
        {shows("date_order") && <Field label="Order of day and month" name="date_order">
          <select name="date_order" onInput={event => choose({ date_order: event.currentTarget.value })}><Options of={dateOrders} chosen={choices.date_order} /></select>
        </Field>}
        {shows("decimal_mark") && <Field label="Decimal mark" name="decimal_mark">
          <select name="decimal_mark" onInput={event => choose({ decimal_mark: event.currentTarget.value })}><Options of={decimalMarks} chosen={choices.decimal_mark} /></select>
        </Field>}
        {shows("time_of_day") && <InputField label="Time of day" name="time_of_day" type="time" hint="For dates without a time."
          value={choices.time_of_day} onInput={event => choose({ time_of_day: event.currentTarget.value })} />}
      </div>
      {needed.has("overdue") && <label>
        <input type="checkbox" checked={answers.overdue} onChange={event => answer({ overdue: event.currentTarget.checked })} /> Accept overdue rows, and run them at once
      </label>}
    </fieldset>
    {progress && <ImportResult progress={progress} stop={stop} known={preview?.rows.filter(row => row.refusal) ?? []} />}
    {reading && <p class="soft" role="status">Reading…</p>}
    {!reading && !["header_line", "offset"].includes(error?.field ?? "") && <ErrorNote error={error} />}
    {!reading && sheet && error?.passing && <button type="button" onClick={() => setSheet({ ...sheet })}>Try again</button>}
    {!error && preview && step && !reading && <p role="status">{step}</p>}
    {!error && preview && !step && !storing && <ImportRows preview={preview} answers={answers} answer={answer} isStale={reading} store={begin} />}
  </div>
}
