// A run has three times. The list of runs shows the one by which it is filtered.
import type { Run } from "../api"
import { PastChoice, pastFilter } from "../list"
import { place, setQuery } from "../route"

/** A column in place of "Due". */
export interface OtherTime { title: string; of: (run: Run) => string | undefined }

/** since and until name the filters of run.list. */
const times = {
  due: { title: "Due", since: "due_after", until: "due_before", of: (run: Run) => run.scheduled_for },
  created: { title: "Created", since: "since", until: "until", of: (run: Run) => run.created_date },
  ended: { title: "Ended", since: "ended_since", until: "ended_until", of: (run: Run) => run.modified_date }, // when its end was stored
  marked: { title: "On the timeline", since: "since", until: "until", of: (run: Run) => run.status === "Failed" ? run.modified_date : run.created_date },
}

function chosen(): keyof typeof times {
  const { query } = place.value
  const by = query.get("by")
  if (by === "due" || by === "created" || by === "ended" || by === "marked") return by

  // Failures and statistics count a run when it ends.
  return query.get("status") === "Failed" || query.has("failure") || query.has("in_stats") ? "ended" : "due"
}

export const otherTime = (): OtherTime | undefined => place.value.query.has("range") ? times[chosen()] : undefined

export function timeFilter(): Record<string, string | boolean> {
  const { since, until } = pastFilter()
  const time = times[chosen()]
  return { ...since && { [time.since]: since }, ...until && { [time.until]: until }, ...since && time === times.marked && { in_timeline: true } }
}

export function TimeChoice() {
  return <>
    <PastChoice />
    {place.value.query.has("range") && <select aria-label="Which time" value={chosen()} onChange={event => setQuery({ by: event.currentTarget.value, cursor: "" })}>
      {Object.entries(times).map(([name, { title }]) => <option key={name} value={name}>{title} then</option>)}
    </select>}
  </>
}
