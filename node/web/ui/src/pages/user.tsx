// One user: the role, and the tokens, sessions and links with which they log in.
import { useState } from "preact/hooks"
import { ask, askAll } from "../api"
import { Options } from "../fields"
import { useAnswer } from "../live"
import { Action, askFirst, Empty, Field, type Fields, InputField, say, sentenceOf, useHeading, When } from "../parts"
import type { Hook, Link, NewTokenInfo, TokenInfo, Tokens, User } from "../records"
import { go } from "../route"
import { may, me, session } from "../session"
import { UserIdentities } from "./identities"
import { logOut } from "./login"
import { NoAccess } from "./no-access"
import { RoleField, setRole } from "./role"
import { showLink, showSecret } from "./secret"
import { readScope, ScopeFields, scopeInWords } from "./token-scope"
import { DeleteUser } from "./user-delete"
import { OpenNote, useRoles } from "./users"

export function UserPage({ id }: { id: string }) {
  const { user, role: myRole, logged_in } = session.value!, own = id === user, manages = own || may("user.set_role")
  const answer = useAnswer<Tokens>("user.token_list", manages ? { id } : undefined, ["user"]), tokens = answer.value?.tokens
  const role = useRoles()?.[id] ?? (own ? myRole : undefined)
  const person = useAnswer<User>("user.get", { id }, [id]).value
  const [deleting, setDeleting] = useState(false)
  useHeading(id)
  if (!manages) return <NoAccess />
  if (!tokens) return <Empty answer={answer} what="such user" />
  return <>
    <div class="head">
      <h1>{id}</h1><span class="soft">{own && "you, "}role {role}</span><span class="grow" />
      <Action needs="user.set_role" shortcut="e" disabled={!role} act={() => askRole(id, role!)}>Change the role…</Action>
      <Action act={async () => showLink(id, await ask<Link>("user.link", { id }))}>New login link</Action>
      <Action main shortcut="n" act={() => askToken(id)}>New token…</Action>
      {own && logged_in && <Action act={logOut}>Log out</Action>}
      {!own && <Action needs="user.delete" danger act={() => setDeleting(true)}>Delete the user…</Action>}
    </div>
    {person && <p class="words">{person.name !== id && person.name} {person.email}</p>}
    <OpenNote />
    <p class="soft">A token is the password for the web UI, the command line and programs. A session is a browser that is logged in. A link logs in one browser, once.</p>
    <div class="sheet">
      {tokens.length
        ? <table>
          <thead><tr><th>Kind</th><th>Name</th><th>Created</th><th>Expires</th><th><span class="unseen">Delete</span></th></tr></thead>
          <tbody>{tokens.map(token => <tr key={token.id}>
            <td class="whole">{token.kind}</td>
            <td title={token.name}>{nameOf(token)}{token.only && <div><small>{scopeInWords(token) && `for ${scopeInWords(token)}: `}only {token.only.join(", ")}</small></div>}</td>
            <td data-label="made"><When at={token.created_date} away={false} seconds={false} /> <small>by {token.created_by}</small></td>
            <td data-label="ends">{token.expires ? <When at={token.expires} seconds={false} /> : "never"}</td>
            <td class="num"><Action danger label={`Delete the ${titleOf(token)}`} act={() => askDelete(id, token)}>Delete…</Action></td>
          </tr>)}</tbody>
        </table>
        : <Empty answer={answer} what="tokens, sessions or links" />}
    </div>
    <UserIdentities id={id} />
    {deleting && <DeleteUser id={id} close={() => setDeleting(false)} done={() => go("/users")} />}
  </>
}

/** A session is named after its browser's User-Agent, which names other browsers too. The first of each list counts. */
function nameOf({ kind, name = "" }: TokenInfo): string {
  const browser = ["Edg", "Firefox", "Chrome", "Safari"].find(word => name.includes(word)), system = ["iPhone", "iPad", "Android", "Windows", "Mac", "Linux"].find(word => name.includes(word))
  return kind === "session" && browser && system ? `${browser.replace("Edg", "Edge")} on ${system}` : name
}

const titleOf = (token: TokenInfo) => token.name ? `${token.kind} “${nameOf(token)}”` : token.kind

async function askRole(id: string, before: string): Promise<void> {
  const hooks = (await askAll<Hook>("hook.list", {})).records.filter(hook => hook.sender.id === id)
  const change = async ({ role }: Fields) => {
    await setRole(id, role!, before)
    say(`${id} has the role ${role}`)
  }
  const says = id === session.value!.user && "This is your own role. Only another superuser can give it back to you."
  askFirst({ manual: "roles#choose-a-role", title: `Change the role of ${id}`, says, yes: "Change the role", act: change, fields: error => <RoleField chosen={before} hooks={hooks} error={error} /> })
}

const lifetimes = { "": "never", "30d": "in 30 days", "90d": "in 90 days", "365d": "in a year" }

function askToken(id: string): void {
  const create = async (fields: Fields) => {
    const { name, expires } = fields
    const made = await ask<NewTokenInfo>("user.token_create", { id, name, ...readScope(fields), ...(expires && { expires }) })
    const { token, only, note } = made
    const scope = scopeInWords(made)
    showSecret(`The new token of ${id}`, token, only
      ? <>It may call only {only.join(", ")}{scope && `, for ${scope}`}. {note && <b class="bad">{sentenceOf(note)} </b>}
        Over NATS, it has the subject prefix <code>{made.subject_prefix}</code> and the inbox prefix <code>{made.inbox_prefix}</code>.</>
      : <>Keep it in a password manager, as the password for the name <b>{id}</b>.</>)
  }
  askFirst({
    manual: "authentication#create-and-revoke-tokens",
    title: `New token for ${id}`, yes: "Create the token", act: create,
    fields: error => <>
      <InputField label="What it is for" name="name" error={error} required autofocus autocomplete="off" defaultValue={id === me() ? "password manager" : ""} />
      <Field label="Expires" name="expires" error={error}><select name="expires"><Options of={lifetimes} /></select></Field>
      <ScopeFields error={error} />
    </>,
  })
}

function askDelete(id: string, token: TokenInfo): void {
  const remove = async () => {
    await ask("user.token_delete", { id, token: token.id })
    say(`The ${token.kind} is deleted`)
  }
  askFirst({ manual: "authentication#create-and-revoke-tokens", title: `Delete the ${titleOf(token)} of ${id}?`, yes: "Delete", no: "Keep it", danger: true, act: remove, says: "It stops working at once. A browser or program that uses it is logged out." })
}
