import type { Item, Page, Rule } from "../api"
import { happeningOf, listOf } from "../happenings"
import { JobStatus } from "../job-status"
import { useAnswer } from "../live"
import { Owner } from "../owner"
import { MissingData } from "../parameters"
import { Action, Change, Empty, ErrorNote, Hidden, hides, json, RefLink, useHeading, When } from "../parts"
import { place } from "../route"
import { may } from "../session"
import { useHeld } from "./held"
import { History } from "./history"
import { Says } from "./items"
import { OthersWork } from "./others-work"
import { askDelete, askPause, askResume, keepMessages } from "./rule-actions"
import { RuleForm } from "./rule-form"
import { LastMessages, UnmatchedSubjects } from "./rule-messages"
import { SendMessage } from "./rule-send"
import { TryRule } from "./rule-try"
import { agains, lengthInWords, RuleWords, sendsSignal } from "./rule-words"
import { counted } from "./rules"

const itemsShown = 20

export function RulePage({ id }: { id: string }) {
  const answer = useAnswer<Rule>("rule.get", { id }, counted)
  const r = answer.value, form = place.value.query.has("edit")
  useHeading(form ? undefined : r?.name)
  if (!r) return <Empty answer={answer} what="such rule" />
  if (form) return <RuleForm rule={r} />
  return <>
    {answer.error?.code === "not_found" && <ErrorNote error={answer.error} />}
    <div class="head">
      <h1>{r.name}</h1><span class="grow" />
      <SendMessage rule={r} />
      {r.active ? <Action needs="rule.pause" shortcut="p" act={() => askPause(r)}>Pause…</Action> : <Action needs="rule.resume" runsAs={r.running_user} main shortcut="p" act={() => askResume(r)}>Resume…</Action>}
      <Change entity="rule" runsAs={r.running_user} />
      <Action needs="rule.delete" runsAs={r.running_user} danger act={() => askDelete(r)}>Delete…</Action>
    </div>
    <Owner of={r} />
    <OthersWork user={r.running_user} />
    {r.data && <MissingData of={r} />}
    <p><RuleWords rule={r} /></p>
    {r.description && <p class="soft">{r.description}</p>}
    {!r.active && <Paused rule={r} />}
    {r.last_error_date && <div class="sheet pad failed"><h2>Last error, <When at={r.last_error_date} /></h2>{hides(r, "last_error") ? <Hidden /> : <pre class="bad">{r.last_error}</pre>}</div>}
    <div class="two">
      <div>
        <div class="sheet pad"><h2>Totals</h2><Counts rule={r} /></div>
        <div class="sheet pad later"><h2>Settings</h2><Settings rule={r} /></div>
      </div>
      {may("rule.test") && <TryRule rule={() => ({ id })} happening={happeningOf(r)} subjects={listOf(r.subject)} />}
    </div>
    <div class="head later"><h2>Its last messages</h2></div>
    <LastMessages id={id} />
    <UnmatchedSubjects rule={id} />
    {(!sendsSignal(r) || r.created > 0) && <>
      <div class="head later"><h2>Its latest items</h2><a class="text" href={"/items?rule=" + id}>All items</a><a class="text" href={"/runs?rule=" + id}>All runs</a></div>
      <Made id={id} />
    </>}
    <div class="sheet pad later"><h2>Who changed it</h2><History id={id} verbs={["created", "updated", "paused", "resumed", "deleted"]} /></div>
  </>
}

function Paused({ rule: r }: { rule: Rule }) {
  const warnings = r.note?.split("\n").slice(sendsSignal(r) && r.keep_messages ? 0 : 1)
  const ofItems = `${r.keep_messages ? "keeps new messages as items" : "drops new messages"}, and its queued items wait`
  return <div class="sheet pad note">
    <p>Paused{r.pause_reason && `: “${r.pause_reason}”`}. It {sendsSignal(r) ? "sends no signals" : ofItems} until it is resumed.</p>
    {warnings?.map(line => <p key={line}>Note: {line}.</p>)}
    {!r.keep_messages && <Action needs="rule.pause" act={() => keepMessages(r)}>Keep messages</Action>}
  </div>
}

function Counts({ rule: r }: { rule: Rule }) {
  const did: [string, number][] = sendsSignal(r) ? [["Signals sent", r.signaled ?? 0]]
    : [["Items made", r.created], ["Unfinished items", r.open], ["Items canceled by a message", r.canceled], ["Items suppressed after a cancellation", r.withheld]]
  const rows: [string, number][] = [["Messages that matched", r.matched], ...did, ["Messages that it failed on", r.failed]]
  return <dl>{rows.map(([name, n]) => <><dt>{name}</dt><dd>{n.toLocaleString("en")}</dd></>)}<dt>Last match</dt><dd><When at={r.last_matched_date} /></dd></dl>
}

function Settings({ rule: r }: { rule: Rule }) {
  const rows: [string, unknown][] = [
    ["Subject", <pre>{listOf(r.subject).join("\n")}</pre>],
    ["Condition", hides(r, "when") ? <Hidden /> : r.when && <pre>{r.when}</pre>],
    ["Key", hides(r, "key") ? <Hidden /> : r.key && <pre>{r.key}</pre>],
    ["If an item waits", !sendsSignal(r) && (r.key || r.at_most_every || r.again === "keep") && agains[r.again]],
    ["If an item runs", r.one_at_a_time && "the next one of its key waits for it"],
    ["Must start within", r.start_within && lengthInWords(r.start_within)],
    ["Canceled by", r.cancel_on.length > 0 && r.cancel_on.map(c => <pre>{[listOf(c.subject).join(" or "), c.when && `if ${c.when}`, c.key && `for the key ${c.key}`, c.holds && `(suppression window ${c.holds})`].filter(Boolean).join(" ")}</pre>)],
    ["If a deploy prunes it", r.cancel_on_prune && "its items are canceled"],
    ["Data", hides(r, "data") ? <Hidden /> : r.data ? <pre>{json(r.data)}</pre> : "the fields of the message"],
    ["Runs as", !sendsSignal(r) && <RefLink to={r.running_user} />],
  ]
  return <dl>{rows.map(([name, value]) => value ? <><dt>{name}</dt><dd>{value as string}</dd></> : null)}</dl>
}

function Made({ id }: { id: string }) {
  const answer = useAnswer<Page<Item>>("item.list", { rule: id, limit: itemsShown, brief: true }, ["item"])
  useHeld(answer, answer.value?.records)
  return <div class="sheet">
    {answer.value?.records.length
      ? <table>
        <thead><tr><th>Status</th><th>Due</th><th>Key</th><th class="num">Messages</th><th class="less says">Result or error</th></tr></thead>
        <tbody>{answer.value.records.map(item => <tr key={item.id}>
          <td><JobStatus of={item} /></td>
          <td><a href={"/items/" + item.id} data-row><When at={item.run_date_time} /></a></td>
          <td class="mono">{hides(item, "key") ? <Hidden /> : item.key}</td>
          <td class="num" data-label="messages">{(item.count ?? 1).toLocaleString("en")}</td>
          <td class="mono less says"><Says item={item} /></td>
        </tr>)}</tbody>
      </table>
      : <Empty answer={answer} what="items yet" />}
  </div>
}
