// Users and their roles, and invitations.
import { useState } from "preact/hooks"
import { askAll, type Page } from "../api"
import { Search } from "../list"
import { useAnswer } from "../live"
import { Action, count, Empty } from "../parts"
import type { Roles, User } from "../records"
import { place } from "../route"
import { session } from "../session"
import { Invite } from "./invite"
import { editorWarning, roles } from "./role"

/** The role of each user. */
export const useRoles = () => useAnswer<Roles>("user.roles", {}, ["user"]).value?.roles

export function OpenNote() {
  return session.value!.closed ? null : <p class="sheet pad warning">Authentication is off: each caller that the node admits without a login can act as any user. To enable authentication, start it with <code>--login</code>.</p>
}

export function Users() {
  const answer = useAnswer<Page<User>>("user.list", {}, ["user"], askAll), roleOf = useRoles()
  const [inviting, setInviting] = useState(false)
  const sought = (place.value.query.get("name") ?? "").toLowerCase()
  const users = answer.value?.records.filter(u => [u.id, u.name, u.email, roleOf?.[u.id]].join(" ").toLowerCase().includes(sought)).sort((a, b) => a.id.localeCompare(b.id))
  return <>
    <div class="head">
      <h1>Users</h1><span class="soft" role="status">{users && count(users.length, "user")}</span><span class="grow" />
      <Search label="Name, e-mail, role…" />
      <Action needs="user.create" main shortcut="n" act={() => setInviting(true)}>Invite…</Action>
    </div>
    <OpenNote />
    <div class="sheet">
      {users?.length
        ? <table>
          <thead><tr><th>Name</th><th>Role</th><th>E-mail</th></tr></thead>
          <tbody>{users.map(u => <tr key={u.id}>
            <td><a href={"/users/" + u.id} data-row>{u.id}</a> <small>{u.name !== u.id && u.name} {u.id === session.value!.user && "(you)"}</small></td>
            <td class="whole">{roleOf?.[u.id]}</td>
            <td>{u.email}</td>
          </tr>)}</tbody>
        </table>
        : <Empty answer={answer} what="users">No user matches this search.</Empty>}
    </div>
    <div class="sheet pad later">
      <h2>Roles</h2>
      <dl>{Object.entries(roles).map(([name, does]) => <><dt>{name}</dt><dd>{does}</dd></>)}</dl>
      <p class="last"><b>{editorWarning}</b></p>
    </div>
    {inviting && <Invite close={() => setInviting(false)} />}
  </>
}
