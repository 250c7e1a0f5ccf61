// Code on a page. The editor itself is a file of its own, loaded when it is needed.
import { signal } from "@preact/signals"
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks"
import { retryDownload } from "./download"
import type { Editor, Problem } from "./editor"

interface CodeProps {
  text: string
  label: string
  /** An older text: what differs from it is marked. */
  before?: string
  readOnly?: boolean
  changed?: (text: string) => void
  problem?: Problem
}

const editorModule = signal<typeof import("./editor")>()
let attempts = 0

/** Browsers remember a failed import, so each retry has its own address. */
async function downloadEditor(): Promise<void> {
  const address = attempts ? `/editor.js?attempt=${attempts}` : "/editor.js"
  editorModule.value ??= await import(address)
}

/** A Python editor. Esc, then Tab leaves it. It is larger than any page, so a plain field stands in until it is loaded. */
export function Code({ text, label, before, readOnly, changed, problem }: CodeProps) {
  const element = useRef<HTMLDivElement>(null)
  const [editor, setEditor] = useState<Editor>()
  const onChange = useRef(changed)
  onChange.current = changed

  const module = editorModule.value
  useEffect(() => retryDownload(downloadEditor, () => { attempts++ }), [])
  useLayoutEffect(() => {
    if (!module) return undefined

    const field = element.current!.querySelector("textarea")
    const selection = field && field === document.activeElement ? { anchor: field.selectionStart, head: field.selectionEnd } : undefined
    const mine = module.edit(element.current!, { text, label, before, readOnly, selection, changed: next => onChange.current?.(next) })
    setEditor(mine)
    return () => mine.destroy()
  }, [module, before])

  // A layout effect runs before the next key, so nothing that somebody types is put back.
  useLayoutEffect(() => { if (editor && editor.text() !== text) editor.setText(text) }, [editor, text])
  useEffect(() => editor?.mark(problem), [editor, problem])

  return <div class="code" ref={element}>{!editor && <PlainCode text={text} label={label} before={before} readOnly={readOnly} changed={changed} />}</div>
}

const plainRowsMax = 30

function PlainCode({ text, label, before, readOnly, changed }: CodeProps) {
  const lineEnd = text.includes("\r\n") ? "\r\n" : "\n" // a field has only line feeds
  const lines = text.split(lineEnd)

  return <>
    {before !== undefined && <small class="pad">The differences appear when the editor is loaded.</small>}
    <textarea aria-label={label} readOnly={readOnly} spellcheck={false} autocapitalize="off" wrap="off" rows={Math.min(lines.length, plainRowsMax)}
      value={lines.join("\n")} onInput={event => changed?.(event.currentTarget.value.replaceAll("\n", lineEnd))} />
  </>
}

/** Where the code is wrong, if an error of the API or of a run names a line of it. */
export function problemOf(error?: { message: string; traceback?: string }): Problem | undefined {
  if (!error) return undefined
  const [, line, column] = /\(line (\d+)(?:, column (\d+))?\)$/.exec(error.message) ?? [...error.traceback?.matchAll(/File "<function .+ (?:v\d+|draft)>", line (\d+)/g) ?? []].at(-1) ?? []
  return line ? { line: Number(line), column: column ? Number(column) : undefined, message: error.message } : undefined
}
