import { ask, type Func, type Run } from "../api"

/** Takes the test data of a new function to its page, which may start a run. A reload forgets it, so that run starts once. */
export const firstTest: { asked?: { id: string; data: string; starts: boolean } } = {}

/** Starts a test run of a draft, or else of the saved code. Masked values get their true values from the run dataOf. */
export function startTest({ id }: Func, data: unknown, draft?: string, dataOf?: string): Promise<Run> {
  const request = { id, data, ...(dataOf && { data_of: dataOf }) }
  return draft === undefined ? ask("function.run", { ...request, try: true }) : ask("function.run_draft", { ...request, code: draft })
}
