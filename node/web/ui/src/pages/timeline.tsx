// The first page: four figures, what needs attention and what runs now, then what ran and what is due.
import { useState } from "preact/hooks"
import { overlay } from "../keys"
import { now, useAnswer, usePace } from "../live"
import { Action, Empty } from "../parts"
import { go, hoursIn, place, setQuery } from "../route"
import { Approvals } from "./approvals"
import { Attention } from "./attention"
import { HistoryBegins } from "./retention"
import { RunningNow } from "./running"
import type { TimelineView } from "../records"
import { Chart } from "./timeline-chart"
import { Figures } from "./timeline-figures"
import { Welcome } from "./welcome"

const spans: Record<string, string> = { "1": "1 h", "6": "6 h", "24": "24 h", "168": "7 days" }
const hour = 3_600_000

export function Timeline() {
  const hours = hoursIn(place.value.query.get("hours")) ?? 6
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
      <Figures timeline={shown} range={spans[String(hours)] ?? `${hours} h`} />
      <HistoryBegins from={input.since} />
      <Approvals />
      <div class="two first"><Attention /><RunningNow /></div>
      <div class="later" id="chart">{shown ? <Chart timeline={shown} /> : <Empty answer={answer} what="runs" />}</div>
    </Welcome>
  </>
}
