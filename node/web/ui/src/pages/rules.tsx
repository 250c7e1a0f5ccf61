import { askAll, type Page, type Rule } from "../api"
import { Search } from "../list"
import { useAnswer } from "../live"
import { Action, count, Empty, Hidden, When } from "../parts"
import { go, place, setQuery } from "../route"
import { may } from "../session"
import { askPause, askResume } from "./rule-actions"
import { RuleForm, starters } from "./rule-form"
import { UnmatchedSubjects } from "./rule-messages"
import { RuleWords } from "./rule-words"

export function Rules() {
  const { query } = place.value
  return query.has("new") ? <RuleForm key={query.get("new")} starter={query.get("new")!} /> : <RuleList />
}

/** The entities whose events change the counts of a rule. */
export const counted = ["rule", "message", "item"]

function RuleList() {
  const answer = useAnswer<Page<Rule>>("rule.list", {}, counted, askAll)
  const words = (place.value.query.get("name") ?? "").toLowerCase().split(/\s+/)
  const matches = (r: Rule) => words.every(word => [r.name, r.subject, r.when, r.signal, (r.function ?? r.automation)?.name, !r.active && "paused"].join(" ").toLowerCase().includes(word))
  const runs = place.value.query.get("function")
  const all = answer.value?.records ?? [], rules = all.filter(r => matches(r) && (!runs || (r.function ?? r.automation)?.id === runs)).sort((a, b) => a.name.localeCompare(b.name))
  return <>
    <div class="head">
      <h1>Rules</h1><span class="soft" role="status">{answer.value && count(rules.length, "rule")}</span><span class="grow" />
      {runs && <button type="button" onClick={() => setQuery({ function: "" })}>Of one function <span aria-hidden="true">✕</span></button>}
      <Search label="Name, subject, function…" />
      <Action needs="rule.create" main shortcut="n" act={() => go("/rules?new=1")}>New rule</Action>
    </div>
    <div class="sheet">
      {rules.length
        ? <table class="rules">
          <thead><tr><th>Rule</th><th class="num">Matched</th><th class="num">Unfinished</th><th class="num">Failed</th><th class="less">Last match</th><th>Active</th></tr></thead>
          <tbody>{rules.map(rule => <Row key={rule.id} rule={rule} />)}</tbody>
        </table>
        : <Empty answer={answer} what="rules">{all.length ? "No rule matches this search." : "There is no rule yet. A rule runs a function when something happens: a message comes, a schedule fails, a function completes."}</Empty>}
    </div>
    <UnmatchedSubjects />
    {may("rule.create") && <div class="sheet pad later">
      <h2>Start from an example</h2>
      {Object.entries(starters).map(([name, { title }]) => <div class="line" key={name}><a class="text" href={"/rules?new=" + name}>{title}</a></div>)}
    </div>}
  </>
}

function Row({ rule: r }: { rule: Rule }) {
  return <tr>
    <td>
      <a href={"/rules/" + r.id} data-row><b>{r.name}</b></a>{!r.active && <small> paused, {r.keep_messages ? "keeps" : "drops"} messages{r.pause_reason && `: “${r.pause_reason}”`}</small>}
      <div><RuleWords rule={r} /></div>
      {r.last_error_date && <small class="bad why">✕ Last error, <When at={r.last_error_date} away={false} />: {r.last_error ?? <Hidden />}</small>}
    </td>
    <td class="num" data-label="matched">{r.matched.toLocaleString("en")}</td>
    <td class="num" data-label="unfinished">{r.open.toLocaleString("en")}</td>
    <td class="num" data-label="failed">{r.failed.toLocaleString("en")}</td>
    <td class="less"><When at={r.last_matched_date} /></td>
    <td><Action needs="rule.pause" runsAs={r.active ? undefined : r.running_user} on={r.active} label={`${r.name} is active`} shortcut="p" act={() => r.active ? askPause(r) : askResume(r)} /></td>
  </tr>
}
