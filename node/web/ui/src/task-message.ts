// The data of a task's message: arguments by name, and an envelope with the rest.
import type { Data } from "./api"
import { isObject } from "./data"
import type { Parameter } from "./records"

/** As in node/record/signature. */
export const envelopeField = "_celery"

export function envelopeOf(data?: Data): Data | undefined {
  const envelope = data?.[envelopeField]
  return isObject(envelope) ? envelope : undefined
}

/** The data for a new run with the same arguments. With the whole envelope, it would replace the old result and continue the old workflow. */
export function onlyArguments(data: Data = {}): Data {
  const envelope = envelopeOf(data)
  if (!envelope) return data

  const { positional, args, kwargs } = envelope // JSON leaves out those that are undefined
  return { ...data, [envelopeField]: { positional, args, kwargs } }
}

/** Whether some arguments are in a form that only the application can read. */
export const isEncoded = (data?: Data) => envelopeOf(data)?.body !== undefined

/** How the sender has described encoded arguments. It may have hidden them on purpose, so the body is never decoded. */
export function describedArguments(data: Data): string {
  const headers = envelopeOf(data)?.headers
  return isObject(headers) ? [headers.argsrepr, headers.kwargsrepr].filter(text => typeof text === "string").join("\n") : ""
}

/** All arguments, for people. Positional ones get the names of their parameters. */
export function argumentsByName(data: Data, parameters: Parameter[] = [], signature = ""): Data {
  const { args, kwargs } = envelopeOf(data) ?? {}
  const named: Data = { ...(isObject(kwargs) && kwargs), ...Object.fromEntries(Object.entries(data).filter(([name]) => name !== envelopeField)) }
  if (!Array.isArray(args)) return named

  const names = positionalNames(parameters, signature).filter(name => !Object.hasOwn(named, name)).slice(0, args.length)
  const rest = args.slice(names.length)
  return { ...Object.fromEntries(names.map((name, n) => [name, args[n]])), ...named, ...(rest.length > 0 && { "*args": rest }) }
}

/** The names of the parameters before the first star. */
function positionalNames(parameters: Parameter[], signature: string): string[] {
  const withoutStrings = signature.replace(/(["'])(\\.|(?!\1)[^\\])*\1/g, "")
  const afterStar = /(?:^|,)\s*\*.*/s.exec(withoutStrings)?.[0] ?? ""
  const keywords = afterStar.split(",").map(part => part.split(/[:=]/)[0]!.trim())
  return parameters.map(({ name }) => name).filter(name => !keywords.includes(name))
}
