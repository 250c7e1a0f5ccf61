// Has the node read a sheet, with the same code as the command line. node/web/import_response.go defines the types.
import { useEffect, useRef, useState } from "preact/hooks"
import { ApiError, type Data, failure } from "../api"
import { post } from "../post"

export interface Column { head: string; example: string; field: string; in_value?: boolean }
export interface Change { field: string; from: string; to: string; hidden?: boolean }
export interface Missing { id: string; name: string; run_date_time: string; /** JSON */ data?: string }
export interface Item { name: string; key?: string; run_date_time?: string; after?: string; data?: Data }
export interface Question { new: number; known: number; similar: number; line?: number; changes?: Change[] }
export type State = "new" | "changed" | "unchanged" | "ran" | "canceled" | "superseded" | "refused"

export interface Row {
  line: number
  state: State
  stores?: boolean
  due?: string
  /** The JSON of an Item. Parsing all of them would take a second. */
  item?: string
  changes?: Change[]
  refusal?: { message: string; field?: string }
}

export interface Preview {
  sheets?: string[]
  columns: Column[]
  unique_column?: string
  error?: { code: string; message: string; field?: string }
  rows: Row[]
  skipped: number
  missing: Missing[]
  cancels_missing: boolean
  question?: Question
  notes: string[]
}

export interface Sheet {
  content: Blob
  /** "" leaves UTF-8 and UTF-16 to the node. */
  encoding: string
}

const mebibytesMax = 8 // as on the node
const typingPause = 250 // ms

function toUTF8(stored: ArrayBuffer, encoding: string): Uint8Array<ArrayBuffer> {
  try {
    return new TextEncoder().encode(new TextDecoder(encoding, { fatal: true }).decode(stored))
  } catch {
    throw new ApiError("invalid", "The file has bytes that are no character in this encoding: choose another Encoding, or save it as CSV UTF-8.")
  }
}

export async function inBase64({ content, encoding }: Sheet): Promise<string> {
  if (content.size > mebibytesMax << 20) throw new ApiError("too_large", `The file has more than ${mebibytesMax} MiB: split it, or use belfry item create-many.`)

  const stored = await content.arrayBuffer().catch(() => { throw new ApiError("invalid", "The file has changed or cannot be read: choose it again.") })
  const bytes = encoding ? toUTF8(stored, encoding) : stored

  const reader = new FileReader()
  reader.readAsDataURL(new Blob([bytes]))
  await new Promise(resolve => reader.addEventListener("loadend", resolve))
  return (reader.result as string).split(",")[1] ?? ""
}

/**
 * The latest preview. While reading is true, it is that of earlier choices, and must not be imported. The choices name columns,
 * so they depend on the preview before.
 */
export function usePreview(sheet: Sheet | undefined, requestOf: (last?: Preview) => object) {
  const [state, setState] = useState<{ sheet?: Sheet; key?: string; preview?: Preview; error?: ApiError }>({})
  const request = requestOf(state.preview)
  const key = JSON.stringify(request)

  const lastSheet = useRef<Sheet | undefined>(undefined)

  useEffect(() => {
    const isNewFile = sheet !== lastSheet.current && sheet?.content instanceof File
    lastSheet.current = sheet
    if (!sheet) return setState({})

    const abort = new AbortController()
    const { signal } = abort
    const read = async () => {
      try {
        const response = await post("import-preview", { ...request, file: await inBase64(sheet) }, "Belfry does not respond: is the node running?", signal)
        const preview = JSON.parse(await response.text()) as Preview
        const error = preview.error && new ApiError(preview.error.code, preview.error.message, preview.error.field)
        if (!signal.aborted) setState({ sheet, key, preview, error })
      } catch (error) {
        if (!signal.aborted) setState(last => ({ sheet, key, error: failure(error), preview: last.sheet === sheet ? last.preview : undefined }))
      }
    }

    const timer = setTimeout(read, isNewFile ? 0 : typingPause)
    return () => {
      clearTimeout(timer)
      abort.abort()
    }
  }, [sheet, key])

  return { request, preview: sheet && state.preview, error: state.error, reading: !!sheet && (state.sheet !== sheet || state.key !== key) }
}
