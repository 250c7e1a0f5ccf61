// Deletes a user, and hands their work over to another one, after a preview.
import { useState } from "preact/hooks"
import { ApiError, ask } from "../api"
import { Options } from "../fields"
import { useAnswer } from "../live"
import { Action, count, Dialog, entityWord, ErrorNote, Field, Form, say } from "../parts"
import type { Roles, UserDeleted, UserToken, UserWork } from "../records"

const nobody = "-" // no user has this id

interface Props {
  id: string
  /** The deletion has begun or ended, and some work still names the user. */
  leftover?: boolean
  close: () => void
  done: () => void
}

export function DeleteUser({ id, leftover, close, done }: Props) {
  const [to, setTo] = useState("")
  const roles = useAnswer<Roles>("user.roles", {}, ["user"]).value?.roles ?? {}
  const others = Object.keys(roles).filter(user => user !== id).sort()

  const request = to === nobody ? { id } : { id, hand_over_to: to }
  const preview = useAnswer<UserDeleted>("user.delete", to ? { ...request, dry_run: true } : undefined)
  const work = preview.error ? undefined : preview.value?.work

  const send = async () => {
    if (!work) throw new ApiError("invalid", "Choose who takes over, and check the preview.", "hand_over_to")

    await untilDeleted(request)
    say(to === nobody ? `${id} is deleted` : `${id} is deleted, and ${to} has taken over`)
    close()
    done()
  }

  const submit = leftover ? "Hand over" : to === nobody ? "Delete" : "Hand over and delete"
  return <Dialog title={leftover ? `Hand over the work of ${id}` : `Delete ${id}?`} close={close}>
    <Form manual="roles#offboard-a-user" send={send} submit={submit} close={close} danger>{error => <>
      <Field label="Who takes over" name="hand_over_to" error={error} hint={!leftover && `${id} is logged out at once. You cannot undo this.`}>
        <select name="hand_over_to" onInput={event => setTo(event.currentTarget.value)}>
          <option value="">Choose a user…</option>
          <Options of={Object.fromEntries(others.map(user => [user, `${user} (${roles[user]})`]))} chosen={to} />
          {!leftover && <option value={nobody}>No successor</option>}
        </select>
      </Field>
      <ErrorNote error={preview.error} />
      {to && !work && !preview.error && <p class="soft">Counting…</p>}
      {work && <Preview id={id} to={to} work={work} reload={preview.reload} />}
    </>}</Form>
  </Dialog>
}

/** Each request hands over as much as fits some seconds. */
async function untilDeleted(request: object): Promise<void> {
  for (;;) {
    const { deleted, work } = await ask<UserDeleted>("user.delete", request)
    if (deleted) return
    say(`Handing over ${count(work!.items, "item")} and ${count(work!.runs, "run")}…`)
  }
}

function Preview({ id, to, work, reload }: { id: string; to: string; work: UserWork; reload: () => void }) {
  const counts = { schedule: work.triggers, rule: work.rules, webhook: work.hooks, item: work.items, "unfinished run": work.runs, approval: work.approvals }
  const moved = Object.entries(counts).filter(([, n]) => n > 0).map(([noun, n]) => count(n, noun)).join(", ")
  const unlisted = work.triggers + work.rules + work.hooks - work.records.length

  const revoke = async (token: UserToken) => {
    await ask("user.token_delete", { id: token.user, token: token.id })
    say(`The ${token.kind} of ${token.user} is revoked`)
    reload()
  }

  return <div class="field words" role="status">
    <p>{moved ? <>{to === nobody ? "Left without a user" : `${to} gets`}: <b>{moved}</b>.</> : "There is nothing to hand over."}</p>
    {work.shared_approvals > 0 && <p>Left to the other approvers: {count(work.shared_approvals, "approval")}.</p>}
    {work.records.length > 0 && <details open={work.records.length <= 5}>
      <summary>Schedules, rules and webhooks</summary>
      <ul>
        {work.records.map(r => <li key={r.id}>{r.name} <small>{entityWord(r.entity)}{r.file && `, from ${r.file}`}</small></li>)}
        {unlisted > 0 && <li>and {unlisted.toLocaleString("en")} more</li>}
      </ul>
    </details>}
    {work.tokens.length > 0 && <p>These tokens of {id} stop working: {work.tokens.map(token => `“${token.name ?? token.id}”`).join(", ")}.</p>}
    {work.tokens_for_others.length > 0 && <>
      <p>{id} made these for others, and may have a copy. They stay valid:</p>
      <ul>{work.tokens_for_others.map(token => <li key={token.id}>
        {titleOf(token)} <Action danger label={`Revoke the ${titleOf(token)} now`} act={() => revoke(token)}>Revoke now</Action>
      </li>)}</ul>
    </>}
    {work.warnings.length > 0 && <><p><b>To check</b></p>{work.warnings.map(warning => <p key={warning}>{warning}.</p>)}</>}
  </div>
}

const titleOf = (token: UserToken) => `${token.kind}${token.name ? ` “${token.name}”` : ""} of ${token.user}`
