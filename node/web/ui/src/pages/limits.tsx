import { askAll, type Meta, type Page } from "../api"
import { useAnswer, useReloading } from "../live"
import { Action, count, Empty, RefLink, When } from "../parts"
import type { Limit } from "../records"
import { go, place } from "../route"
import { may } from "../session"
import { LimitForm, useLimits } from "./limit-form"
import { lengthInWords } from "./rule-words"

export function Limits() {
  return place.value.query.has("new") ? <LimitForm /> : <LimitList />
}

/** In ms. The use of a limit changes with each run, and a pause ends without an event. */
export const useEvery = 2000

/** "10 starts every second, and 5 more after a quiet time". */
function rateWords(rate: string, burst?: number): string {
  const [starts, period = ""] = rate.split("/")
  return `${count(Number(starts), "start")} every ${lengthInWords(period).replace(/^1 /, "")}${burst ? `, and ${burst.toLocaleString("en")} more after a quiet period` : ""}`
}

const bounds = (atOnce?: number, rate?: string, burst?: number) => [atOnce && `${count(atOnce, "run")} at once`, rate && rateWords(rate, burst)].filter(Boolean).join(" and ")

/** "At most 20 runs at once. For each data.shop, at most 2 starts every second." */
export function LimitWords({ limit: l }: { limit: Limit }) {
  const all = bounds(l.concurrency, l.rate, l.burst), each = bounds(l.group_concurrency, l.group_rate, l.group_burst)
  return <span class="words">
    {all ? `At most ${all}. ` : !each && "It sets no overall maximum. "}
    {l.group_by && <>{each ? "For each" : "Runs are scheduled fairly by"} <code>{l.group_by}</code>{each && `, at most ${each}`}.</>}
  </span>
}

/** The functions of a limit, or the first of them. */
export function FunctionsOf({ limit: { functions }, max = Infinity }: { limit: Limit; max?: number }) {
  return <>{functions.slice(0, max).map((f, n) => <>{n > 0 && ", "}<RefLink to={f} /></>)}{functions.length > max && ` and ${functions.length - max} more`}</>
}

function LimitList() {
  const answer = useAnswer<Page<Limit>>("limit.list", {}, ["limit"], askAll)
  const limits = (answer.value?.records ?? []).toSorted((a, b) => a.name.localeCompare(b.name))
  useReloading(answer, limits.length && useEvery)
  return <>
    <div class="head">
      <h1>Limits</h1><span class="soft" role="status">{answer.value && count(limits.length, "limit")}</span><span class="grow" />
      <Action needs="limit.create" main shortcut="n" act={() => go("/limits?new=1")}>New limit</Action>
    </div>
    <div class="sheet">
      {limits.length
        ? <table class="limits">
          <thead><tr><th>Limit</th><th class="less">Functions</th><th class="num">Running</th><th class="num">Waiting</th><th>Backlog</th></tr></thead>
          <tbody>{limits.map(l => <tr key={l.id}>
            <td><a href={"/limits/" + l.id} data-row><b>{l.name}</b></a><div class="soft"><LimitWords limit={l} /></div></td>
            <td class="less"><FunctionsOf limit={l} max={3} /></td>
            <td class="num" data-label="running">{l.use?.running.toLocaleString("en")}</td>
            <td class="num" data-label="waiting">{l.use?.waiting.toLocaleString("en")}</td>
            <td>
              {l.paused ? <div>paused{l.paused.until && <> until <When at={l.paused.until} away={false} /></>}</div> : !!l.paused_groups?.length && <div>{count(l.paused_groups.length, "group")} paused</div>}
              {l.use?.done_at && <>done about <When at={l.use.done_at} seconds={false} /></>}
            </td>
          </tr>)}</tbody>
        </table>
        : <Empty answer={answer} what="limits">There is no limit yet. A limit says how many runs of some functions run at once, and how often they start. Use one for a service that allows only so many requests.</Empty>}
    </div>
  </>
}

/** On the page of a function: its limit, or the offer to make one. */
export function LimitOf({ f }: { f: Meta }) {
  const limits = useLimits(), limit = limits?.find(l => l.functions.some(other => other.id === f.id))
  return <div class="sheet pad later"><h2>Its limit</h2>
    <p class="first last">{limit
      ? <><RefLink to={limit} />: <LimitWords limit={limit} /></>
      : !limits ? "…" : <>None: its runs start as soon as an executor is free. {may("limit.create") && <a class="text" href={"/limits?new=1&function=" + f.id}>Set a limit</a>}</>}</p>
  </div>
}
