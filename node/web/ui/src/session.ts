// Who uses the page, and what they may do. The page only hides things: the node decides.
import { signal } from "@preact/signals"

interface Session { closed: boolean; oidc?: boolean; user?: string; name?: string; role?: string; may?: string[]; ask?: string[] }

/** What the node said last. */
export const session = signal<Session>({ closed: false })

/** Whether the user's role allows a request, such as may("trigger.pause"). */
export function may(verb: string): boolean {
  const { closed, user, may: verbs = [] } = session.value
  return user ? verbs.includes(verb) : !closed
}

export async function loadSession(): Promise<void> {
  const response = await fetch(location.origin + "/api/session")
  if (response.ok) session.value = await response.json() as Session
}
