// Who uses the page, and what they may do. The page only hides things: the node decides.
import { batch, signal } from "@preact/signals"
import type { Ref, Session } from "./records"

/** Undefined until the node has answered. After a session has ended, it stays, so that open forms stay too. */
export const session = signal<Session>()
/** Whether the node wants a login. */
export const loggedOut = signal(false)

/** Whether the user's role allows a request, such as may("trigger.pause"). */
export function may(verb: string): boolean {
  const { closed = true, refusal, user, may: verbs = [] } = session.value ?? {}
  return user ? verbs.includes(verb) : !closed && !refusal // an open Belfry explains an unknown user in its errors
}

/** The id of the user. Without a login, the node takes the page for admin. */
export const me = () => session.value?.user ?? "admin"

/** Whether the role's requests also apply to work that runs as other users. A rerun then keeps its user. */
export const actsForOthers = () => may("user.set_role") || ["operator", "maintainer"].includes(session.value?.role ?? "")

/** Whether the role's requests apply to work that runs as a user. */
export const actsFor = ({ id }: Ref) => id === me() || actsForOthers()

/** Whether the user may give a run other data, or skip its waits. An operator only starts work as it is. */
export const changesData = () => may("function.run")

/** Whether the user's role shows code, data, keys, results and error texts. */
export const seesContents = () => may("audit.events")

let answers = 0

/** Takes what the node has said of the session. */
export function setSession(next: Session): void {
  answers++
  const before = sessionStorage.getItem("user"), ended = (next.closed || !!next.refusal) && !next.user
  if (next.user && before && before !== next.user) { // the tab holds drafts and answers of another person
    sessionStorage.clear()
    if (session.peek()?.user) return location.reload()
  }
  if (next.user) sessionStorage.setItem("user", next.user)
  batch(() => {
    loggedOut.value = ended
    if (!(ended && session.peek()?.user) && JSON.stringify(next) !== JSON.stringify(session.peek())) session.value = next
  })
}

const tryAgainAfter = 1000 // ms

/** Asks the node. Only the first question is repeated until it has an answer. */
export async function loadSession(): Promise<void> {
  const before = answers
  const next = await fetch(location.origin + "/api/session").then(response => response.ok ? response.json() as Promise<Session> : undefined).catch(() => undefined)
  if (answers !== before) return // a login meanwhile is newer
  if (next) setSession(next)
  else if (!session.peek()) setTimeout(loadSession, tryAgainAfter)
}

// The user may have logged in or out in another tab.
document.addEventListener("visibilitychange", () => { if (!document.hidden) void loadSession() })
