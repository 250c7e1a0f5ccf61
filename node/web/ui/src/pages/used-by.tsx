// The functions and webhooks that use a secret or a variable.
import { RefLink } from "../parts"
import type { Secret } from "../records"

type Used = Pick<Secret, "functions" | "hooks" | "more_users">

export const usersOf = ({ functions = [], hooks = [] }: Used) => [...functions, ...hooks]

export function UsedBy({ of }: { of: Used }) {
  const users = usersOf(of)
  if (!users.length) return <span class="soft">nothing</span>
  return <>{users.map((user, n) => <>{n > 0 && ", "}<RefLink to={user} /></>)}{!!of.more_users && ` and ${of.more_users} more`}</>
}
