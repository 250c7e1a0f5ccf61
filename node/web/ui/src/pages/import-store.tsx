// Has the node store an import, and shows what has happened. The node compares the sheet again, so a repeated import continues.
import { useEffect, useRef, useState } from "preact/hooks"
import { ApiError, failure, parseJSON } from "../api"
import { count, ErrorNote } from "../parts"
import { postForStream } from "../post"
import { useShowMore } from "../show-more"
import { inBase64, type Row, type Sheet } from "./import-sheet"
import { RefusedRows } from "./import-tables"

type Tally = Record<
  "new" | "changed" | "restored" | "run_again" | "unchanged" | "ran" | "canceled" | "superseded" | "refused" | "failed" | "missing_canceled" | "missing_kept", number>

interface RowWarning { line: number; text: string }

/** A line of the node's response. */
interface Report { tally: Tally; left: number; refused: Row[]; warnings: RowWarning[]; ended?: boolean; error?: { code: string; message: string } }

interface Progress {
  rows: number
  last?: Report
  refused: Row[]
  warnings: RowWarning[]
  isRunning: boolean
  /** Set if the import has not reached its end. */
  error?: ApiError
}

const warningsShown = 3
const interrupted = "The import has stopped before its end, and may have stored more than it has counted. The preview shows what is left."

async function* reportsOf(response: Response): AsyncGenerator<Report> {
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader()
  const next = () => reader.read().catch(() => ({ value: undefined })) // the missing end tells

  let rest = ""
  for (let { value } = await next(); value !== undefined; { value } = await next()) {
    const lines = (rest + value).split("\n")
    rest = lines.pop()!
    for (const line of lines) yield parseJSON(line) as Report
  }
}

export function useImport() {
  const [progress, setProgress] = useState<Progress>()
  const abort = useRef<AbortController>(undefined)
  const stop = () => abort.current?.abort()
  useEffect(() => stop, [])

  /** Returns whether it has stored a part, and not all. */
  const store = async (sheet: Sheet, request: object, rows: number): Promise<boolean> => {
    abort.current = new AbortController()
    let state: Progress = { rows, refused: [], warnings: [], isRunning: true }
    setProgress(state)

    try {
      const response = await postForStream("import", { ...request, file: await inBase64(sheet) }, interrupted, abort.current.signal)
      for await (const last of reportsOf(response)) {
        state = { ...state, last, refused: [...state.refused, ...last.refused], warnings: [...state.warnings, ...last.warnings] }
        setProgress(state)
      }

      if (!state.last?.ended) throw new ApiError("unavailable", interrupted)
      if (state.last.error) throw new ApiError("unavailable", `${interrupted} The cause: ${state.last.error.message}`)
    } catch (error) {
      state = { ...state, error: failure(error) }
    }

    setProgress({ ...state, isRunning: false })
    return !!state.error && !!state.last
  }

  return { progress, store, stop, forget: () => setProgress(undefined) }
}

function summaryOf(t: Tally): string {
  const skipped = [[t.unchanged, "unchanged"], [t.ran, "already run"], [t.canceled, "canceled"], [t.superseded, "replaced by a later row"]]
    .filter(([n]) => n).map(([n, why]) => `${n!.toLocaleString("en")} ${why}`).join(", ")

  return [
    `Imported ${count(t.new, "item")}.`,
    t.changed && `Changed ${count(t.changed, "item")}.`,
    t.restored + t.run_again && `Scheduled ${count(t.restored + t.run_again, "row")} again.`,
    t.missing_canceled && `Canceled ${count(t.missing_canceled, "item")}.`,
    t.missing_kept && `Kept ${count(t.missing_kept, "item")} that the sheet no longer has.`,
    t.refused && `Refused ${count(t.refused, "row")}.`,
    t.failed && `${count(t.failed, "row")} failed.`,
    skipped && `Other rows: ${skipped}.`,
  ].filter(Boolean).join(" ")
}

export function ImportResult({ progress: { rows, last, refused, warnings, isRunning, error }, stop, known }: { progress: Progress; stop: () => void; known: Row[] }) {
  const lines = new Set(known.map(row => row.line))
  const unforeseen = refused.filter(row => !lines.has(row.line))
  const { shown, more } = useShowMore(warnings, warningsShown)

  return <>
    <p role="status">
      {isRunning && <progress aria-label="Imported rows" max={rows} value={rows - (last?.left ?? rows)} />} {last ? summaryOf(last.tally) : isRunning && "Importing…"}
    </p>
    <ErrorNote error={error} />
    {shown.map(({ line, text }) => <p key={line} class="sheet pad note warning">Line {line}: {text}.</p>)}
    {more}
    {unforeseen.length > 0 && <RefusedRows rows={unforeseen} />}
    <div class="buttons">
      {isRunning ? <button type="button" onClick={stop}>Stop</button> : <a class="text" href="/items">Show the items</a>}
    </div>
  </>
}
