// Gives schedules another time zone, and shows first what that changes.
import { useState } from "preact/hooks"
import { ApiError, ask, each, type Trigger } from "../api"
import { Options, ZoneField } from "../fields"
import { now, useAnswer } from "../live"
import { askFirst, count, Field, type Fields, say, sentenceOf } from "../parts"
import { shifted } from "../shift"
import { useShowMore } from "../show-more"
import { fromInput, moment, toInput } from "../time"
import { aheadOfUTC, changeBetween, cityOf, zone } from "../zones"
import { fromStart } from "./schedule-form"
import { useSeam } from "./schedule-seam"

const listedMax = 12
const previewsAtOnce = 50 // each row sends two requests

const nextOf = (t: Trigger) => +new Date(t.next_run ?? now.peek())

/** What else changes: if the hours stay as they are written, so do those of the first and the last time. */
function bounds(t: Trigger, to: string, keep: string): Pick<Trigger, "starts_at" | "ends_at"> {
  const moved = (at?: string) => (at && fromInput(toInput(at, t.time_zone), to)) ?? undefined
  return keep === "moments" || t.cron_schedule.startsWith("@every") ? t : { starts_at: moved(t.starts_at), ends_at: moved(t.ends_at) }
}

/** The expression in another zone: as it is written, or one that means the same moments. undefined if no expression does. */
function inZone(t: Trigger, to: string, keep: string): string | undefined {
  if (keep !== "moments") return t.cron_schedule
  return shifted(t.cron_schedule, (aheadOfUTC(to, nextOf(t)) - aheadOfUTC(t.time_zone, nextOf(t))) / 60_000, t.calendar)
}

const tell = (left: number) => say(`${count(left, "schedule")} to go…`)

/** The schedules, with the next run that those that are paused would have. */
async function withNext(triggers: Trigger[]): Promise<Trigger[]> {
  const next = new Map<string, string | undefined>()
  await each(triggers.filter(t => !t.next_run), async t => next.set(t.id, (await ask<{ times: string[] }>("trigger.preview", { id: t.id, count: 1 })).times[0]), tell)
  return triggers.map(t => ({ ...t, next_run: t.next_run ?? next.get(t.id) }))
}

export async function askZone(chosen: Trigger[]): Promise<void> {
  const triggers = await withNext(chosen), alone = triggers.length === 1 ? triggers[0]!.name : undefined
  const change = async ({ time_zone: to, keep }: Fields) => {
    const moved = triggers.filter(t => inZone(t, to!, keep!)), left = triggers.length - moved.length
    if (!moved.length) throw new ApiError("invalid", `Nothing is changed: ${alone ? "it" : "they"} cannot keep the times. Keep the hours as they are written, or leave the time zone.`, "keep")
    await each(moved, t => ask("trigger.update", { id: t.id, time_zone: to, cron_schedule: inZone(t, to!, keep!), starts_at: bounds(t, to!, keep!).starts_at, ends_at: bounds(t, to!, keep!).ends_at, if_revision: t.revision }), tell)
    say(`${alone ? alone + " follows" : count(moved.length, "schedule") + (moved.length === 1 ? " follows" : " follow")} the clocks of ${cityOf(to!)}${left ? `, ${left} ${left === 1 ? "stays as it was" : "stay as they were"}` : ""}`)
  }
  askFirst({ manual: "schedules#choose-a-time-zone", title: `Change the time zone of ${alone ?? count(triggers.length, "schedule")}`, yes: "Change the time zone", act: change, fields: error => <Changes triggers={triggers} error={error} /> })
}

function Changes({ triggers, error }: { triggers: Trigger[]; error?: ApiError }) {
  const [to, setTo] = useState(zone), [keep, setKeep] = useState("moments")
  const changes = triggers.map(t => ({ t, cron: inZone(t, to, keep) })), left = changes.filter(({ cron }) => !cron)
  const { shown: listed, more } = useShowMore([...left, ...changes.filter(({ cron }) => cron)], listedMax, previewsAtOnce)
  return <>
    <ZoneField chosen={to} choose={setTo} error={error} />
    <Field label="Keep" name="keep" error={error}><select name="keep" onInput={event => setKeep(event.currentTarget.value)}>
      <Options of={{ moments: "the times at which they run now", written: "the hours as they are written" }} chosen={keep} />
    </select></Field>
    {left.length > 0 && <p role="status"><b>{left.length === triggers.length ? "" : `${left.length.toLocaleString("en")} of `}{count(triggers.length, "schedule")} {left.length === 1 ? "stays as it is" : "stay as they are"}</b>: no schedule by the clocks of {cityOf(to)} has the same times.</p>}
    {keep === "moments" && left.length < triggers.length && <Until triggers={triggers} to={to} />}
    <table class="next">
      <thead><tr><th>Schedule</th><th>Next run now</th><th>Then</th></tr></thead>
      <tbody>{listed.map(({ t, cron }) => <tr key={t.id}>
        <td>{t.name}</td>
        <td><Next at={t.next_run} cron={t.cron_schedule} of={t.time_zone} /></td>
        <td>{cron ? <Then trigger={t} cron={cron} of={to} starts={bounds(t, to, keep).starts_at} /> : <b>stays as it is</b>}</td>
      </tr>)}</tbody>
    </table>
    {more && left.length <= listed.length && keep === "moments" && <p class="soft">The others keep their times.</p>}
    {more}
  </>
}

/** Says how long the times stay the same: two zones rarely change their clocks together. */
function Until({ triggers, to }: { triggers: Trigger[]; to: string }) {
  const next = new Map<string, number>() // the first of each zone
  triggers.forEach(t => next.set(t.time_zone, Math.min(next.get(t.time_zone) ?? Infinity, nextOf(t))))
  const until = Math.min(...[...next].map(([of, at]) => changeBetween(of, to, at) ?? Infinity))
  return until < Infinity ? <p>They keep these times until clocks change, {moment(until, now.peek())}. From then on they follow the clocks of {cityOf(to)}.</p> : null
}

function Next({ at, cron, of }: { at?: string; cron: string; of: string }) {
  return <>{at ? moment(at, now.value) : "never"}<br /><small class="mono">{cron}</small> <small>{cityOf(of)}</small></>
}

function Then({ trigger: t, cron, of, starts }: { trigger: Trigger; cron: string; of: string; starts?: string }) {
  const which = cron.startsWith("@every") ? { id: t.id } : { cron_schedule: cron, calendar: t.calendar?.id, on_closed: t.on_closed, ...fromStart(cron, starts) }
  const answer = useAnswer<{ times: string[] }>("trigger.preview", { ...which, time_zone: of, count: 1 })
  const seam = useSeam(t.id, { cron_schedule: cron, time_zone: of, starts_at: starts })
  if (!answer.value) return <>…</>

  return <><Next at={seam?.next ?? answer.value.times[0]} cron={cron} of={of} />{seam?.warning && <div class="bad">{sentenceOf(seam.warning)}</div>}</>
}
