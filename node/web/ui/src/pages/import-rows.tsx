// The preview of an import: how its rows differ from the stored items, and the choices that this raises.
import type { ComponentChildren } from "preact"
import { useMemo } from "preact/hooks"
import { Options } from "../fields"
import { now } from "../live"
import { Action, count, Field, sentenceOf } from "../parts"
import { useShowMore } from "../show-more"
import type { Answers } from "./import-choices"
import type { Preview, Question, Row, State } from "./import-sheet"
import { Changes, MissingItems, RefusedRows, RowTable } from "./import-tables"

const notesShown = 3
const runsAgain = { "": "Run none of them again", moved: "Run those with a new due time again", changed: "Run all of them again" }

interface Props { preview: Preview; answers: Answers; answer: (some: Partial<Answers>) => void }

/** A stale preview stays, so that an answer keeps the focus, but it cannot be imported. */
export function ImportRows({ preview, answers, answer, isStale, store }: Props & { isStale: boolean; store: () => Promise<void> }) {
  const rows = useMemo(() => Object.groupBy(preview.rows, row => row.state), [preview])
  const of = (state: State) => rows[state] ?? []
  const notes = useShowMore(preview.notes, notesShown)

  const edited = of("ran").filter(row => row.changes)
  const storingRows = useMemo(() => preview.rows.filter(row => row.stores), [preview])
  const dueNow = storingRows.filter(row => row.state !== "unchanged" && Date.parse(row.due ?? "") <= now.peek()).length
  const action = actionOf(storingRows, preview.cancels_missing ? preview.missing.length : 0)
  const isUnanswered = !!preview.question && !answers.new_rows

  return <div aria-busy={isStale}>
    <h2>Preview</h2>
    <p>{summaryOf(preview, of)}</p>
    {preview.question && <QuestionField question={preview.question} answers={answers} answer={answer} />}
    {of("refused").length > 0 && <RefusedRows rows={of("refused")} />}
    <RowTable title={count(of("new").length, "new row")} rows={of("new")} />
    <RowTable title={count(of("changed").length, "changed row")} rows={of("changed")} />
    <RowTable title={count(edited.length, "row") + " changed after running"} rows={edited}>
      <Field label="Rows that have run" name="run_again">
        <select name="run_again" onInput={event => answer({ run_again: event.currentTarget.value })}><Options of={runsAgain} chosen={answers.run_again} /></select>
      </Field>
    </RowTable>
    <RowTable title={count(of("canceled").length, "canceled row")} rows={of("canceled")} />
    {(of("canceled").length > 0 || answers.restore_canceled) &&
      <Check name="restore_canceled" answers={answers} answer={answer}>Schedule the canceled rows again</Check>}
    {preview.missing.length > 0 && <>
      <MissingItems items={preview.missing} />
      <Check name="cancel_missing" answers={answers} answer={answer}>Cancel these items</Check>
    </>}
    {dueNow > 0 && <p class="sheet pad note warning">{count(dueNow, "item")} will run at once, because the due time has passed.</p>}
    {notes.shown.map(note => <p key={note} class="sheet pad note warning">{sentenceOf(note)}</p>)}
    {notes.more}
    {!isStale && <div class="buttons">
      {action ? <Action main disabled={isUnanswered} act={store}>{action}</Action> : preview.rows.length > 0 && <span class="soft">The import would change nothing.</span>}
      {isUnanswered && <span class="soft">First say what the new rows are.</span>}
    </div>}
  </div>
}

function Check({ name, answers, answer, children }: Omit<Props, "preview"> & { name: "restore_canceled" | "cancel_missing"; children: ComponentChildren }) {
  return <p><label><input type="checkbox" name={name} checked={answers[name]} onChange={event => answer({ [name]: event.currentTarget.checked })} /> {children}</label></p>
}

function summaryOf({ rows, skipped, missing }: Preview, of: (state: State) => Row[]): string {
  if (rows.length + skipped === 0) return "The sheet has no rows below the names of its columns."

  const counts: [number, string][] = [
    [of("new").length, "new"], [of("changed").length, "changed"], [of("unchanged").length, "unchanged"], [of("ran").length, "already run"],
    [of("canceled").length, "canceled"], [of("superseded").length, "replaced by a later row"], [of("refused").length, "refused"],
    [skipped, "left out"], [missing.length, "no longer in the sheet"],
  ]
  return counts.filter(([n]) => n).map(([n, what]) => `${n.toLocaleString("en")} ${what}`).join(", ") + "."
}

/** The words of the button, or "" if the import has nothing to do. An unchanged row is stored when it joins a list. */
function actionOf(storing: Row[], canceled: number): string {
  const changed = storing.filter(row => row.state === "changed").length
  const joining = storing.filter(row => row.state === "unchanged").length
  const added = storing.length - changed - joining

  const words = [
    added && "import " + count(added, "item"), changed && "change " + count(changed, "item"), canceled && "cancel " + count(canceled, "item"),
    joining && `add ${count(joining, "stored item")} to the list`,
  ].filter(Boolean).join(", ")
  return words.charAt(0).toUpperCase() + words.slice(1)
}

function QuestionField({ question, answers, answer }: Omit<Props, "preview"> & { question: Question }) {
  const choice = (value: string, text: string) => <label>
    <input type="radio" name="new_rows" checked={answers.new_rows === value} onChange={() => answer({ new_rows: value })} /> {text}
  </label>

  return <fieldset class="field sheet pad note warning"><legend class="unseen">What the new rows are</legend>
    <p>
      <b>Are the new rows additions or corrections?</b> Belfry has {question.known.toLocaleString("en")} of these rows, and {question.new.toLocaleString("en")} look new.
      {question.similar > 0
        ? <> {question.similar.toLocaleString("en")} of them resemble items that the sheet does not have, such as line {question.line}
          {question.changes ? <>: <Changes changes={question.changes} /></> : ", which another list or user has too."}</>
        : " None of them resembles a stored item."}
    </p>
    <div class="choose">
      {choice("additions", "Additions: keep all stored items")}
      {choice("corrections", "Corrections: replace the items that they resemble")}
    </div>
    {answers.new_rows === "corrections" && question.similar < question.new &&
      <p>Belfry finds no item for {count(question.new - question.similar, "row")}, listed as new below. If one is a correction, cancel its earlier item.</p>}
  </fieldset>
}
