// Turns an error of the API into one of a form: it stands at its field, and names fields by their labels.
import type { ApiError } from "./api"

/** The name of the form's field for a path of the API, such as retry.backoff or functions.2. */
function fieldFor(path: string, form: HTMLFormElement): string {
  const [first = "", second = ""] = path.split(/[.[]/)
  return first === "retry" && form.elements.namedItem(second) ? second : first
}

/** The control at which an error belongs, if the form has one. */
export function controlOf(error?: ApiError, form?: HTMLFormElement | null): HTMLElement | undefined {
  const control = error?.field && form?.elements.namedItem(fieldFor(error.field, form))
  return control instanceof HTMLElement ? control : undefined
}

/** The words of a control's label. A group of checkboxes has a legend. */
function labelOf(control: HTMLElement): string | undefined {
  const label = control.closest("label") ?? control.closest(".field")?.querySelector("legend")
  const words = [...label?.childNodes ?? []].filter(node => node instanceof Text).map(node => node.data).join("")
  return words.trim() || control.ariaLabel || undefined
}

/**
 * A name such as ends_at is a field anywhere. One such as keep may be plain English, so it counts only where a noun
 * would need an article: as the subject of a clause, or as what the advice says to give.
 */
const fieldName = [
  /\bretry\.[a-z_]+|\b[a-z]+(?:_[a-z]+)+/,
  /(?<=^|[:;] )[a-z]+(?= (?:is|are|has|must|takes|adds|chooses|and [a-z_]+ are)\b| -?\d)/,
  /(?<=\b(?:give|set|leave|needs|with|check|adds to|is before) )[a-z]+(?=$|[,:;]| (?:out|empty|to|and)\b)/,
].map(part => part.source).join("|")

/** What users have typed stands in quotes, and stays as it is. A choice follows the name of its field. */
const fieldInMessage = new RegExp(String.raw`"(?:[^"\\]|\\.)*"|“[^”]*”|(${fieldName})\b(?: "(\w+)"| (out)\b)?`, "g")

function inLabels(message: string, form: HTMLFormElement): string {
  return message.replace(fieldInMessage, (text, name?: string, value?: string, out?: string) => {
    const control = name && form.elements.namedItem(fieldFor(name, form))
    const label = control instanceof HTMLElement && labelOf(control)
    if (!label) return text

    const choice = control instanceof HTMLSelectElement && [...control.options].find(option => option.value === value)
    if (choice) return `“${label}: ${choice.text}”`
    return out ? `“${label}” empty` : text.replace(name!, () => `“${label}”`)
  })
}

/** The API's advice for a missing time is about its format, which a form's picker takes care of. */
function isEmptyPicker(control?: HTMLElement): control is HTMLInputElement {
  return control instanceof HTMLInputElement && control.type.startsWith("date") && !control.value
}

/** Names the fields and choices of an error as the form does: “Not after” instead of ends_at. */
export function withLabels(error: ApiError, form?: HTMLFormElement | null): ApiError {
  if (!form) return error

  const control = controlOf(error, form)
  if (error.field.startsWith("retry.")) error.field = fieldFor(error.field, form)

  error.message = error.code === "invalid" && isEmptyPicker(control)
    ? `“${labelOf(control)}” is missing: choose a ${control.type === "date" ? "day" : "day and a time"}`
    : inLabels(error.message, form)
  return error
}
