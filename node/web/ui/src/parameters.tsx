// The parameters of a function, and the warning for data that is missing some.
import type { Data, Func, Ref } from "./api"
import { useAnswer } from "./live"
import { hides } from "./parts"
import type { Parameter } from "./records"

/** Undefined while they load, for an automation, and for a role that does not see code. */
export function useParameters(id = ""): Parameter[] | undefined {
  return useAnswer<Func>("function.get", id.startsWith("fun_") ? { id } : undefined, [id]).value?.data_fields
}

/** The required parameters that are not among some keys, in words; "" if there are none. */
export function missingIn(keys: string[], parameters: Parameter[] = []): string {
  return parameters.filter(({ name, required }) => required && !keys.includes(name)).map(({ name }) => `“${name}”`).join(", ")
}

/** Warns on the page of a schedule, an item or a rule, also if the code has gained the parameter later. */
export function MissingData({ of }: { of: { function?: Ref; data?: Data | null; hidden?: string[] } }) {
  const missing = missingIn(Object.keys(of.data ?? {}), useParameters(of.function?.id))
  if (!missing || hides(of, "data")) return null
  return <p class="sheet pad note warning" role="alert">The function {of.function!.name} needs {missing}. Add that to the data, or runs fail.</p>
}
