// Requests to the routes that are no operations of the API, such as exports.
import { ApiError, errorOf } from "./api"
import { loadSession } from "./session"

/** Returns the whole response. ifBroken is the error for a connection that fails. */
export async function post(route: string, input: object, ifBroken: string, signal?: AbortSignal): Promise<Blob> {
  const broken = (): never => { throw new ApiError("unavailable", ifBroken) }
  const request = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(input), signal }

  const response = await fetch(location.origin + "/api/" + route, request).catch(broken)
  if (!response.ok) {
    void loadSession() // it may have ended
    throw errorOf(response.status, await response.text())
  }
  return response.blob().catch(broken)
}

export const exportInterrupted = "The export was interrupted, and no file was saved: try again."
