// Reads the numbers of forms. Their fields are plain text, since a browser's number field turns "1,5" into 15.
import { ApiError } from "./api"
import type { Fields } from "./parts"

function read(fields: Fields, name: string, pattern: RegExp, advice: string): number | null {
  const text = fields[name]?.trim()
  if (!text) return null

  const number = Number(text)
  if (!pattern.test(text) || !Number.isFinite(number)) throw new ApiError("invalid", `“${text}” is not ${advice}.`, name)
  return number
}

/** The whole number in a field; null if the field is empty. Any other text is an error at that field. */
export const readWhole = (fields: Fields, name: string) => read(fields, name, /^[+-]?\d+$/, "a whole number: write only digits, such as 3")

/** The same for a number that may have a fraction. */
export const readDecimal = (fields: Fields, name: string) => read(fields, name, /^[+-]?\d*\.?\d+$/, "a number: write it like 2 or 1.5")
