// The single sign-on accounts that log in as one user.
import { ask } from "../api"
import { useAnswer } from "../live"
import { Action, askFirst, type Fields, InputField, say } from "../parts"
import type { Identities, IdentityChange } from "../records"
import { may, session } from "../session"

export function UserIdentities({ id }: { id: string }) {
  const identities = useAnswer<Identities>("user.identity_list", may("user.identity_list") ? { id } : undefined, ["user"]).value?.identities
  if (!identities || !identities.length && !session.value!.oidc) return null
  return <>
    <div class="head later">
      <h2>Single sign-on</h2><span class="grow" />
      <Action act={() => askLink(id)}>Link an identity…</Action>
    </div>
    <div class="sheet">
      {identities.length
        ? <table>
          <thead><tr><th>Identity</th><th>From</th><th><span class="unseen">Unlink</span></th></tr></thead>
          <tbody>{identities.map(({ identity, linked }) => <tr key={identity}>
            <td><code>{identity}</code></td>
            <td>{linked ? "linked by a superuser" : "its first login created this user"}</td>
            <td class="num">{linked && <Action danger label={`Unlink ${identity}`} act={() => askUnlink(id, identity)}>Unlink…</Action>}</td>
          </tr>)}</tbody>
        </table>
        : <p class="pad soft">No account of your organization logs in as {id}.</p>}
    </div>
  </>
}

const withNote = (text: string, { note }: IdentityChange) => note ? `${text}; ${note}` : text

function askLink(id: string): void {
  const link = async ({ identity }: Fields) => {
    const done = await ask<IdentityChange>("user.identity_link", { id, identity: identity!.trim() })
    say(withNote(`${done.identity} logs in as ${id}`, done))
  }
  askFirst({
    manual: "sso#link-an-identity-to-an-existing-user",
    title: `Link an identity to ${id}`, yes: "Link", act: link, says: `The account gets all rights of ${id}. Take the code only from that person.`,
    fields: error => <InputField label="Identity" name="identity" error={error} required autofocus autocomplete="off" autocapitalize="none" spellcheck={false}
      hint="The code that the person’s refused login shows, or the user that their first login has created." />,
  })
}

function askUnlink(id: string, identity: string): void {
  const unlink = async () => {
    const done = await ask<IdentityChange>("user.identity_unlink", { id, identity })
    say(withNote(`${identity} no longer logs in as ${id}`, done))
  }
  askFirst({ manual: "sso#link-an-identity-to-an-existing-user", title: `Unlink ${identity} from ${id}?`, yes: "Unlink", no: "Keep it", danger: true, act: unlink, says: "The sessions that began with it end at once. The user’s tokens stay." })
}
