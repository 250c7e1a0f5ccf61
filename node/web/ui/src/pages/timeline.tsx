// The first page: what needs attention and what runs now, then what ran and what is due.
import { useState } from "preact/hooks"
import { overlay } from "../keys"
import { now, useAnswer, usePace } from "../live"
import { Action, count, Empty } from "../parts"
import { go, place, setQuery } from "../route"
import { moment, timeOfDay } from "../time"
import { Approvals } from "./approvals"
import { Attention } from "./attention"
import { cutAt, HistoryBegins } from "./retention"
import { RunningNow } from "./running"
import type { TimelineView } from "../records"
import { Chart } from "./timeline-chart"
import { Welcome } from "./welcome"

const spans: Record<string, string> = { "1": "1 h", "6": "6 h", "24": "24 h", "168": "7 days" }
const hour = 3_600_000

export function Timeline() {
  const hours = Number(place.value.query.get("hours") ?? 6)
  const step = Math.max(10_000, hours * hour / 150)
  const middle = Math.ceil(now.value / step) * step // the window moves on by whole steps
  const input = { since: new Date(middle - hours * hour).toISOString(), until: new Date(middle + hours * hour).toISOString() }
  const answer = useAnswer<TimelineView>("run.timeline", input, ["run", "item", "trigger"])
  const [last, setLast] = useState<TimelineView>()
  if (answer.value && answer.value !== last) setLast(answer.value)
  const shown = answer.value ?? last
  usePace(shown && shown.runs + shown.due_items)
  return <>
    <div class="head">
      <h1>Timeline</h1><span class="grow" />
      <select aria-label="Hours before and after now" value={String(hours)} onChange={event => setQuery({ hours: event.currentTarget.value })}>
        {Object.entries(spans).map(([value, text]) => <option key={value} value={value}>{text}</option>)}
      </select>
      <button type="button" onClick={() => { overlay.value = "find" }}>Search <kbd>/</kbd></button>
      <Action needs="trigger.create" main shortcut="n" act={() => go("/schedules?new=1")}>New schedule</Action>
    </div>
    <Welcome timeline={shown}>
      {shown && <Summary timeline={shown} hours={hours} />}
      <HistoryBegins from={input.since} />
      <Approvals />
      <div class="two first"><Attention /><RunningNow /></div>
      <div class="later">{shown ? <Chart timeline={shown} /> : <Empty answer={answer} what="runs" />}</div>
    </Welcome>
  </>
}

function Summary({ timeline: t, hours }: { timeline: TimelineView; hours: number }) {
  const range = spans[String(hours)] ?? `${hours} h`
  const runs = `/runs?range=between&since=${t.since}&until=${t.until}`, all = <a class="text" href={runs + "&by=created"}>{count(t.runs, "run")}</a>
  const failed = <a class="text" href={runs + "&status=Failed"}>{t.failed.toLocaleString("en")}</a>
  const past = t.older ? <>{all} began and {failed} failed</> : !t.runs ? "Nothing ran" : t.failed ? <>{failed} of {all} failed</> : <>{all} and no failure</>
  const items = t.due_items > 0 && <a class="text" href={`/items?status=Queued&due=between&due_before=${t.until}`}>{count(t.due_items, "scheduled item")}</a>
  const due = !t.due ? "Nothing is due" : <>{items && t.due === t.due_items ? items : count(t.due, "run")} {t.due === 1 ? "is" : "are"} due</>
  const begin = t.busiest ? Math.floor(+new Date(t.busiest.from) / t.step_ms) * t.step_ms : 0
  const busiest = t.busiest && t.busiest.count > 1 ? `; the busiest time is ${moment(begin, now.peek())} to ${timeOfDay(begin + t.step_ms)}, with ${t.busiest.count.toLocaleString("en")}` : ""
  const cut = cutAt.value > t.since
  return <p class="soft">{past} {cut ? "since history begins" : "in the last " + range}. {due} in the next {range}{items && t.due > t.due_items && <>, {items} among them</>}{busiest}.</p>
}
