// Users and their roles, and invitations.
import { useRef, useState } from "preact/hooks"
import { ApiError, ask, askAll, type Page } from "../api"
import { Options } from "../fields"
import { Search } from "../list"
import { useAnswer } from "../live"
import { Action, count, Dialog, Empty, Field, type Fields, Form, InputField } from "../parts"
import type { Link, Roles, User } from "../records"
import { place } from "../route"
import { session } from "../session"
import { userIdOf } from "../user-id"
import { showLink } from "./secret"

const roles: Record<string, string> = {
  none: "logs in, and answers approvals that name them",
  viewer: "sees names, schedules, states and times, but no code, data, results or output",
  sender: "sees what a viewer sees, and sends messages and signals",
  auditor: "sees all code, data, results and events, verifies and exports them, and changes nothing",
  operator: "sees what an auditor sees, and pauses, resumes, starts, cancels and reruns all work, with unchanged code and data",
  editor: "sees all code, data and schedules, and changes them unless they run as another user",
  maintainer: "does what editors and operators do, also for work that runs as others, but manages neither users nor the cluster",
  superuser: "does everything, and manages users and the cluster",
}

const editorWarning = "An editor can act as anybody through code, also as a superuser, and so can a maintainer. Give these roles only to people whom you trust with everything."

/** The role of each user. */
export const useRoles = () => useAnswer<Roles>("user.roles", {}, ["user"]).value?.roles

export function RoleField({ chosen, error }: { chosen?: string; error?: ApiError }) {
  const [role, setRole] = useState(chosen ?? "viewer")
  return <Field label="Role" name="role" error={error} hint={<>This person {roles[role]}. {(role === "editor" || role === "maintainer") && <b>{editorWarning}</b>}</>}>
    <select name="role" onInput={event => setRole(event.currentTarget.value)}><Options of={Object.fromEntries(Object.keys(roles).map(name => [name, name]))} chosen={role} /></select>
  </Field>
}

/** A superuser is a field of the user, and outranks the role. So the role is set first: a failure then grants nothing new. */
export async function setRole(id: string, role: string, before?: string): Promise<string | undefined> {
  const set = role === "superuser" ? undefined : await ask<{ note?: string }>("user.set_role", { id, role })
  if ((role === "superuser") !== (before === "superuser")) await ask("user.update", { id, is_superuser: role === "superuser" })
  return before === "superuser" ? undefined : set?.note // that would be of the superuser
}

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

function Invite({ close }: { close: () => void }) {
  const created = useRef("") // if a later request fails, the form is sent again
  const [name, setName] = useState("")
  const id = userIdOf(name)

  const send = async ({ email, role = "" }: Fields) => {
    if (!id) throw new ApiError("invalid", "A login name needs the characters a to z or digits: add the name in Latin letters.", "id")

    if (created.current !== id) {
      const taken = await ask<User>("user.get", { id }).catch(() => undefined) // a repeated create would succeed
      if (taken) throw new ApiError("already_exists", `${id} exists: choose another name, or make a link on that user’s page`, "id")
      await ask("user.create", { id, ...(name !== id && { name }), ...(email && { email }) })
    }
    created.current = id
    await setRole(id, role)
    const link = await ask<Link>("user.link", { id })
    close()
    showLink(id, link)
  }
  return <Dialog title="Invite a person" close={close}>
    <Form manual="authentication#invite-a-person" send={send} submit="Create the link" close={close}>{error => <>
      <InputField label="Name" name="id" error={error} hint={id ? <>The person logs in as <b>{id}</b>.</> : "Such as Ann Lee, or ann."}
        onInput={event => setName(event.currentTarget.value.trim())} required autofocus autocomplete="off" autocapitalize="none" spellcheck={false} />
      <InputField label="E-mail" name="email" error={error} hint="Belfry sends no mail: you pass the link on. You can leave it empty." type="email" autocomplete="off" />
      <RoleField error={error} />
    </>}</Form>
  </Dialog>
}
