import { ask, type Func, type Run } from "../api"

/** Starts a test run of a draft, or else of the saved code. Masked values get their true values from the run dataOf. */
export function startTest({ id }: Func, data: unknown, draft?: string, dataOf?: string): Promise<Run> {
  const request = { id, data, ...(dataOf && { data_of: dataOf }) }
  return draft === undefined ? ask("function.run", { ...request, try: true }) : ask("function.run_draft", { ...request, code: draft })
}
