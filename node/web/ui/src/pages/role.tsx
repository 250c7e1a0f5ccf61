// The roles, and how a form chooses and changes one.
import { useState } from "preact/hooks"
import { type ApiError, ask } from "../api"
import { Options } from "../fields"
import { Field } from "../parts"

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

export function RoleField({ chosen, error }: { chosen?: string; error?: ApiError }) {
  const [role, setRole] = useState(chosen ?? "viewer")
  return <Field label="Role" name="role" error={error} hint={<>This person {roles[role]}. {(role === "editor" || role === "maintainer") && <b>{editorWarning}</b>}</>}>
    <select name="role" onInput={event => setRole(event.currentTarget.value)}><Options of={Object.fromEntries(Object.keys(roles).map(name => [name, name]))} chosen={role} /></select>
  </Field>
}

/** Sends one request, so a refusal stores nothing. A superuser is a field of the user, and outranks the role. Returns a warning, if any. */
export async function setRole(id: string, role: string, before: string): Promise<string | undefined> {
  if (role !== "superuser" && before !== "superuser") return (await ask<{ note?: string }>("user.set_role", { id, role })).note

  await ask("user.update", role === "superuser" ? { id, is_superuser: true } : { id, is_superuser: false, access_role: role })
  return undefined
}
