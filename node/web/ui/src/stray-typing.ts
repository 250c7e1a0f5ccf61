// A user who believes that a field has the focus types text into the page. Its letters are shortcuts, which open forms,
// and its spaces and line breaks press buttons. So after a character outside a field, only input that no text contains
// leads to a change: Tab, Escape, a shortcut with Ctrl, or the pointer.

let isStray = false

/** Whether the next keys may be the rest of a text that began outside the fields. */
export const mayBeStrayTyping = () => isStray

/** Whether a key goes to a field. The code editor is in a shadow root, which event.target does not enter. */
export const isInField = (event: Event) => (event.composedPath()[0] as Element).matches?.("input, textarea, select, [contenteditable]")

function onKeyDown(event: KeyboardEvent): void {
  const isCommand = event.metaKey || event.ctrlKey && !event.altKey // Windows reports AltGr as Ctrl and Alt
  const isCharacter = /^\S$/u.test(event.key)

  if (event.key === "Tab" || event.key === "Escape" || isCommand && event.key === "k") isStray = false
  else if (isCharacter && !isCommand && !isInField(event)) isStray = true
}

function protectButtons(event: KeyboardEvent): void {
  const presses = event.key === " " || event.key === "Enter"
  if (isStray && presses && (event.target as Element).matches("button:not([data-safe], [data-row])")) event.preventDefault()
}

addEventListener("pointerdown", () => { isStray = false }, true)
addEventListener("keydown", onKeyDown, true)
addEventListener("keydown", protectButtons, true)
addEventListener("keyup", protectButtons, true) // Firefox presses a button when the space bar is released
