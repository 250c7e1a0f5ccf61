// Why a message led to nothing: what a rule did with its last ones, and the subjects on which no rule has acted.
import { useAnswer, useReloading } from "../live"
import { Empty, json, RefLink, When } from "../parts"
import type { RuleMessages, Unmatched } from "../records"
import { Does } from "./history"
import { HistoryBegins } from "./retention"

export function LastMessages({ id }: { id: string }) {
  const answer = useAnswer<RuleMessages>("rule.messages", { id }, ["message"])
  const cut = answer.value?.history_since
  return <div class="sheet">
    {cut && <div class="pad bare"><HistoryBegins /></div>}
    {answer.value?.messages.length
      ? <table>
        <thead><tr><th>When</th><th>Message</th><th>The rule</th></tr></thead>
        <tbody>{answer.value.messages.map(m => <tr key={m.place}>
          <td><When at={m.time} /></td>
          <td class="mono">{m.subject}{m.data != null && <MessageData data={m.data} />}</td>
          <td>{m.more && <div>canceled {m.more} more</div>}{m.effects.map(e => <div class={e.did === "failed" ? "bad" : ""}><Does effect={e} /></div>)}</td>
        </tr>)}</tbody>
      </table>
      : <Empty answer={answer} what={cut ? "messages since then" : "messages yet"} />}
  </div>
}

const summaryMax = 120 // characters

function MessageData({ data }: { data: unknown }) {
  const text = JSON.stringify(data)
  if (text.length <= summaryMax) return <small class="why">{text}</small>

  return <details class="message"><summary><small>{text.slice(0, summaryMax)}…</small></summary><pre>{json(data)}</pre></details>
}

const unmatchedEvery = 5000 // ms; such a message stores nothing, so no change tells of it

/** With rule, it leaves out the subjects of other rules. */
export function UnmatchedSubjects({ rule }: { rule?: string }) {
  const answer = useAnswer<Unmatched>("message.unmatched", {}, ["rule"])
  useReloading(answer, unmatchedEvery)
  const subjects = answer.value?.subjects.filter(s => !rule || !s.rule || s.rule.id === rule)
  if (!subjects?.length) return null
  return <>
    <div class="head later"><h2>Messages that no rule matched</h2><span class="soft">Of the last day. A restart empties this list.</span></div>
    <div class="sheet"><table>
      <thead><tr><th>Subject</th><th class="num">Messages</th><th>Last</th><th>Why</th></tr></thead>
      <tbody>{subjects.map(s => <tr key={s.subject}>
        <td class="mono">{s.subject}</td>
        <td class="num" data-label="messages">{s.count.toLocaleString("en")}</td>
        <td><When at={s.last} /></td>
        <td>{s.rule ? <><RefLink to={s.rule} /> has this subject: its condition was false, or it was not active</> : "No rule has this subject"}</td>
      </tr>)}</tbody>
    </table></div>
  </>
}
