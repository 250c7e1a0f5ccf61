// One value of a function's data: from its JSON to what a field shows, and back.
import { failure } from "./api"
import { readJSON } from "./json-text"
import type { Parameter } from "./records"

/** How a field reads what is typed, with the words for it. */
export const kinds = { auto: "automatic", text: "string", number: "number", boolean: "yes or no", json: "JSON", empty: "empty string", null: "null" }
export type Kind = keyof typeof kinds

export interface Entry {
  kind: Kind
  typed: string
  /** Undefined leaves the key out of the data. */
  json?: string
  /** Why what is typed does not fit its kind. json then keeps it as a text. */
  fault?: string
}

const loneExpression = /^\{\{((?!\}\}).)*\}\}$/s
const number = /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/
const kindOfType: Record<string, Kind> = { string: "text", integer: "number", number: "number", boolean: "boolean", array: "json", object: "json" }

function typeOf(json: string): string {
  if (number.test(json)) return /^-?\d+$/.test(json) ? "integer" : "number"
  return { '"': "string", "[": "array", "{": "object", n: "null" }[json[0]!] ?? "boolean"
}

const isExpression = (json: string) => json[0] === '"' && loneExpression.test(JSON.parse(json))

/** The entry for a stored value. It keeps the value's type, whatever the code asks for. */
export function entryOf(json: string | undefined, { type = "" }: Parameter, templates: boolean): Entry {
  if (json === undefined) return { kind: templates && type === "boolean" ? "auto" : kindOfType[type] ?? "auto", typed: "" }
  if (json === "null") return { kind: "null", typed: "", json }
  if (json === '""') return { kind: "empty", typed: "", json }
  if (json[0] !== '"') return { kind: kindOfType[typeOf(json)]!, typed: json, json }
  return { kind: templates && type !== "string" && isExpression(json) ? "auto" : "text", typed: JSON.parse(json), json }
}

function faultOfJSON(text: string): string | undefined {
  try {
    readJSON(text)
    return undefined
  } catch (error) {
    return failure(error).message
  }
}

/** The entry for what a user has typed. templates says that {{ expressions }} are evaluated. */
export function readEntry(kind: Kind, typed: string, templates: boolean): Entry {
  const trimmed = typed.trim()
  const asText = { kind, typed, json: JSON.stringify(typed) }
  const asJSON = { kind, typed, json: trimmed }

  if (kind === "null") return { kind, typed, json: "null" }
  if (kind === "empty") return { kind, typed, json: '""' }
  if (kind === "boolean") return typed === "true" || typed === "false" ? asJSON : { kind, typed: "" }
  if (!typed) return { kind, typed }
  if (kind === "text") return asText
  if (templates && loneExpression.test(trimmed)) return { kind, typed, json: JSON.stringify(trimmed) } // a space would make it a text
  if (kind === "number") return number.test(trimmed) ? asJSON : { ...asText, fault: "this is not a number: write it like 1200 or 0.5, or choose “string”" }

  const fault = faultOfJSON(trimmed)
  if (kind === "json") return fault ? { ...asText, fault } : asJSON

  const looksLikeID = number.test(trimmed) && String(Number(trimmed)) !== trimmed // such as 1.10, or 20 digits
  return fault || looksLikeID ? asText : asJSON
}

const typesInWords: Record<string, string> = {
  string: "a string", integer: "a whole number", number: "a number", boolean: "yes or no", array: 'a list, such as ["a", "b"] or [1, 2]', object: 'an object, such as {"name": "value"}',
}

/** What the code asks for; "" if it does not tell. */
export const expectedBy = ({ type = "" }: Parameter) => typesInWords[type] ?? ""

/** Why an entry is refused. For a list without brackets, an example helps more than the first mistake in its JSON. */
export function faultOf({ kind, typed, fault }: Entry, parameter: Parameter): string | undefined {
  const needsBrackets = kind === "json" && kindOfType[parameter.type ?? ""] === "json" && !/^\s*[[{]/.test(typed)
  return fault && needsBrackets ? `write ${expectedBy(parameter)}` : fault
}

/** What the function will get, where the field may leave a doubt. */
export function meaningOf({ kind, typed, json }: Entry, parameter: Parameter, templates: boolean): string {
  if (json === undefined) return ""
  if (templates && isExpression(json)) return "The value of the expression."

  const type = typeOf(json)
  const fits = !parameter.type || type === "null" || type === parameter.type || type === "integer" && parameter.type === "number"
  if (!fits) return `The code expects ${expectedBy(parameter)}.`
  if (number.test(json)) return `The number ${json}.`
  if (kind !== "auto") return ""
  if (number.test(typed.trim())) return "A string, which keeps all digits. To calculate with it, choose “number”."
  if (type === "string") return "A string."
  return type === "array" || type === "object" ? "JSON, not a string." : `The value ${json}.`
}
