// Sends a real message from the page of a rule, and shows what the rules did with it.
import { useLayoutEffect, useRef, useState } from "preact/hooks"
import { ask, type Rule } from "../api"
import { Options } from "../fields"
import { listOf } from "../happenings"
import { Action, Dialog, Field, type Fields, Form, InputField, readData, RefLink } from "../parts"
import type { Sent } from "../records"
import { may } from "../session"
import { useShowMore } from "../show-more"
import { Does } from "./history"

const effectsShown = 12

/** The subjects on which a rule acts, without those that only Belfry sends. */
function subjectsOf(rule: Rule): string[] {
  const all = [rule, ...rule.cancel_on].flatMap(entry => listOf(entry.subject))
  return [...new Set(all)].filter(subject => !subject.startsWith("belfry."))
}

export function SendMessage({ rule }: { rule: Rule }) {
  const [open, setOpen] = useState(false)
  if (!subjectsOf(rule).length) return null

  return <>
    <Action needs="message.send" act={() => setOpen(true)}>Send a message…</Action>
    {open && <SendDialog rule={rule} close={() => setOpen(false)} />}
  </>
}

function SendDialog({ rule, close }: { rule: Rule; close: () => void }) {
  const [sent, setSent] = useState<Sent>()
  if (sent) return <Dialog title={titleOf(sent)} close={close}><Outcome sent={sent} close={close} /></Dialog>

  const subjects = subjectsOf(rule)
  const hasWildcard = subjects.some(subject => /[*>]/.test(subject))
  const send = async ({ subject = "", data = "", id = "", rule: only }: Fields) => {
    setSent(await ask<Sent>("message.send", { subject: subject.trim(), data: readData(data), id: id.trim() || undefined, rule: only || undefined }))
  }

  return <Dialog title="Send a message" close={close}>
    <p>The effects are real: rules make and cancel items, and functions run.</p>
    {!rule.active && <p><b>This rule is paused, and {rule.signal ? "sends no signals" : rule.keep_messages ? "its items wait until it is resumed" : "drops new messages"}.</b></p>}
    <Form manual="rules#send-messages-from-your-application" send={send} submit="Send" close={close}>{error => <>
      <InputField label="Subject" name="subject" error={error} hint={hasWildcard && "Replace * and > with words."} defaultValue={subjects[0]} list="subjects"
        class="mono" required autocomplete="off" autocapitalize="none" spellcheck={false} />
      <datalist id="subjects">{subjects.map(subject => <option key={subject} value={subject} />)}</datalist>
      <Field label="Data" name="data" error={error} hint={<>JSON, which rules read as <code>event</code>.</>}>
        <textarea name="data" class="mono" rows={4} spellcheck={false} placeholder={'{"id": 42}'} />
      </Field>
      <InputField label="Id" name="id" error={error} hint="Optional. A second message with the same subject and id reaches only the rules that missed the first." class="mono" autocomplete="off" />
      {may("rule.update")
        ? <Field label="Send it to" name="rule" error={error}><select name="rule"><Options of={{ [rule.id]: "only this rule", "": "all rules with this subject" }} chosen={rule.id} /></select></Field>
        : <p>All rules with this subject get the message.</p>}
    </>}</Form>
  </Dialog>
}

const effectsOf = (sent: Sent) => [...sent.created, ...sent.canceled, ...sent.other ?? []]

function titleOf(sent: Sent): string {
  if (sent.repeated) return "This message is a duplicate"

  return effectsOf(sent).length ? "The message is sent" : "No rule acted on the message"
}

function Outcome({ sent, close }: { sent: Sent; close: () => void }) {
  const { shown, more } = useShowMore(effectsOf(sent), effectsShown)
  const done = useRef<HTMLButtonElement>(null)
  useLayoutEffect(() => done.current!.focus(), [])

  return <div role="status">
    {sent.repeated && <p>It changed nothing. {shown.length > 0 && "The first message with this subject and id had these effects:"}</p>}
    {sent.original && !sent.repeated && <p>It is a duplicate, so only the rules that had missed it have acted.</p>}
    {!shown.length && !sent.repeated && <p>Check the subject, the rule’s condition, and whether the rule is paused.</p>}
    {shown.map(effect => <p class={effect.did === "failed" ? "bad" : ""}>
      <RefLink to={{ id: effect.rule, name: sent.names?.[effect.rule] }} /> <Does effect={effect} />
    </p>)}
    {more}
    {sent.dropped?.map(id => <p key={id}><RefLink to={{ id, name: sent.names?.[id] }} /> was paused, and dropped the message</p>)}
    <p class="buttons"><button ref={done} type="button" data-safe class="main" onClick={close}>Done</button></p>
  </div>
}
