// Adds a copy button to each block of code, and leads from a former page or section to its text. The pages are complete without this script.
const noticeShown = 2000 // ms

/** Of a console block, only the commands can be pasted. Without the last line break, a shell waits for Enter. */
function textOf(block) {
  const commands = [...block.querySelectorAll(".command")]
  const parts = commands.length ? commands : [block.querySelector("code")]

  return parts.map(part => part.textContent).join("").trimEnd()
}

/** Browsers offer navigator.clipboard only over HTTPS and on this machine, but a page may always copy its selection. */
async function copy(text, button) {
  if (navigator.clipboard) return navigator.clipboard.writeText(text).then(() => true, () => false)

  const field = document.createElement("textarea")
  field.value = text
  button.after(field)
  field.select()

  const isCopied = document.execCommand("copy")
  field.remove()
  button.focus()
  return isCopied
}

for (const block of document.querySelectorAll(".code")) {
  const button = document.createElement("button")
  button.textContent = "Copy"
  button.ariaLive = "polite"

  button.addEventListener("click", async () => {
    const isCopied = await copy(textOf(block), button)
    button.textContent = isCopied ? "Copied" : "Select the text, and press Ctrl C"
    setTimeout(() => { button.textContent = "Copy" }, noticeShown)
  })
  block.append(button)
}
