// Says what the deletion of a token meant. Its event has only an id, and the events before it tell the rest.
import { useAnswer } from "../live"
import type { Event, Events } from "./audit-event"
import { search } from "./audit-search"

const unknown = "a token, a session or a link was deleted"

export function TokenDeleted({ event }: { event: Event }) {
  const { token, all, sessions } = event.data
  const filter = { id: event.subject, verbs: ["token_created"], newest: true, after: event.place }
  const earlier = useAnswer<Events>("audit.events", token ? filter : undefined, [], search).value?.events

  if (all) return <>all tokens, sessions and links were deleted</>
  if (sessions) return <>all sessions were ended</>
  return <>{earlier ? inWords(event, earlier) : "…"}</>
}

/** earlier has the user's tokens, the newest first. A login deletes its link in the commit that begins the session. */
function inWords({ seq, actor, subject, data }: Event, earlier: Event[]): string {
  const created = earlier.find(event => event.data.hash?.startsWith(data.token))?.data
  const atLogin = earlier[0]?.seq === seq && earlier[0].data.kind === "session"

  switch (created?.kind) {
    case "link": return atLogin ? "used a login link" : "a login link was deleted"
    case "session": return atLogin ? "the oldest session made room for a new one" : actor === subject ? "logged out" : "a session was ended"
    case "token": return created.name ? `the token “${created.name}” was deleted` : "a token was deleted"
    default: return unknown
  }
}
