import { useRef } from "preact/hooks"
import { type Run, type Status, type Trigger } from "../api"
import { runsOn } from "../cron-fields"
import { Search, SelectBox, type Selection, useOrder, useSelection } from "../list"
import { now, useAnswer } from "../live"
import { Action, count, Empty, RefLink, When } from "../parts"
import type { FailuresView } from "../records"
import { go, place, setQuery, useHere } from "../route"
import { may, seesContents } from "../session"
import { age, moment } from "../time"
import { scheduleTitle } from "../title"
import { cityOf, shownZone } from "../zones"
import { HeldBriefly, useHeld } from "./held"
import { actsForAll, askPause, askResume, askRun, behind, resumable, Switch } from "./schedule-actions"
import { backfills } from "./schedule-backfill"
import { ScheduleForm } from "./schedule-form"
import { Words } from "./schedule-words"
import { askZone } from "./schedule-zone"
import { DeletedSchedules } from "./schedules-deleted"
import { ChangeMatching } from "./schedules-many"
import { useSchedules } from "./schedules-search"
import { WaitingFor } from "./waiting"

const rowsAtOnce = 100 // as many as run.recent takes

export function Schedules() {
  const { query } = place.value
  return query.has("new") ? <ScheduleForm /> : query.has("deleted") ? <DeletedSchedules /> : <ScheduleList />
}

const orders = {
  name: (t: Trigger) => t.name.toLowerCase(),
  runs: (t: Trigger) => target(t).toLowerCase(),
  next: (t: Trigger) => t.next_run ?? (t.active ? "~" : "~~"), // after all times
}

/** Whether it follows other clocks than the viewer's, in which its next run is shown. */
const elsewhere = (t: Trigger) => t.time_zone !== shownZone()

const target = (t: Trigger) => (t.function ?? t.automation)?.name ?? ""
/** Finds what the list shows of a schedule, such as its next run in local time, and each weekday that "Mondays to Fridays" means. */
const matches = (t: Trigger, failing: boolean, words: string[]) => {
  const next = !t.active ? "paused" : t.next_run ? moment(t.next_run, now.peek()) : "never again"
  const text = [t.name, t.key, target(t), t.words, t.cron_schedule, t.time_zone, t.active && "active", next, t.pause_reason, failing && "failing"].join(" ").toLowerCase()
  return words.every(word => text.includes(word) || runsOn(t.cron_schedule, word))
}

/** Tells whether the last run of a schedule that has ended failed, or an earlier one needs attention. A run that goes on changes nothing. */
function useFailing(triggers: Trigger[]): (t: Trigger) => boolean {
  const { current: failing } = useRef(new Map<string, boolean>())
  triggers.forEach(({ id, last_run: run }) => { if (run && run.status !== "Queued" && run.status !== "Processing") failing.set(id, run.status === "Failed") })

  const failures = useAnswer<FailuresView>("run.failures", {}, ["run", "function"]).value?.failures ?? []
  const unresolved = new Set(failures.flatMap(of => of.triggers.map(t => t.id)))
  return t => !!failing.get(t.id) || unresolved.has(t.id)
}

function ScheduleList() {
  const { answer, all, filters, words, total } = useSchedules()
  const { query } = place.value
  const filter = query.get("name") ?? ""
  const by = (Object.keys(orders).find(name => name === query.get("sort")) ?? "next") as keyof typeof orders
  const [rows, setRows] = useHere("rows", rowsAtOnce)
  const failing = useFailing(all), isNarrowed = "key" in filters || "where" in filters
  const hasKeys = useRef(false) // stays true, or the field would vanish while its search loads
  hasKeys.current ||= isNarrowed || all.some(t => t.key)
  const shown = useOrder(all.filter(t => matches(t, failing(t), words)), orders[by], by + filter)
  const selection = useSelection(shown.list), { chosen } = selection
  const paused = chosen.filter(resumable), active = chosen.some(t => t.active)
  const chunks = Array.from({ length: Math.ceil(Math.min(rows, shown.list.length) / rowsAtOnce) }, (_, n) => shown.list.slice(n * rowsAtOnce, (n + 1) * rowsAtOnce))
  return <>
    <div class="head">
      <h1>Schedules</h1>
      <span class="soft" role="status">{chosen.length ? `${chosen.length.toLocaleString("en")} selected` : answer.value && count(shown.list.length, "schedule") + (shown.list.some(elsewhere) ? `, next runs in ${cityOf(shownZone())} time` : "")}</span><span class="grow" />
      {query.has("function") && <button type="button" onClick={() => setQuery({ function: "" })}>Of one function <span aria-hidden="true">✕</span></button>}
      {!chosen.length && <a class="text" href="/calendars">Calendars</a>}
      <Search label="Name, time, paused, failing…" />
      {chosen.length
        ? <>
          {active && <Action shortcut="p" act={() => askPause(chosen)}>Pause…</Action>}
          {paused.length > 0 && actsForAll(paused) && <Action shortcut={active ? undefined : "p"} act={() => askResume(paused)}>Resume…</Action>}
          {actsForAll(chosen) && <Action shortcut="r" act={() => askRun(chosen)}>Run now…</Action>}
          {actsForAll(chosen) && <Action needs="trigger.update" act={() => askZone(chosen)}>Change time zone…</Action>}
          {chosen.length === 1 && <Action needs="trigger.create" act={() => go(`/schedules/${chosen[0]!.id}?copy=1`)}>Copy…</Action>}
          <button type="button" onClick={selection.clear}>Clear</button>
        </>
        : <Action needs="trigger.create" main shortcut="n" act={() => go("/schedules?new=1")}>New schedule</Action>}
    </div>
    {total !== undefined && <p class="soft">The list has the newest of {count(total, "schedule")}. To find the others, search by name{seesContents() && ", by key, or by data such as customer=42"}.</p>}
    {hasKeys.current && seesContents() && <div class="head">
      <Search label="Key, or customer/42/*" name="key" /><span class="grow" />
      {isNarrowed && !words.length && !chosen.length && all.length > 0 && <ChangeMatching filters={filters} />}
    </div>}
    <div class="sheet">
      {shown.list.length
        ? <table class="schedules" {...shown.hold}>
          <thead><tr>
            <th>{may("trigger.pause") && <SelectBox of={selection} />}</th>
            <Sort name="name" by={by}>Name</Sort><Sort name="runs" by={by} less>Function</Sort><th class="less">When</th><th class="less">Last 12 runs</th><Sort name="next" by={by}>Next run</Sort><th>Active</th><th class="less"><span class="unseen">Run now</span></th>
          </tr></thead>
          {chunks.map((chunk, n) => <Rows key={n} triggers={chunk} selection={selection} failing={failing} />)}
        </table>
        : <Empty answer={answer} what="schedules">{filter || isNarrowed ? "No schedule matches this search." : <>There is no schedule yet. {may("trigger.create") && <a class="text" href="/schedules?new=1">Create the first one</a>}</>}</Empty>}
    </div>
    {rows < shown.list.length && <p><button type="button" onClick={() => setRows(rows + rowsAtOnce)}>Show more</button> <span class="soft">{rows} of {count(shown.list.length, "schedule")}</span></p>}
    {may("audit.events") && <p><a class="text" href="/schedules?deleted=1">Deleted schedules</a></p>}
  </>
}

function Sort({ name, by, children, less }: { name: string; by: string; children: string; less?: boolean }) {
  return <th class={less ? "less" : ""} aria-sort={name === by ? "ascending" : undefined}><button class="link" type="button" onClick={() => setQuery({ sort: name === "next" ? "" : name })}>{children}{name === by && <span aria-hidden="true"> ↑</span>}</button></th>
}

type Last = NonNullable<Trigger["last_run"]>

function Rows({ triggers, selection, failing }: { triggers: Trigger[]; selection: Selection<Trigger>; failing: (t: Trigger) => boolean }) {
  const keys = !selection.chosen.length // else they act on what is selected
  const answer = useAnswer<{ recent: Record<string, Last[]> }>("run.recent", { triggers: triggers.map(t => t.id).sort(), limit: 12 }, ["run", "trigger"])
  const known = useRef<Record<string, Last[]>>({}) // while the rows change
  Object.assign(known.current, answer.value?.recent)
  return <tbody>{triggers.map(t => <tr key={t.id} aria-selected={selection.has(t)}>
    <td>{may("trigger.pause") && <SelectBox of={selection} row={t} />}</td>
    <td><a href={"/schedules/" + t.id} data-row>{t.name}</a>{failing(t) && <small class="bad whole"> ✕ failing</small>}{t.key && <div><small>{t.key}</small></div>}</td>
    <td class="less"><RefLink to={t.function ?? t.automation} /></td>
    <td class={elsewhere(t) || !t.active ? "" : "less"}><Words trigger={t} /></td>
    <td class="less"><Strip runs={known.current[t.id] ?? []} /></td>
    <td><Next trigger={t} last={known.current[t.id]?.[0]} />{backfills(t) && <div><small>backfill: {t.backfill!.ended.toLocaleString("en")} of {count(t.backfill!.count, "run")}</small></div>}<LastWaits last={known.current[t.id]?.[0]} /></td>
    <td><Switch trigger={t} shortcut={keys ? "p" : undefined} /></td>
    <td class="less"><Action needs="trigger.run" runsAs={t.running_user} label={`Run ${scheduleTitle(t)} now`} shortcut={keys ? "r" : undefined} act={() => askRun([t])}>Run…</Action></td>
  </tr>)}</tbody>
}

function Next({ trigger: t, last }: { trigger: Trigger; last?: Last }) {
  // The run of a backfill was due long before it began.
  if (last?.status === "Processing" && last.id !== t.backfill?.run && now.value - +new Date(last.scheduled_for) > 1000) return <a class="busy" href={"/runs/" + last.id}>running <small>{age(now.value - +new Date(last.scheduled_for))}</small></a>
  if (!t.active) return <span class="soft">paused{t.paused_until && <> until <When at={t.paused_until} away={false} /></>}{t.pause_reason && <>: <small class="reason" title={t.pause_reason}>{t.pause_reason}</small></>}</span>
  return t.next_run ? <>{behind(t) && "waits since "}<When at={t.next_run} /></> : <span class="soft">never again</span>
}

/** Says what the last run waits for. Most queued runs start at once, so it asks only about older ones. */
function LastWaits({ last }: { last?: Last }) {
  const id = last?.status === "Queued" && now.value - +new Date(last.scheduled_for) > 1000 ? last.id : undefined
  const answer = useAnswer<Run>("run.get", id ? { id } : undefined, id ? [id] : []), { waiting: wait, held } = answer.value ?? {}
  useHeld(answer, answer.value && [answer.value])
  return held ? <div><HeldBriefly held={held} /></div> : wait ? <div><a href={"/runs/" + id}><WaitingFor wait={wait} /></a></div> : null
}

const colours: Record<Status, string> = { Queued: "soft", Processing: "busy", Completed: "", Failed: "bad", Canceled: "soft" }

/** The last runs, the newest on the right. */
function Strip({ runs }: { runs: Last[] }) {
  const failed = runs.filter(run => run.status === "Failed").length
  return <>
    <span class="unseen">{runs.length ? `${count(runs.length, "run")}, ${failed} failed` : "none"}</span>
    <span class="strip" aria-hidden="true">{[...runs].reverse().map(run =>
      <a key={run.id} href={"/runs/" + run.id} tabIndex={-1} class={colours[run.status]} title={`${run.status}, ${moment(run.scheduled_for, now.peek())}`} />)}</span>
  </>
}
