// JSON as people type it. JSON.parse rounds numbers, drops duplicate names, and words its errors differently in each browser.
import { ApiError, parseJSON } from "./api"

/** The fields of an object in their order, each with the JSON of its value as it was written. */
export type Members = Map<string, string>

const depthMax = 500 // keeps the reader within the stack
const space = /[ \t\r\n]*/y
const literal = /(?:-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null)(?![\p{L}\d._-])/uy
const openString = /"(?:[ !#-[\]-\uffff]+|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*/y
const curlyQuotes = /[“”„‟«»＂]/g

/** What to write at a place where JSON has something else. */
function adviceAt(rest: string, expected: string): string {
  const word = /^[\p{L}\d_.+@-]{1,40}/u.exec(rest)?.[0]

  if (!rest) return `it ends too early, add ${expected}`
  if (/^(?!")\p{Quotation_Mark}/u.test(rest)) return `write a straight " in place of ${rest[0]}`
  if (/^(#|\/[/*])/.test(rest)) return "remove the comment"
  if (rest[0] === "`") return "remove the ` marks"
  if (/^[\p{Z}\p{C}]/u.test(rest)) return "remove an invisible character or a special space"
  if (!word || !/name|value/.test(expected)) return `write ${expected} before ${rest.split("\n")[0]!.slice(0, 20)}`
  if (/^(True|False|TRUE|FALSE)$/.test(word)) return `write ${word.toLowerCase()} in place of ${word}`
  if (/^(None|NULL|NaN|undefined)$/.test(word)) return `write null in place of ${word}`
  return `a string needs double quotes, such as "${word}"`
}

class Reader {
  private at = 0

  constructor(private readonly text: string) {}

  /** Reads all of the text. It returns the members of an object, and throws a plain message at the first mistake. */
  whole(): Members | undefined {
    const members = this.value(0)
    this.skip(space)
    if (this.at < this.text.length) this.fail("remove what follows its end")
    return members
  }

  private value(depth: number): Members | undefined {
    if (depth > depthMax) this.fail("it is nested too deeply")
    if (this.take("{")) return this.object(depth)

    if (this.take("[")) this.elements("]", () => this.value(depth + 1))
    else if (!this.skip(literal)) this.string("a value")
    return undefined
  }

  private object(depth: number): Members {
    const members: Members = new Map()
    this.elements("}", () => {
      const name = this.string("a name")
      if (members.has(name)) this.fail(`"${name}" is there twice, remove one`)
      if (!this.take(":")) this.expect("a colon")

      const from = this.at
      this.value(depth + 1)
      members.set(name, this.text.slice(from, this.at).trim())
    })
    return members
  }

  private elements(end: string, read: () => void): void {
    if (this.take(end)) return

    for (;;) {
      read()
      if (this.take(end)) return
      if (!this.take(",")) this.expect(`a comma or ${end}`)
      if (this.take(end)) this.fail(`remove the comma before ${end}`)
    }
  }

  private string(expected: string): string {
    const begun = this.skip(openString)
    if (!begun) this.expect(expected)

    const next = this.text[this.at]
    if (next === "\\") this.fail("write \\\\ for each \\ in a string")
    if (next === "\t") this.fail("write \\t for a tab in a string")
    if (next !== '"') this.fail(`close the string with a straight "${next ? ", or write \\n for a line break" : ""}`)

    this.at++
    return JSON.parse(begun + '"') as string
  }

  private skip(pattern: RegExp): string {
    pattern.lastIndex = this.at
    const found = pattern.exec(this.text)?.[0] ?? ""
    this.at += found.length
    return found
  }

  private take(character: string): boolean {
    this.skip(space)
    if (this.text[this.at] !== character) return false
    this.at++
    return true
  }

  private expect(expected: string): never {
    // A curly quote that should close a text shows only at a later place.
    const curly = straightened(this.text) && this.text.match(curlyQuotes)?.[0]
    this.fail(adviceAt(curly || this.text.slice(this.at), expected))
  }

  private fail(advice: string): never {
    const line = this.text.slice(0, this.at).split("\n").length
    throw new Error(this.text.trim().includes("\n") ? `line ${line}: ${advice}` : advice)
  }
}

function isJSON(text: string): boolean {
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}

/** The text with straight quotes in place of curly ones, if only that makes it JSON. */
export function straightened(text: string): string | undefined {
  const straight = text.replace(curlyQuotes, '"')
  return !isJSON(text) && isJSON(straight) ? straight : undefined
}

function read(text: string, field: string): Members | undefined {
  try {
    return new Reader(text).whole()
  } catch (error) {
    throw new ApiError("invalid", `this is not JSON: ${(error as Error).message}`, field)
  }
}

/** Reads the JSON that a user has typed into a field. */
export function readJSON(text: string, field = "data"): unknown {
  read(text, field)
  return parseJSON(text)
}

/** Reads data without changing any of its values. An empty text has no members. */
export function readMembers(text: string, field = "data"): Members {
  const members = read(text.trim() ? text : "{}", field)
  if (!members) throw new ApiError("invalid", `data is an object: write it as {"name": "value"}`, field)
  return members
}

/** The inverse of readMembers. */
export function writeMembers(members: Members): string {
  const lines = [...members].map(([name, value]) => `  ${JSON.stringify(name)}: ${value}`)
  return lines.length ? `{\n${lines.join(",\n")}\n}` : ""
}
