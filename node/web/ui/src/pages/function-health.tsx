// The health of functions: runs, failure rate, median and p95, against the period before.
import { useComputed } from "@preact/signals"
import { ask } from "../api"
import { now, useAnswer, useLast } from "../live"
import type { HealthRow, HealthSum, HealthView } from "../records"
import { place } from "../route"
import { span } from "../time"

export const periods: Record<string, string> = { "1h": "The last hour", "": "The last 24 hours", "168h": "The last 7 days", "720h": "The last 30 days" }

interface Measure {
  title: string
  /** Undefined if the runs do not tell. */
  value(sum: HealthSum): number | undefined
  format(value: number): string
  /** The filter of the runs behind a value. */
  runs?: string
}

export const measures: Record<string, Measure> = {
  runs: { title: "Runs", value: sum => sum.runs, format: runs => runs.toLocaleString("en"), runs: "" },
  failed: { title: "Failure rate", value: sum => sum.runs ? sum.failed / sum.runs : undefined, format: percent, runs: "&status=Failed" },
  median: { title: "Median", value: sum => sum.median_ms || undefined, format: span },
  p95: { title: "p95", value: sum => sum.p95_ms || undefined, format: span },
}

/** Says 0 % only for none, and 100 % only for all. */
function percent(share: number): string {
  if (share > 0 && share < 0.001) return "< 0.1 %"
  return (share < 1 ? Math.min(99.9, Math.round(share * 1000) / 10) : 100) + " %"
}

async function askAllPages(name: string, input: object, signal: AbortSignal): Promise<HealthView> {
  const view = await ask<HealthView>(name, input, signal)

  while (view.next) {
    const page = await ask<HealthView>(name, { ...input, cursor: view.next }, signal)
    view.functions.push(...page.functions)
    view.next = page.next
  }
  return view
}

const minuteMs = 60_000

/** The health in the period of the address. The node reads all runs of two periods, so this asks once a minute, and not at each change. */
export function useHealth() {
  const minute = useComputed(() => Math.floor(now.value / minuteMs)).value
  const period = place.value.query.get("period") ?? ""
  const hours = period && Object.hasOwn(periods, period) ? parseInt(period) : 24
  const since = new Date((minute - hours * 60) * minuteMs).toISOString()

  const answer = useAnswer<HealthView>("function.health", { since }, [], askAllPages)
  const view = useLast(answer)
  return { view, error: answer.error, byFunction: new Map(view?.functions.map(row => [row.function.id, row])) }
}

/** A cell for each measure. A function without a row had no runs in either period. */
export function HealthCells({ view, row }: { view?: HealthView; row?: HealthRow }) {
  if (!view || !row) return <>{Object.keys(measures).map(name => <td key={name} class="num"><span class="soft">{view ? "–" : "…"}</span></td>)}</>

  const runs = `/runs?function=${row.function.id}&in_stats=true&range=between&since=${view.since}&until=${view.until}`

  return <>{Object.entries(measures).map(([name, measure]) => {
    const current = measure.value(row.current)
    const previous = row.previous && measure.value(row.previous)
    const text = current === undefined ? "–" : measure.format(current)

    return <td key={name} class="num health" data-label={measure.title.toLowerCase()}>
      {current && measure.runs !== undefined ? <a class={name === "failed" ? "bad" : ""} href={runs + measure.runs}>{text}</a> : text}
      {previous !== undefined && <div><small>before: {measure.format(previous)}</small></div>}
    </td>
  })}</>
}
