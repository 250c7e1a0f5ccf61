// The parameters of a function or an automation, and the warning for data that is missing some.
import type { Automation, Data, Func, Ref } from "./api"
import { useAnswer } from "./live"
import { hides } from "./parts"
import type { Parameter } from "./records"
import { envelopeField } from "./task-message"

/** Undefined while they load, and for a role that does not see code. */
export function useParameters(id = ""): Parameter[] | undefined {
  const operation = id.startsWith("aut_") ? "automation.get" : "function.get"
  return useAnswer<Func | Automation>(operation, /^(fun|aut)_/.test(id) ? { id } : undefined, [id]).value?.data_fields
}

/** The required parameters that are not among some keys, in words; "" if there are none. */
export function missingIn(keys: string[], parameters: Parameter[] = []): string {
  if (keys.includes(envelopeField)) return "" // it may contain them

  return parameters.filter(({ name, required }) => required && !keys.includes(name)).map(({ name }) => `“${name}”`).join(", ")
}

/** Warns on the page of a schedule, an item or a rule, also if the code has gained the parameter later. */
export function MissingData({ of }: { of: { function?: Ref; automation?: Ref; data?: Data | null; hidden?: string[] } }) {
  const target = of.function ?? of.automation
  const missing = missingIn(Object.keys(of.data ?? {}), useParameters(target?.id))
  if (!missing || hides(of, "data")) return null
  return <p class="sheet pad note warning" role="alert">The {of.function ? "function" : "automation"} {target!.name} needs {missing}. Add that to the data, or runs fail.</p>
}
