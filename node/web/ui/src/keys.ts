// The keyboard. In lists, j and k move between rows, Enter opens one. A button with data-key="p" is
// pressed by p: the one of the row that has the focus, else the one of the page. A single key only opens a form or a
// confirmation, and never one for all records.
import { signal } from "@preact/signals"
import { say } from "./parts"
import { goBack } from "./route"
import { isInField, isTypingText, mayBeStrayTyping, noteUnusedKey } from "./stray-typing"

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
  ["Tab", "enter the form that a key has opened"],
  ["Ctrl S", "save"],
  ["Ctrl Enter", "confirm the dialog, or test the function or the rule"],
  ["?", "show the keyboard shortcuts"],
]

function move(step: number): void {
  const rows = [...document.querySelectorAll<HTMLElement>("main [data-row]")]
  const at = rows.findIndex(row => (row.closest("tr, li") ?? row).contains(document.activeElement))
  rows[at < 0 ? (step > 0 ? 0 : rows.length - 1) : Math.min(Math.max(at + step, 0), rows.length - 1)]?.focus()
}

/** The button that a key presses. An open dialog hides those of the page. */
function buttonOf(key: string): HTMLElement | null | undefined {
  const find = (within?: Element | null, name = key) => within?.querySelector<HTMLElement>(`[data-key="${CSS.escape(name)}"]:not(:disabled)`)

  const dialog = [...document.querySelectorAll("dialog[open]")].at(-1)
  if (dialog && key === "Ctrl s" && mayBeStrayTyping()) return undefined // the user may want to save a text
  if (dialog) return find(dialog, key === "Ctrl Enter" ? "Ctrl s" : key)

  const focused = document.activeElement
  return find(focused?.closest("form")) ?? find(focused?.closest("main tr, main li, main .line")) ?? find(document.querySelector("main .head"))
    ?? (key.startsWith("Ctrl ") ? find(document.querySelector("main")) : undefined)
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
  if (event.repeat && event.key === "Enter" && (event.ctrlKey || event.metaKey || (event.target as Element).matches("button"))) return event.preventDefault() // a held key does not answer what it has asked
  const typing = isInField(event)
  const key = event.ctrlKey || event.metaKey ? "Ctrl " + event.key.replace(/^[A-Z]$/, letter => letter.toLowerCase()) : event.key // Caps Lock may be on
  if (key === "Ctrl k") {
    event.preventDefault()
    overlay.value = overlay.value === "find" ? "" : "find"
    return
  }
  if (event.altKey || typing && !key.startsWith("Ctrl ")) return
  if (document.querySelector("dialog[open]") && !key.startsWith("Ctrl ")) return noteUnusedKey(key)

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
      const button = buttonOf(key)
      if (!button) return noteUnusedKey(key)
      if (isTypingText() && !key.startsWith("Ctrl ")) return say("No field has the focus. Click one to type, or press Esc to use the shortcuts.")

      button.click()
    }
  }
  event.preventDefault()
})
