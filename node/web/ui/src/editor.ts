// The code editor, loaded by pages that show code.
import { acceptCompletion, autocompletion } from "@codemirror/autocomplete"
import { indentWithTab } from "@codemirror/commands"
import { python } from "@codemirror/lang-python"
import { HighlightStyle, indentUnit, syntaxHighlighting } from "@codemirror/language"
import { lintGutter, setDiagnostics } from "@codemirror/lint"
import { unifiedMergeView } from "@codemirror/merge"
import { EditorState, Prec } from "@codemirror/state"
import { keymap } from "@codemirror/view"
import { tags } from "@lezer/highlight"
import { basicSetup, EditorView } from "codemirror"

const colours = HighlightStyle.define([
  { tag: [tags.keyword, tags.operatorKeyword, tags.bool, tags.null], color: "var(--busy)" },
  { tag: [tags.string, tags.special(tags.string)], color: "var(--ok)" },
  { tag: tags.comment, color: "var(--soft)" },
  { tag: [tags.number, tags.definition(tags.function(tags.variableName))], color: "var(--bronze)" },
])

const look = EditorView.theme({
  "&": { backgroundColor: "transparent", color: "var(--ink)", fontSize: "12.5px" },
  "&.cm-focused": { outline: "none" },
  ".cm-content": { fontFamily: "var(--mono)", caretColor: "var(--ink)", lineHeight: "1.55" },
  ".cm-cursor": { borderLeftColor: "var(--ink)" },
  ".cm-gutters": { backgroundColor: "transparent", color: "var(--soft)", border: "0" },
  ".cm-activeLine, .cm-activeLineGutter": { backgroundColor: "var(--hover)" },
  "&.cm-focused .cm-selectionBackground, .cm-selectionBackground": { backgroundColor: "var(--line) !important" },
  ".cm-deletedChunk .cm-deletedText": { background: "color-mix(in srgb, var(--bad) 15%, transparent)", color: "var(--ink)" },
  ".cm-collapsedLines": { background: "var(--hover)", color: "var(--soft)" },
  ".cm-collapsedLines:before, .cm-collapsedLines:after": { content: "'…'" },
  ".cm-panels, .cm-tooltip": { backgroundColor: "var(--sheet)", color: "var(--ink)" },
})

/**
 * Replaces the selection by what somebody types. The browser would give the text the look of what it replaces, in a style
 * attribute, which the Content-Security-Policy forbids.
 */
const typeOver = EditorView.domEventHandlers({
  beforeinput: ({ inputType, data }, view) => {
    const { state } = view, { from, to, empty } = state.selection.main
    if (inputType !== "insertText" || !data || empty) return false
    const insert = () => state.update(state.replaceSelection(data), { userEvent: "input.type", scrollIntoView: true })
    if (!state.facet(EditorView.inputHandler).some(handle => handle(view, from, to, data, insert))) view.dispatch(insert())
    return true
  },
})

/** What is wrong in a line, the first being 1. Without a column it is the whole line. */
export interface Problem { line: number; column?: number; message: string }

export interface Editor {
  text(): string
  setText(text: string): void
  /** Marks the line of a problem and shows it; undefined removes the mark. */
  mark(problem?: Problem): void
  destroy(): void
}

interface Options {
  text: string
  label: string
  /** An older text: what differs from it is marked. */
  before?: string
  readOnly?: boolean
  /** Takes the focus, with this selection. */
  selection?: { anchor: number; head: number }
  changed?: (text: string) => void
}

/**
 * Puts an editor for Python into an element. It lives in a shadow root, where its styles need no exception
 * from the Content-Security-Policy.
 */
export function edit(within: HTMLElement, { text, label, before, readOnly, selection, changed }: Options): Editor {
  const root = within.shadowRoot ?? within.attachShadow({ mode: "open" })
  // The editor has only line feeds. A file from Windows keeps its line ends, or git would show each line as changed.
  const textOf = (state: EditorState) => state.doc.sliceString(0, undefined, text.includes("\r\n") ? "\r\n" : "\n")
  const view = new EditorView({
    root,
    parent: root,
    state: EditorState.create({
      doc: text,
      selection,
      extensions: [
        basicSetup, typeOver, python(), indentUnit.of("    "), syntaxHighlighting(colours), look,
        matchMedia("(max-width: 760px)").matches ? EditorView.lineWrapping : [],
        autocompletion({ activateOnTyping: false }), // else Enter takes a suggestion instead of a new line
        keymap.of([{ key: "Tab", run: acceptCompletion }, indentWithTab]), Prec.highest(keymap.of([{ key: "Mod-Enter", run: () => true }])), // the page's
        EditorView.contentAttributes.of({ "aria-label": label }),
        EditorState.readOnly.of(!!readOnly),
        EditorView.updateListener.of(update => { if (update.docChanged) changed?.(textOf(update.state)) }),
        readOnly ? [] : lintGutter(),
        before === undefined ? [] : unifiedMergeView({ original: before, mergeControls: false, collapseUnchanged: {} }),
      ],
    }),
  })
  if (selection) view.focus()

  return {
    text: () => textOf(view.state),
    setText: next => view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert: text = next } }),
    mark: problem => {
      if (!problem) return view.dispatch(setDiagnostics(view.state, []))
      const line = view.state.doc.line(Math.min(problem.line, view.state.doc.lines))
      const from = Math.min(line.from + (problem.column ?? 1) - 1, line.to)
      view.dispatch(setDiagnostics(view.state, [{ from, to: line.to, severity: "error", message: problem.message }]))
      view.dispatch({ effects: EditorView.scrollIntoView(from, { y: "center" }) })
    },
    destroy: () => view.destroy(),
  }
}
