// The fields of an import: where its rows come from, and what their columns set.
import { useState } from "preact/hooks"
import { Options } from "../fields"
import { useParameters } from "../parameters"
import { Field, InputField } from "../parts"
import { type Mapping, namesOf, type Values } from "./import-choices"
import type { Column, Sheet } from "./import-sheet"

const encodings = {
  "": "Choose one", "windows-1252": "Western (Excel on Windows)", macintosh: "Western (Excel on a Mac)", "windows-1250": "Central European",
  "windows-1251": "Cyrillic", "windows-1253": "Greek", "windows-1254": "Turkish", shift_jis: "Japanese", gb18030: "Chinese, simplified",
  big5: "Chinese, traditional", "euc-kr": "Korean",
}

export function SheetFields({ sheet, choose, needsEncoding }: { sheet?: Sheet; choose: (sheet?: Sheet) => void; needsEncoding: boolean }) {
  const [pasted, setPasted] = useState("")
  const [pastes, setPastes] = useState(0) // each one empties the field for a file

  const open = (file?: File) => {
    setPasted("")
    choose(file && { content: file, encoding: "" })
  }
  const paste = (text: string) => {
    setPasted(text)
    setPastes(pastes + 1)
    choose(text.trim() ? { content: new Blob([text]), encoding: "" } : undefined)
  }
  const forget = (input: HTMLInputElement) => { // else a corrected file of the same name would be no change
    input.value = ""
    if (!pasted) choose()
  }

  return <>
    <InputField key={pastes} label="CSV or Excel file" name="file" type="file" accept=".csv,.tsv,.txt,.xlsx,.xlsm,text/csv"
      onClick={event => forget(event.currentTarget)} onChange={event => open(event.currentTarget.files?.[0])} />
    <Field label="Or paste cells" name="cells" hint="Include the row with the names of the columns.">
      <textarea name="cells" class="mono" rows={3} wrap="off" spellcheck={false} value={pasted} onInput={event => paste(event.currentTarget.value)} />
    </Field>
    {sheet && (needsEncoding || sheet.encoding) && <Field label="Encoding" name="encoding" hint="Check letters such as é in the preview.">
      <select name="encoding" onInput={event => choose({ ...sheet, encoding: event.currentTarget.value })}><Options of={encodings} chosen={sheet.encoding} /></select>
    </Field>}
  </>
}

const itemFields = {
  run_date_time: "Due time", after: "Delay, such as 3d", time_zone: "Time zone", name: "Name", key: "Key", description: "Description", priority: "Priority",
  start_within: "Start within", function: "Function", automation: "Automation", running_user: "Runs as", data: "Data as JSON", retry: "Retry as JSON",
  again: "If the key is taken", id: "Item id", status: "Item status",
}

export const labelOf = (field: string) => itemFields[field as keyof typeof itemFields] ?? "Argument " + field.slice("data.".length)

function FieldOptions({ keys, chosen }: { keys: string[]; chosen: string }) {
  return <>
    <optgroup label="Arguments"><Options of={Object.fromEntries(keys.filter(Boolean).map(key => ["data." + key, "Argument " + key]))} chosen={chosen} /></optgroup>
    <optgroup label="The item"><Options of={itemFields} chosen={chosen} /></optgroup>
  </>
}

export function ColumnFields({ columns, target, mapping, choose }: { columns: Column[]; target?: string; mapping: Mapping; choose: (mapping: Mapping) => void }) {
  const parameters = useParameters(target) ?? []
  const names = namesOf(columns)
  const fields = columns.map((column, n) => Object.hasOwn(mapping, names[n]!) ? mapping[names[n]!]! : column.field)

  // A date and a time of day may both set the due time. The node proposes no due column beside a chosen one, so the other becomes a choice too.
  const set = (column: number, field: string) => {
    const due = fields.flatMap((other, n) => other === "run_date_time" && n !== column ? [n] : [])
    const kept = field === "run_date_time" ? due.slice(0, 1) : due
    const others = Object.entries(mapping).map(([name, other]) => [name, other === field ? "" : other])

    choose({ ...Object.fromEntries(others), ...Object.fromEntries(kept.map(n => [names[n], "run_date_time"])), [names[column]!]: field })
  }

  return <div class="fields">{columns.map(({ head, example, in_value }, n) => {
    if (!head && !example) return null

    const field = fields[n]!
    const keys = [...parameters.map(({ name }) => name), head.replace(/^data\./i, ""), field.match(/^data\.(.*)/s)?.[1] ?? ""]

    return <Field key={n} label={head ? `Column “${head}”` : `Column ${n + 1}`} name="columns" hint={example}>
      <select onInput={event => set(n, event.currentTarget.value)}>
        <Options of={{ "": in_value ? "Only in a value below" : "Leave out" }} chosen={field} />
        <FieldOptions keys={keys} chosen={field} />
      </select>
    </Field>
  })}</div>
}

export function ValueFields({ columns, target, values, choose }: { columns: Column[]; target?: string; values: Values; choose: (values: Values) => void }) {
  const parameters = useParameters(target) ?? []
  const placeholder = `{{ ${columns.find(column => column.head)?.head ?? 1} }}`

  const add = (select: HTMLSelectElement) => {
    choose({ ...values, [select.value]: values[select.value] ?? "" })
    select.value = ""
  }

  return <>
    {Object.entries(values).map(([field, value]) =>
      <InputField key={field} label={labelOf(field)} name={"values." + field} autocomplete="off" value={value}
        hint={field === "key" ? `Lets an application find the item, such as visit/${placeholder}` : `In it, ${placeholder} stands for a cell.`}
        onInput={event => choose({ ...values, [field]: event.currentTarget.value })} />)}
    <Field label="Add a value" name="values">
      <select onChange={event => add(event.currentTarget)}>
        <option value="">Choose a field</option>
        <FieldOptions keys={parameters.map(({ name }) => name)} chosen="" />
      </select>
    </Field>
  </>
}
