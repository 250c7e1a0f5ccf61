// Tells an editor why the page of a colleague's work has fewer buttons.
import type { Ref } from "../records"
import { actsFor, changesData } from "../session"

export function OthersWork({ user }: { user: Ref }) {
  if (!changesData() || actsFor(user)) return null
  return <p class="soft">It runs as {user.id}, so you can stop it, but not start or change it. For that, ask a superuser for the role maintainer.</p>
}
