import { useState } from "preact/hooks"
import type { Page, Run, Trigger } from "../api"
import { now, useAnswer } from "../live"
import { onDemand } from "../on-demand"
import { Owner } from "../owner"
import { MissingData } from "../parameters"
import { Action, Change, Empty, Hidden, hides, json, RefLink, useHeading, When } from "../parts"
import { place, setQuery } from "../route"
import { actsFor, may } from "../session"
import { momentIn } from "../time"
import { cityOf, shownZone, zone } from "../zones"
import { useHeld } from "./held"
import { History, usePause } from "./history"
import { OthersWork } from "./others-work"
import { retryWords } from "./retry-words"
import { lengthInWords } from "./rule-words"
import { RunTable } from "./runs"
import { askPause, askResume, askRun, behind, Delete, resumable, RunWith, waits } from "./schedule-actions"
import { BackfillDialog, BackfillProgress, backfills } from "./schedule-backfill"
import { NextTimes, ScheduleForm } from "./schedule-form"
import { ScheduleLedger } from "./schedule-ledger"
import { askZone } from "./schedule-zone"
import { Words } from "./schedule-words"
import { Stats } from "./stats"

const runsShown = 20

const LedgerPage = onDemand(async () => (await import("./ledger")).LedgerPage)

export function SchedulePage({ id }: { id: string }) {
  return place.value.query.has("ledger") ? <LedgerPage id={id} /> : <Schedule id={id} />
}

function Schedule({ id }: { id: string }) {
  const answer = useAnswer<Trigger>("trigger.get", { id }, [id, "run", "calendar"])
  const runs = useAnswer<Page<Run>>("run.list", { trigger: id, limit: runsShown, brief: true }, [id, "run"])
  const next = useAnswer<{ times: string[]; words?: string }>("trigger.preview", { id, count: 5 }, [id, "calendar"])
  const t = answer.value, [backfill, setBackfill] = useState(false)
  useHeld(runs, runs.value?.records)
  const form = place.value.query.has("edit") || place.value.query.has("copy")
  useHeading(form ? undefined : t?.name)
  const ledger = `/schedules/${id}?ledger=1`
  if (!t) return <><Empty answer={answer} what="such schedule" />{answer.error?.code === "not_found" && <p>A deleted schedule keeps <a href={ledger}>its ledger</a>.</p>}</>
  if (place.value.query.has("edit")) return <ScheduleForm trigger={t} />
  if (place.value.query.has("copy")) return <ScheduleForm like={t} />
  return <>
    <div class="head">
      <h1>{t.name}</h1><a class="text" href={ledger}>Ledger</a><span class="grow" />
      {t.active && <Action needs="trigger.pause" shortcut="p" act={() => askPause([t])}>Pause…</Action>}
      {resumable(t) && <Action needs="trigger.resume" runsAs={t.running_user} main shortcut={t.active ? undefined : "p"} act={() => askResume([t])}>Resume…</Action>}
      <Action needs="trigger.run" runsAs={t.running_user} shortcut="r" act={() => askRun([t])}>Run now…</Action>
      <RunWith trigger={t} />
      {t.active && !backfills(t) && <Action needs="trigger.backfill" runsAs={t.running_user} act={() => setBackfill(true)}>Backfill…</Action>}
      <Change entity="trigger" runsAs={t.running_user} />
      <Action needs="trigger.create" act={() => setQuery({ copy: "1" })}>Copy…</Action>
      <Delete trigger={t} />
    </div>
    <Owner of={t} />
    <OthersWork user={t.running_user} />
    <MissingData of={t} />
    {!t.active && <Paused trigger={t} />}
    {waits(t) && <p class="sheet pad note">It does not run before <When at={t.decided_up_to} />, as the clock was ahead when it ran last. If the clock is right now, resume it.</p>}
    {behind(t) && <p class="sheet pad">It is behind: its times since <When at={t.next_run} /> are waiting to run, one after the other.</p>}
    {t.description && <p>{t.description}</p>}
    <BackfillProgress trigger={t} />
    {backfill && <BackfillDialog trigger={t} close={() => setBackfill(false)} />}
    <div class="two">
      <div class="sheet pad"><h2>Settings</h2><Settings trigger={t} /></div>
      <div class="sheet pad"><h2>{t.active ? "Next 5 runs" : "Next 5 runs, if it were active"}</h2><NextTimes answer={next} of={t.time_zone} /></div>
    </div>
    <Stats filter={{ trigger: id }} />
    <div class="head later"><h2>Last runs</h2><a class="text" href={"/runs?trigger=" + id}>All runs</a></div>
    <RunTable of="schedule" list={{ value: runs.value?.records, error: runs.error }} />
    <div class="two">
      <div class="sheet pad"><h2>Who changed it</h2><History id={id} verbs={["created", "updated", "paused", "resumed", "deleted", "settled", "backfill_started", "backfill_ended"]} /></div>
      <div class="sheet pad"><h2>Runs that were skipped</h2><History id={id} verbs={["skipped"]} none="None." /></div>
    </div>
    <ScheduleLedger trigger={t} />
  </>
}

function Paused({ trigger: t }: { trigger: Trigger }) {
  const pause = usePause(t)
  const reason: unknown = t.pause_reason ?? pause?.data.reason
  return <p class="sheet pad note">Paused{pause && <> by {pause.actor} <When at={pause.time} /></>}{reason ? `: “${String(reason)}”` : ""}. Nothing runs until {t.paused_until ? <When at={t.paused_until} /> : "it is resumed"}.</p>
}

/** The first or the last time of a schedule, by the clocks that it follows, or in UTC. */
function Bound({ at, of }: { at: string; of: string }) {
  return <>{momentIn(shownZone(of), at, now.value)} <small>{cityOf(shownZone(of))} time</small></>
}

function Settings({ trigger: t }: { trigger: Trigger }) {
  const rows: [string, unknown][] = [
    ["Key", hides(t, "key") ? <Hidden /> : t.key && <code>{t.key}</code>],
    ["When", <Words trigger={t} />],
    ["Time zone", <>{t.time_zone.replaceAll("_", " ")} {t.time_zone !== zone && may("trigger.update") && actsFor(t.running_user) && <button type="button" class="link text" onClick={() => askZone([t])}>Change to {cityOf(zone)}…</button>}</>],
    ["Calendar", t.calendar?.id && <><RefLink to={t.calendar} />: a run on a closed day {t.on_closed === "skip" ? "is skipped" : `moves to the ${t.on_closed} open day`}</>],
    [t.automation?.id ? "Automation" : "Function", <RefLink to={t.function ?? t.automation} />],
    ["Runs as", <RefLink to={t.running_user} />],
    ["Data", hides(t, "data") ? <Hidden /> : Object.keys(t.data ?? {}).length ? <pre>{json(t.data)}</pre> : undefined],
    ["If the last run has not ended", t.overlap === "allow" ? "both run" : t.catch_up === "all" ? "the next ones wait, and run in order" : t.overlap === "queue" ? "the next waits for it" : "the next is skipped"],
    ["If runs were missed", t.catch_up === "none" ? "they are skipped" : `${t.catch_up === "all" ? "a run for each that was" : "one run for all that were"} missed in the last ${t.catch_up_window}`],
    ["Delay", t.jitter && `up to ${t.jitter}`],
    ["Must start within", t.start_within && lengthInWords(t.start_within)],
    ["Priority", t.priority],
    ["Pool", t.pool],
    ["Timeout", t.timeout && lengthInWords(t.timeout)],
    ["Not before", t.starts_at && <Bound at={t.starts_at} of={t.time_zone} />],
    ["Not after", t.ends_at && <Bound at={t.ends_at} of={t.time_zone} />],
    ["If it fails", t.retry && retryWords(t.retry)],
  ]
  return <dl>{rows.map(([name, value]) => value ? <><dt>{name}</dt><dd>{value as string}</dd></> : null)}</dl>
}
