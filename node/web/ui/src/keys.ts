// The keyboard. In lists, j and k move between rows, Enter opens one. A button with data-key="p" is
// pressed by p: the one of the row that has the focus, else the one of the page.
import { signal } from "@preact/signals"
import { goBack } from "./route"

/** The open overlay: the keys, or the search for everything. */
export const overlay = signal<"" | "keys" | "find">("")

export const keys: [string, string][] = [
  ["/", "search this page, or everything"],
  ["Ctrl K", "search everything"],
  ["j  k", "next and previous row"],
  ["Enter", "open the row"],
  ["u", "go back to the list"],
  ["n", "new"],
  ["p", "pause or resume"],
  ["r", "run or rerun"],
  ["c", "cancel"],
  ["e  m", "change, move"],
  ["x", "select the row"],
  ["Ctrl S", "save"],
  ["Ctrl Enter", "test the function or the rule"],
  ["?", "show the keyboard shortcuts"],
]

function move(step: number): void {
  const rows = [...document.querySelectorAll<HTMLElement>("main [data-row]")]
  const at = rows.findIndex(row => (row.closest("tr, li") ?? row).contains(document.activeElement))
  rows[at < 0 ? (step > 0 ? 0 : rows.length - 1) : Math.min(Math.max(at + step, 0), rows.length - 1)]?.focus()
}

// The second click of a double click does nothing: people double-click buttons, and the first click may
// have put something else under the pointer.
document.addEventListener("click", event => {
  if (event.detail > 1 && (event.target as Element).closest("button, a")) {
    event.preventDefault()
    event.stopPropagation()
  }
}, true)

document.addEventListener("keydown", event => {
  if (event.repeat && event.key === "Enter" && (event.target as Element).matches("button")) return event.preventDefault() // a held key does not answer what it has asked
  const typing = (event.composedPath()[0] as Element).matches?.("input, textarea, select, [contenteditable]") // the editor is in a shadow root
  const key = event.ctrlKey || event.metaKey ? "Ctrl " + event.key.replace(/^[A-Z]$/, letter => letter.toLowerCase()) : event.key // Caps Lock may be on
  if (key === "Ctrl k") {
    event.preventDefault()
    overlay.value = overlay.value === "find" ? "" : "find"
    return
  }
  if (event.altKey || typing && !key.startsWith("Ctrl ") || document.querySelector("dialog[open]") && !key.startsWith("Ctrl ")) return
  switch (key) {
    case "?": overlay.value = "keys"; break
    case "/": {
      const field = document.querySelector<HTMLElement>("main input[type=search]")
      if (field) field.focus()
      else overlay.value = "find"
      break
    }
    case "u": goBack("/" + location.pathname.split("/")[1]); break
    case "j": move(1); break
    case "k": move(-1); break
    default: {
      const row = document.activeElement?.closest("main tr, main li, main .line")
      const find = (within?: Element | null) => within?.querySelector<HTMLElement>(`[data-key="${CSS.escape(key)}"]:not(:disabled)`)
      const button = find(document.querySelector("dialog[open]")) ?? find(document.activeElement?.closest("form")) ?? find(row) ?? find(document.querySelector("main .head")) ?? (key.startsWith("Ctrl ") ? find(document.querySelector("main")) : undefined)
      if (!button) return
      button.click()
    }
  }
  event.preventDefault()
})
