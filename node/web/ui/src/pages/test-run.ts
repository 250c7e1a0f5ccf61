import { ask, type Func, type Run } from "../api"

/** Starts a test run of a draft, or else of the saved code. */
export function startTest({ id }: Func, data: unknown, draft?: string): Promise<Run> {
  return draft === undefined ? ask("function.run", { id, data, try: true }) : ask("function.run_draft", { id, data, code: draft })
}
