// Requests to the routes that are no operations of the API, such as exports.
import { ApiError, errorOf } from "./api"
import { loadSession } from "./session"

const failWith = (message: string) => (): never => { throw new ApiError("unavailable", message) }

/** Returns the whole response. ifBroken is the error for a connection that fails. */
export async function post(route: string, input: object, ifBroken: string, signal?: AbortSignal): Promise<Blob> {
  const response = await postForStream(route, input, ifBroken, signal)
  return response.blob().catch(failWith(ifBroken))
}

/** Returns a response whose body is still arriving. */
export async function postForStream(route: string, input: object, ifBroken: string, signal?: AbortSignal): Promise<Response> {
  const request = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(input), signal }

  const response = await fetch(location.origin + "/api/" + route, request).catch(failWith(ifBroken))
  if (!response.ok) {
    void loadSession() // it may have ended
    throw errorOf(response.status, await response.text())
  }
  return response
}

export const exportInterrupted = "The export was interrupted, and no file was saved: try again."
