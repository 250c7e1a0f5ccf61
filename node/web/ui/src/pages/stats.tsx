// How often a schedule or a function succeeds, and how long its runs take: a sentence and a small chart.
import { now, useAnswer, usePace } from "../live"
import { count, Empty } from "../parts"
import { dayAndTime, midnight, moment, span } from "../time"
import type { StatsStep, StatsView } from "../records"
import { HistoryBegins } from "./retention"

const days = 30, day = 86_400_000

/** Midnight here, so that each day of the chart is one of the viewer's. */
const firstDay = () => midnight(now.value, 1 - days)

/** Of a schedule or a function: filter names it, as for run.list. */
export function Stats({ filter }: { filter: { trigger?: string; function?: string } }) {
  const runs = (since: string, until: string) => `/runs?${new URLSearchParams(filter)}&in_stats=true&range=between&since=${since}&until=${until}`
  const answer = useAnswer<StatsView>("run.stats", { ...filter, since: firstDay() }, ["run", "item"]), stats = answer.value
  usePace(stats && stats.completed + stats.failed)
  return <div class="sheet pad later stats">
    <div>
      <h2>Last {days} days</h2>
      <HistoryBegins from={firstDay()} />
      {stats?.steps.length
        ? <>
          <p><Rate of={stats} runs={runs(stats.since, stats.until)} />. {stats.slowest_run && took(stats)}</p>
          <p><small>Canceled runs, reruns and test runs do not count.</small></p>
        </>
        : <Empty answer={answer} what="runs">No run ended in this period.</Empty>}
    </div>
    {stats && stats.steps.length > 0 && <Chart stats={stats} runs={runs} />}
  </div>
}

/** "97 % of 312 runs succeeded, 9 failed". Only all of them are 100 %, and only none 0 %. */
function Rate({ of: { completed, failed }, runs }: { of: StatsView; runs: string }) {
  const percent = completed / (completed + failed) * 100, all = <a href={runs}>{count(completed + failed, "run")}</a>
  if (!failed || !completed) return <>{completed + failed > 1 && "All "}{all} {failed ? "failed" : "succeeded"}</>
  return <>{percent > 99 ? Math.floor(percent * 10) / 10 : Math.max(1, Math.round(percent))} % of {all} succeeded, <a href={runs + "&status=Failed"}>{failed.toLocaleString("en")} failed</a></>
}

function took({ completed, failed, typical_ms, slowest_ms, slowest_run }: StatsView) {
  const slowest = <a href={"/runs/" + slowest_run}>{span(slowest_ms)}</a>
  return completed + failed === 1 ? <>It took {slowest}.</> : <>A run typically takes <span class="whole">{span(typical_ms)}</span>; the slowest took {slowest}.</>
}

const height = 44, least = 3

/** A bar for each day, or for each shorter step of a young schedule: as high as its runs took long, and as red as they failed. A click opens them. */
function Chart({ stats: { steps, step_ms, until, failed }, runs }: { stats: StatsView; runs: (since: string, until: string) => string }) {
  const slots = step_ms < day ? 32 : days // the last one is now
  const highest = Math.max(...steps.map(step => step.typical_ms)), last = +new Date(until)
  const place = (step: StatsStep) => Math.max(0, slots - 1 - Math.floor((last - +new Date(step.from)) / step_ms))
  const named = (at: number) => step_ms < day ? moment(at, now.peek(), false) : dayAndTime(at + day / 2).replace(/ \d\d:\d\d$/, "") // clocks may have changed since
  const said = (step: StatsStep) => `${named(+new Date(step.from))}: ${count(step.completed + step.failed, "run")}${step.failed ? `, ${step.failed} failed` : ""}${step.typical_ms ? `, typically ${span(step.typical_ms)}` : ""}`
  return <figure>
    <figcaption><small>Typical time of a run{highest > 0 && <>, up to {span(highest)}</>}{failed > 0 && <>; <span class="bad">red</span>: the share that failed</>}</small></figcaption>
    <span class="unseen">{steps.slice(-7).map(said).join("; ")}</span>
    <svg viewBox={`0 0 ${slots * 4} ${height}`} preserveAspectRatio="none" aria-hidden="true">
      {steps.map(step => {
        const whole = Math.max(least, highest && step.typical_ms / highest * height)
        const red = step.failed && Math.max(least, step.failed / (step.completed + step.failed) * whole)
        return <a key={step.from} tabindex={-1} href={runs(step.from, new Date(+new Date(step.from) + step_ms).toISOString())}><title>{said(step)}</title>
          <rect x={place(step) * 4} y="0" width="4" height={height} fill="transparent" />
          <rect x={place(step) * 4 + 0.5} y={height - whole} width="3" height={whole} fill="var(--ok)" />
          {red > 0 && <rect x={place(step) * 4 + 0.5} y={height - whole} width="3" height={red} fill="var(--bad)" />}
        </a>
      })}
    </svg>
    <small class="ends"><span>{named(step_ms < day ? last - (slots - 1) * step_ms : +new Date(firstDay()))}</span><span>{step_ms < day ? "now" : "today"}</span></small>
  </figure>
}
