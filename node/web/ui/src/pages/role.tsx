// The roles, and how a form chooses and changes one.
import { useState } from "preact/hooks"
import { type ApiError, ask } from "../api"
import { Options } from "../fields"
import { Field } from "../parts"
import type { Hook } from "../records"
import { useShowMore } from "../show-more"

export const roles: Record<string, string> = {
  none: "logs in, and answers approvals that name them",
  viewer: "sees names, schedules, states and times, but no code, data, results or output",
  sender: "sees what a viewer sees, and sends messages and signals",
  auditor: "sees all code, data, results and events, verifies and exports them, and changes nothing",
  operator: "sees what an auditor sees, and pauses, resumes, starts, cancels and reruns all work, with unchanged code and data",
  editor: "sees all code, data and schedules, and changes them unless they run as another user",
  maintainer: "does what editors and operators do, also for work that runs as others, but manages neither users nor the cluster",
  superuser: "does everything, and manages users and the cluster",
}

export const editorWarning = "An editor can act as anybody through code, also as a superuser, and so can a maintainer. Give these roles only to people whom you trust with everything."

/** The roles that may send messages, which a webhook does as its sender. */
const sendingRoles = ["sender", "editor", "maintainer", "superuser"]
const hooksShown = 10

/** hooks are the webhooks that send as the user. */
export function RoleField({ chosen, hooks = [], error }: { chosen?: string; hooks?: Hook[]; error?: ApiError }) {
  const [role, setRole] = useState(chosen ?? "viewer")
  const stopsHooks = hooks.length > 0 && !sendingRoles.includes(role)
  return <>
    <Field label="Role" name="role" error={error} hint={<>This person {roles[role]}. {(role === "editor" || role === "maintainer") && <b>{editorWarning}</b>}</>}>
      <select name="role" onInput={event => setRole(event.currentTarget.value)}><Options of={Object.fromEntries(Object.keys(roles).map(name => [name, name]))} chosen={role} /></select>
    </Field>
    {stopsHooks && <StoppedHooks hooks={hooks} role={role} />}
  </>
}

function StoppedHooks({ hooks, role }: { hooks: Hook[]; role: string }) {
  const { shown, more } = useShowMore(hooks, hooksShown)
  return <div class="warning" role="alert">
    <p><b>The role {role} cannot send messages, so these webhooks would refuse all deliveries:</b></p>
    <ul>{shown.map(hook => <li key={hook.id}>{hook.name}</li>)}</ul>
    {more}
    <p>To keep one working, first give it a new URL on its page. It then sends as you.</p>
    <p><label><input type="checkbox" required /> Let these webhooks refuse deliveries</label></p>
  </div>
}

/** Sends one request, so a refusal stores nothing. A superuser is a field of the user, and outranks the role. */
export function setRole(id: string, role: string, before: string): Promise<unknown> {
  if (role !== "superuser" && before !== "superuser") return ask("user.set_role", { id, role })

  return ask("user.update", role === "superuser" ? { id, is_superuser: true } : { id, is_superuser: false, access_role: role })
}
