// The stored secrets and variables, and the names that still need a value.
import { useState } from "preact/hooks"
import { ask } from "../api"
import { Search } from "../list"
import { useAnswer } from "../live"
import { Action, askFirst, count, Empty, say, When } from "../parts"
import type { Secret, Secrets as SecretList } from "../records"
import { place } from "../route"
import { askNewSecret, whoCanRead } from "./secret-form"
import { askRekey, Rekey } from "./secret-rekey"
import { UsedBy, usersOf } from "./used-by"
import { VariableList } from "./variable-list"
import { fileWins, Problems, SetValue, useVariables } from "./variables"

export function Secrets() {
  const answer = useAnswer<SecretList>("secret.list", {}, ["secret", "function", "hook"])
  const checked = useVariables({}).value
  const inFiles = new Set(checked?.variables.filter(v => v.in_file).map(v => v.name))
  const [rekeys, setRekeys] = useState(0)
  const currentKey = answer.value?.key_id

  const sought = (place.value.query.get("name") ?? "").trim().toLowerCase()
  const fits = ({ name }: { name: string }) => name.toLowerCase().includes(sought)
  const secrets = answer.value?.secrets.filter(fits)
  return <>
    <div class="head">
      <h1>Secrets</h1><span class="soft" role="status">{secrets && count(secrets.length, "secret")}</span><span class="grow" />
      <Search label="Name" />
      {currentKey && <Action needs="secret.rekey" act={() => askRekey(() => setRekeys(n => n + 1))}>Rekey…</Action>}
      <Action needs="secret.set" main shortcut="n" act={() => askNewSecret()}>New secret</Action>
    </div>
    <p>A function gets the secrets that its settings name. <b>{whoCanRead}</b></p>
    {rekeys > 0 && <Rekey key={rekeys} ended={answer.reload} />}
    <Problems variables={checked?.variables.filter(fits)} named />
    {!!checked?.more && <p class="soft">Warnings may be missing for {count(checked.more, "name")}: see the pages of their functions.</p>}
    <div class="sheet">
      {secrets?.length
        ? <table>
          <thead><tr><th>Name</th><th>Used by</th><th>Changed</th><th><span class="unseen">Actions</span></th></tr></thead>
          <tbody>{secrets.map(secret => <Row key={secret.name} secret={secret} currentKey={currentKey} inFile={inFiles.has(secret.name)} />)}</tbody>
        </table>
        : <Empty answer={answer} what="secrets">{sought ? "No secret has this in its name." : "A secret is an API key or a password for a function or a webhook. There is none yet."}</Empty>}
    </div>
    <VariableList sought={sought} inFiles={inFiles} />
  </>
}

function Row({ secret, currentKey, inFile }: { secret: Secret; currentKey?: string; inFile: boolean }) {
  return <tr>
    <td>
      <span class="mono" data-row tabIndex={-1}>{secret.name}</span>
      {secret.unreadable && <div class="bad">Belfry cannot decrypt it: set it again.</div>}
      {secret.key_id !== currentKey && !secret.unreadable && <div class="soft">It is encrypted with an older key, until a rekey.</div>}
      {inFile && <div class="bad">{fileWins}</div>}
    </td>
    <td data-label="used by"><UsedBy of={secret} /></td>
    <td><When at={secret.modified_date} /> <small>by {secret.modified_by}</small></td>
    <td><div class="buttons">
      <SetValue name={secret.name} stored={!secret.unreadable} />
      <Action needs="secret.delete" danger label={`Delete ${secret.name}`} act={() => askDelete(secret)}>Delete…</Action>
    </div></td>
  </tr>
}

function askDelete(secret: Secret): void {
  const force = usersOf(secret).length > 0 // only after the dialog has named them
  const act = async () => {
    await ask("secret.delete", { name: secret.name, force })
    say(`${secret.name} is deleted`)
  }
  askFirst({
    manual: "secrets",
    title: `Delete ${secret.name}?`, yes: force ? "Delete it anyway" : "Delete", no: "Keep it", danger: true, act,
    says: <>{force && <>It is used by <UsedBy of={secret} />. Runs and deliveries that need it fail. </>}You cannot get its value back.</>,
  })
}
