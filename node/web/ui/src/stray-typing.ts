// A user who believes that a field has the focus types text into the page. Its letters are shortcuts, which open forms,
// and its spaces and line breaks press buttons. So after a character outside a field, only input that no text contains
// leads to a change: Tab, Escape, a shortcut with Ctrl, or the pointer.

let isStray = false
let isText = false

/** Whether the next keys may be the rest of a text that began outside the fields. */
export const mayBeStrayTyping = () => isStray

/** Whether one of these keys was no shortcut. The letters after it then press no buttons. */
export const isTypingText = () => isText

/** Call it for a key outside the fields that has done nothing. */
export function noteUnusedKey(key: string): void {
  if (isCharacter(key)) isText = true
}

const isCharacter = (key: string) => /^\S$/u.test(key)

function reset(): void {
  isStray = false
  isText = false
}

/** Whether a key goes to a field. The code editor is in a shadow root, which event.target does not enter. */
export const isInField = (event: Event) => (event.composedPath()[0] as Element).matches?.("input, textarea, select, [contenteditable]")

function onKeyDown(event: KeyboardEvent): void {
  const isCommand = event.metaKey || event.ctrlKey && !event.altKey // Windows reports AltGr as Ctrl and Alt

  if (event.key === "Tab" || event.key === "Escape" || isCommand && event.key === "k") reset()
  else if (isCharacter(event.key) && !isCommand && !isInField(event)) isStray = true
}

function protectButtons(event: KeyboardEvent): void {
  // A space within a text must not even close a dialog: the user may believe that its field has the focus.
  const buttons = event.key === " " && isText ? "button" : "button:not([data-safe], [data-row])"
  const presses = event.key === " " || event.key === "Enter"
  if (isStray && presses && (event.target as Element).matches(buttons)) event.preventDefault()
}

addEventListener("pointerdown", reset, true)
addEventListener("keydown", onKeyDown, true)
addEventListener("keydown", protectButtons, true)
addEventListener("keyup", protectButtons, true) // Firefox presses a button when the space bar is released
