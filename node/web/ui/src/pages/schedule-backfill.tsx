// A backfill: a run for each time of a schedule in the past.
import { useRef, useState } from "preact/hooks"
import { ask, type Trigger } from "../api"
import { now, useAnswer } from "../live"
import { Action, askFirst, count, Dialog, ErrorNote, Form, InputField, say, When, withLabels } from "../parts"
import type { Backfill } from "../records"
import { momentIn, toInput } from "../time"
import { cityOf, shownZone, showsUTC } from "../zones"
import { Doubts, Warnings } from "./doubts"

type Times = Pick<Backfill, "count" | "first" | "last" | "left_out" | "note" | "doubts" | "continued">

/** "12 runs, for Sat 31 Jan, 09:00 to Thu 31 Dec, 09:00", by the clocks of the schedule. */
function timesWords({ count: n, first, last }: Times, { time_zone: zone }: Trigger): string {
  return `${count(n, "run")}, for ${[first!, ...n > 1 ? [last!] : []].map(at => momentIn(shownZone(zone), at, now.peek())).join(" to ")}${showsUTC.value ? " UTC" : ""}`
}

export const backfills = (t: Trigger) => !!t.backfill && !t.backfill.finished_date

/** With missingIn, it begins with the missing times of those days. */
export function BackfillDialog({ trigger: t, missingIn, close }: { trigger: Trigger; missingIn?: { from: string; to: string }; close: () => void }) {
  const today = toInput(now.peek(), t.time_zone).slice(0, 10)
  const [from, setFrom] = useState(missingIn?.from ?? ""), [to, setTo] = useState(missingIn?.to ?? today)
  const [missing, setMissing] = useState(!!missingIn)
  const [restart, setRestart] = useState(false)
  const [repeat, setRepeat] = useState(false)
  const repeats = repeat && !missing
  const input = { id: t.id, from, ...(to && { to }), ...(missing && { missing }), ...(restart && !repeats && { restart }), ...(repeats && { repeat }) }
  const typed = from >= "1970" && to >= "1970" // while somebody types the year, it is 0002, 0020 and 0202
  const counted = useAnswer<Times>("trigger.backfill", typed ? { ...input, dry_run: true } : undefined), n = counted.value?.count
  const status = useRef<HTMLParagraphElement>(null), refusal = counted.error && withLabels(counted.error, status.current?.closest("form"))
  const { note, doubts, continued, left_out: leftOut } = counted.value ?? {}
  const otherRuns = missing && !!note // a leader of an older release sends the note without doubts
  const beginsEarlier = missing && typed && from <= toInput(t.created_date, t.time_zone).slice(0, 10)
  const send = async () => {
    // The form requires the checkbox of OtherRuns. After a refusal, the preview names the runs that have begun since.
    const started = await ask<Times>("trigger.backfill", { ...input, ...(otherRuns && { repeat: true }) }).finally(() => counted.reload())
    say(started.count ? "The backfill has begun" : "There is nothing to run")
    close()
  }
  return <Dialog title={`Backfill ${t.name}`} close={close}>
    <p>It runs once for each of its times on these days{repeats ? ", also for those that are done" : missing ? " that the ledger shows as missing" : " that has no success, unfinished run or settlement"}. The runs go one after the other, and their effects are real.</p>
    <Form manual="missed-runs#backfill-a-past-period" send={send} submit={n ? `Start ${count(n, "run")}` : "Start"} close={close}>{error => <>
      <div class="pair">
        <InputField label="First day" name="from" error={error} hint={`${cityOf(t.time_zone)} time`} type="date" required min="1970-01-01" value={from} onInput={event => setFrom(event.currentTarget.value)} />
        <InputField label="Last day" name="to" error={error} type="date" required value={to} onInput={event => setTo(event.currentTarget.value)} />
      </div>
      <p class="first"><label><input type="checkbox" name="missing" checked={missing} onChange={event => setMissing(event.currentTarget.checked)} /> Only missing times</label></p>
      <p role="status" ref={status}>{n ? <b>{timesWords(counted.value!, t)}.</b> : n === 0 ? leftOut ? "No time on these days gets a run." : `It has no ${missing ? "missing" : "past"} time on these days.` : !counted.error && <span class="soft">{typed ? "Counting…" : "Choose the days to see how many runs they have."}</span>}</p>
      {beginsEarlier && <p>
        The schedule was created <When at={t.created_date} away={false} seconds={false} />. An earlier time is missing only if a backfill has tried it.
        To run the others, clear “Only missing times”.
      </p>}
      {!!continued && <p>{count(continued, "run")} {continued === 1 ? "continues" : "continue"} after the finished steps of an earlier run.</p>}
      {!missing && (repeat || !!leftOut) && <p><label><input type="checkbox" name="repeat" checked={repeat} onChange={event => setRepeat(event.currentTarget.checked)} /> Also run the times that are done or may be done</label></p>}
      {!repeats && (restart || !!continued) && <p><label><input type="checkbox" name="restart" checked={restart} onChange={event => setRestart(event.currentTarget.checked)} /> Run the finished steps again</label></p>}
      {otherRuns ? <OtherRuns key={JSON.stringify([from, to, note, doubts])} of={counted.value!} zone={t.time_zone} /> : <Warnings note={note?.replace(/; [^;\n]*set repeat$/gm, "")} />}
      {refusal?.message !== error?.message && <ErrorNote error={refusal} />}
    </>}</Form>
  </Dialog>
}

function OtherRuns({ of: { note, doubts }, zone }: { of: Times; zone: string }) {
  return <>
    {doubts
      ? <div class="warning" role="alert"><p><b>Check first, since other runs may have done this work already.</b> If one has, settle that time in the ledger.</p><Doubts doubts={doubts} zone={zone} /></div>
      : <Warnings note={note} />}
    <p><label><input type="checkbox" required /> These times still need their runs</label></p>
  </>
}

const shownFor = 7 * 86_400_000 // ms after its end; the history has it for longer

/** How far the last backfill is. */
export function BackfillProgress({ trigger: t, trigger: { backfill: b } }: { trigger: Trigger }) {
  if (!b || b.finished_date && now.peek() - +new Date(b.finished_date) > shownFor) return null
  return <div class="sheet pad later">
    <div class="head"><h2>{b.finished_date ? "Last backfill" : "Backfill"}</h2><span class="soft">{timesWords(b, t)}</span><span class="grow" />
      {!b.finished_date && <Action needs="trigger.backfill" act={() => askCancel(t)}>Cancel the backfill…</Action>}
    </div>
    <p class="first last words">
      {!b.finished_date && <><progress aria-hidden="true" value={b.ended + (b.skipped ?? 0)} max={b.count} /> </>}
      {b.ended.toLocaleString("en")} of {count(b.count, "run")} ended{b.failed > 0 && <>, <a class="bad text" href={`/runs?trigger=${t.id}&status=Failed`}>{b.failed.toLocaleString("en")} failed</a></>}{b.canceled > 0 && `, ${b.canceled.toLocaleString("en")} canceled`}{b.skipped && `, ${b.skipped.toLocaleString("en")} left out`}.{" "}
      {b.finished_date ? <>It {b.ended + (b.skipped ?? 0) < b.count ? "stopped" : "finished"} <When at={b.finished_date} />{b.reason && `: ${b.reason}`}. </> : !t.active && "It waits while the schedule is paused. "}
      {b.run && <a class="text" href={"/runs/" + b.run}>Its newest run</a>}
    </p>
  </div>
}

function askCancel({ id, name }: Trigger): void {
  const cancel = async () => {
    await ask("trigger.backfill", { id, cancel: true })
    say("The backfill is canceled")
  }
  askFirst({ manual: "missed-runs#backfill-a-past-period", title: `Cancel the backfill of ${name}?`, yes: "Cancel the backfill", no: "Let it continue", act: cancel, says: "It starts no further runs. A run in progress continues, and so does the schedule." })
}
