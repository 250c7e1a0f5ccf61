// The invitation of a person: a new user with a role, and a link that logs them in.
import { useRef, useState } from "preact/hooks"
import { afterStoring, ApiError, ask } from "../api"
import { Options } from "../fields"
import { Dialog, Field, type Fields, Form, InputField } from "../parts"
import type { Link, User } from "../records"
import { numberedId, userIdOf } from "../user-id"
import { RoleField } from "./role"
import { showLink } from "./secret"

const people = { "": "A new person", same: "The same person" }

/** A repeated create succeeds, so only a read tells whether the link would lead to another person's account. */
async function exists(id: string): Promise<boolean> {
  try {
    return (await ask<User>("user.get", { id })).id === id
  } catch (error) {
    if (error instanceof ApiError && error.code === "not_found") return false
    throw error
  }
}

/** Returns false if the id is that of a deleted user. */
async function create(id: string, fields: object): Promise<boolean> {
  try {
    await ask("user.create", { id, ...fields })
    return true
  } catch (error) {
    if (error instanceof ApiError && error.field === "restore") return false
    throw error
  }
}

/** Creates the user under the first numbered id that no user has had. */
async function createNumbered(id: string, fields: object): Promise<string> {
  for (let number = 2; ; number++) {
    const next = numberedId(id, number)
    if (!await exists(next) && await create(next, fields)) return next
  }
}

export function Invite({ close }: { close: () => void }) {
  const created = useRef({ asked: "", id: "" }) // if the link fails, the form is sent again
  const [name, setName] = useState("")
  const [deleted, setDeleted] = useState("")
  const id = userIdOf(name)
  const wasDeleted = !!id && id === deleted

  /** Returns the id of the new user, or "" if the form must ask who the person is. */
  const createUser = async ({ email, role, person }: Fields): Promise<string> => {
    const rights = role === "superuser" ? { is_superuser: true } : { access_role: role }
    const fields = { ...(name !== id && { name }), ...(email && { email }), ...rights }
    if (await exists(id)) throw new ApiError("already_exists", `${id} exists: choose another name, or make a link on that user’s page`, "id")

    if (wasDeleted && person !== "same") return createNumbered(id, fields)
    return await create(id, { ...fields, ...(wasDeleted && { restore: true }) }) ? id : ""
  }

  const send = async (fields: Fields) => {
    if (!id) throw new ApiError("invalid", "A login name needs the characters a to z or digits: add the name in Latin letters.", "id")

    const asked = JSON.stringify(fields)
    if (created.current.asked !== asked) {
      const user = await createUser(fields)
      if (!user) return setDeleted(id)
      created.current = { asked, id: user }
    }

    const link = await afterStoring(`The user ${created.current.id} is created`, ask<Link>("user.link", { id: created.current.id }))
    close()
    showLink(created.current.id, link)
  }

  const login = wasDeleted ? <>A deleted user has logged in as <b>{id}</b>.</> : <>The person logs in as <b>{id}</b>.</>
  return <Dialog title="Invite a person" close={close}>
    <Form manual="authentication#invite-a-person" send={send} submit="Create the link" close={close}>{error => <>
      <InputField label="Name" name="id" error={error} hint={id ? login : "Such as Ann Lee, or ann."}
        onInput={event => setName(event.currentTarget.value.trim())} required autofocus autocomplete="off" autocapitalize="none" spellcheck={false} />
      <InputField label="E-mail" name="email" error={error} hint="Belfry sends no mail: you pass the link on. You can leave it empty." type="email" autocomplete="off" />
      <RoleField error={error} />
      {wasDeleted && <div role="alert">
        <p class="warning">The user {id} was deleted, and approvals may still name that user. Is this the same person?</p>
        <Field label="Who is this?" name="person" error={error} hint={<>A new person gets another login name, such as <b>{numberedId(id, 2)}</b>. The same person can answer the approvals of {id} again.</>}>
          <select name="person"><Options of={people} /></select>
        </Field>
      </div>}
    </>}</Form>
  </Dialog>
}
