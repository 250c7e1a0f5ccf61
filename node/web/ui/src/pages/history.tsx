// What happened to one record, in words.
import { useEffect, useState } from "preact/hooks"
import { ask } from "../api"
import { differences } from "../differences"
import { now, useAnswer } from "../live"
import { count, Empty, visible } from "../parts"
import { moment, span, utc } from "../time"
import type { Event, Events } from "./audit-event"
import { search } from "./audit-search"
import { TokenDeleted } from "./audit-token"
import { HistoryBegins, historyEvent } from "./retention"
import { waitWords } from "./waiting"
import type { Effect, RunStep } from "../records"

/** The actor of what Belfry does by itself. */
export const itself = "belfry"

export const skips: Record<string, string> = {
  overlap: "another run had not ended", missed: "they were missed", expired: "they were missed for too long",
  backlog: "too many runs had not ended", paused: "the schedule was paused", deleted: "the schedule was deleted",
  restored: "it was overdue after a restore", changed: "the schedule was changed while they waited",
  repeated: "it had run already, before a change of the times or the calendar moved it",
}

/** Why something was canceled. Belfry's own reason "expired" is a code. */
export function cancelReason({ canceled_by: by, cancel_reason: reason }: { canceled_by?: string; cancel_reason?: string }): string | undefined {
  return by === itself && reason === "expired" ? "it did not start in time" : reason
}

/** What an event says, without its actor and record. An update says what was before. */
export function Said({ event }: { event: Event }) {
  const updated = event.type.endsWith(".updated") && event.entity !== "secret"
  const [changes, setChanges] = useState<string[]>([])
  useEffect(() => {
    if (!updated) return
    const abort = new AbortController()
    const at = (seq: number) => ask<object>("audit.at", { id: event.subject, seq }, abort.signal)
    Promise.all([at(event.seq - 1), at(event.seq)]).then(([before, after]) => setChanges(differences(before, after)), () => {}) // the names of the fields stay
    return () => abort.abort()
  }, [event.id])
  if (event.entity === "message") return <>{(event.data.effects as Effect[]).map((effect, n) => <>{n > 0 && "; "}<Did effect={effect} /></>)}</>
  if (event.type.endsWith(".token_deleted")) return <TokenDeleted event={event} />
  const applied = event.data?.applied, said = changes.length ? "changed " + changes.join("; ") : sentence(event)
  return <>{applied?.file ? `applied ${applied.file} of ${applied.project}${said && ": "}` : updated && applied !== undefined && `left its project${said && ": "}`}{said}</>
}

/** What a rule did with a message. */
function Did({ effect }: { effect: Effect }) {
  return <><a class="text" href={"/rules/" + effect.rule}>a rule</a> <Does effect={effect} /></>
}

/** The same without the rule. */
export function Does({ effect: e }: { effect: Effect }) {
  const item = <a class="text" href={"/items/" + e.item}>an item</a>
  const did = {
    created: <>made {item}{e.run_date_time && `, due ${moment(e.run_date_time, now.peek())}`}</>, kept: <>counted it in {item} that waits</>,
    replaced: <>replaced {item}</>, canceled: <>canceled {item}</>, stopping: <>allows {item} no further attempt</>,
    remembered: `found no item to cancel${e.until ? `, and makes none until ${moment(e.until, now.peek())}` : ""}`,
    nothing: e.item ? <>found only {item} that has run</> : "found no item to cancel", withheld: "made no item, because a canceling or a newer message came first",
    signaled: <>signaled <a class="text" href={(e.item?.startsWith("run_") ? "/runs/" : "/items/") + e.item}>a run</a></>, no_run: "found no unfinished run to signal",
    failed: `failed${e.times ? ` ${e.times} times` : ""}: ${e.error ?? "the reason is hidden for your role"}`,
  }[e.did]
  return <>{did ?? e.did}{e.key && e.key !== e.rule && <> <small class="mono">{e.key}</small></>}{e.warning && <> <small>Warning: {e.warning}</small></>}</>
}

/** "paused: new provider". Attempts have no numbers here: each wait begins one, and "attempt 402" would read as 401 failures. */
function sentence(event: Event): string {
  const d = event.data ?? {}
  const verb = event.type.split(".").pop()!
  const error = d.error ? `: ${d.error.type}: ${d.error.message}` : ""
  const reason = d.reason ? `: ${d.reason}` : "", until = d.until ? ` until ${moment(d.until, now.peek())}` : ""
  const group = d.group === undefined ? "" : d.group ? ` the group “${visible(d.group)}”` : " the group without a value"
  if (event.entity === "secret") return verb === "updated" ? "got a new value" : verb
  if (event.entity === "history") return historyEvent(verb, d as never) ?? verb
  switch (verb) {
    case "created":
      if (event.entity === "run" && d.draft) return "a draft was tested"
      if (event.entity === "run") return d.called_by ? `called by the step “${d.called_by.step}” of another run` : d.retry_of ? "created as a rerun of an earlier run" + (d.steps ? `, with ${count(d.steps.length, "finished step")}` : "") : "started manually"
      if (event.entity === "rule") return `created, for ${[d.subject].flat().join(" and ")}`
      return (event.revision > 1 ? "restored" : d.rule ? "created by a rule" : "created") + (d.run_date_time ? `, due ${moment(d.run_date_time, now.peek())}` : d.cron_schedule ? `: ${d.cron_schedule}` : "")
    case "updated":
      if (d.resumed && !d.version && event.entity === "function") return "ended its snooze" + (d.resumed.reason ? `: “${d.resumed.reason}”` : "")
      if (d.resolved && event.entity !== "user") return d.resolved.until_seq ? `resolved the failure “${d.resolved.error}”` : `reopened the failure “${d.resolved.error}”`
      return Object.keys(d).filter(name => !["version", "next_run", "anchor", "served_until", "applied", "resumed", "former_keys"].includes(name)).join(", ").replaceAll("_", " ").replace(/^./, "changed $&")
    case "claimed": return `an attempt started${d.executor ? " on " + d.executor : ""}`
    case "retry_scheduled": return `an attempt failed, the next begins ${moment(d.retry_at, now.peek(), true)}${error}`
    case "retry_advanced": return "the wait for the next attempt was skipped"
    case "snoozed": return `an attempt snoozed${until}${d.reason ? ` (“${d.reason}”)` : ""}, which does not count as a failure${d.holds ? `; the other runs of${group || (d.holds.startsWith("lim_") ? " its limit" : " its function")} wait, too` : ""}`
    case "interrupted": return d.reason === "handed_back" ? `handed back by ${d.executor}${d.unstarted ? " before its code began, so it counts as no attempt" : ", for another executor"}` : d.shared_by ? `its worker died with ${d.shared_by} runs (${d.worker_error}), so it is retried among fewer` : d.planned ? `the executor ${d.executor} was stopped before the attempt ended` : `an attempt was lost with its executor ${d.executor}`
    case "step_ended": return stepEnded(d as RunStep) + error
    case "suspended": return "began to wait " + waitWords(d.waiting)
    case "role_set": return `got the role ${d.role}`
    case "token_created": return d.kind === "session" ? "logged in" : d.kind === "link" ? "got a login link" : `got the token “${d.name}”`
    case "token_narrowed": return `the token was narrowed to ${(d.only as string[]).join(", ")}`
    case "token_scoped": return `the token was limited to the functions ${(d.patterns as string[]).join(", ")}`
    case "identity_linked": return `the single sign-on identity ${d.identity} was linked`
    case "identity_unlinked": return `the single sign-on identity ${d.identity} was unlinked`
    case "hand_over_started": return `was locked out, and the hand-over to ${d.to} began`
    case "handed_over": return d.approval ? `its approval was handed over from ${d.from} to ${d.to}` : `handed over from ${d.from}: it runs as ${d.to}`
    case "signaled": return `got the signal “${d.name}”`
    case "calls_staged": return "prepared calls"
    case "work_copied": return "copied finished work of the earlier run"
    case "file_attached": return `attached the file “${d.file.name}”`
    case "merged": return `also stands for ${d.id}, which had the same key`
    case "cancel_requested": return `gets no further attempt${reason}`
    case "fired": return d.backfill ? `a run of the backfill began, for ${moment(d.scheduled_for, now.peek())}` : d.manual ? "run manually" : d.missed?.count > 1 ? `run once for ${d.missed.count} times that were missed` : "due, a run began"
    case "skipped": return `${d.count > 1 ? d.count + " runs" : "a run"} skipped: ${skips[d.reason] ?? d.reason}`
    case "settled": return settledWords(d, moment(d.scheduled_for, now.peek()))
    case "backfill_started": return `began a backfill of ${count(d.count, "run")}, for ${moment(d.from, now.peek())} to ${moment(d.to, now.peek())}`
    case "backfill_skipped": return `the backfill left out ${moment(d.scheduled_for, now.peek())}: ${d.run ? "it has another run" : "it is settled, its work may have been done, or its history is pruned"}`
    case "backfill_ended": return d.reason ? `the backfill ended early${reason}` : "the backfill is done"
    case "rescheduled": return `its calendar or the rules of its time zone changed: it runs ${d.next_run ? "next " + moment(d.next_run, now.peek()) : "never again"}`
    case "paused": return `paused${group}${until}${reason}`
    case "canceled": return "canceled" + (d.reason ? `: ${cancelReason({ canceled_by: event.actor, cancel_reason: d.reason })}` : "")
    case "completed": // the dates are those of the last attempt, and each wait begins one
      return "completed" + (d.attempt - (d.unstarted_claims ?? 0) === 1 && d.started_date && d.finished_date ? ` in ${span(+new Date(d.finished_date) - +new Date(d.started_date))}` : "")
    case "failed": return `failed${error}`
    case "read": return `looked at ${count(d.triggers?.length ?? 0, "existing schedule")}`
    case "resumed": return d.overdue ? `ended recovery mode, and chose to ${d.overdue} what was overdue` : "resumed" + group + reason
    case "rekeyed": return `encrypted ${count(d.values.length, "value")} with the key ${d.key_id}`
    case "opened": return `started, version ${d.version}`
    case "marked": return "confirmed that it can store, for a strong read"
    case "moved": return d.from ? `${d.partitions.length} moved from ${d.from} to ${d.to}` : `given to ${d.to}, as the event log began`
    default: return verb.replaceAll("_", " ") + reason // deleted
  }
}

/** What the data of trigger.settled says about a due time. */
export function settledWords({ run, reason, undone }: Event["data"], time: string): string {
  if (undone) return `undid the settlement of the due time ${time}`

  return `${run ? "assigned a run to" : "waived"} the due time ${time}${reason ? `: ${reason}` : ""}`
}

function stepEnded({ name, kind, error, skipped, signal, choices }: RunStep): string {
  if (choices) return "the outcome of a race was stored"
  if (name.startsWith("Celery retry ")) return `the task asked for ${name}`
  if (error?.type === "StepCanceled") return `the code canceled the step “${name}”`
  if (error || skipped) return `the step “${name}” ${error ? "failed" : "was skipped"}`
  if (kind === "wait_for") return signal ? `the wait ended with the signal “${signal}”` : "the wait ended without a signal"
  return kind === "sleep" ? "the wait ended" : `the step “${name}” completed`
}

/** What happens to a run with steps, without its claims: each wait is followed by one, which would read as a retry. */
export const verbsOfSteps = ["created", "updated", "step_ended", "suspended", "signaled", "file_attached", "handed_over", "cancel_requested", "retry_scheduled", "snoozed", "interrupted", "completed", "failed", "canceled"]

const eventsMax = 50

/** The life of a record, the latest at the end: all of it, or the events with these verbs. */
export function History({ id, verbs, none }: { id: string; verbs?: string[]; none?: string }) {
  const answer = useAnswer<Events>("audit.events", { id, verbs, newest: true, limit: eventsMax }, [id])
  const cut = answer.value?.history_since && <HistoryBegins />
  if (!answer.value || !answer.value.events.length && !answer.value.next) return <>{cut}<Empty answer={answer} what={cut ? "events since then" : "events"}>{none}</Empty></>
  return <>
    {cut}
    {answer.value.next && <p><a class="text" href={"/audit?id=" + id}>Earlier events</a></p>}
    <dl>{answer.value.events.toReversed().map(event => <>
      <dt class="mono" title={utc(event.time)}>{moment(event.time, now.peek(), true)}</dt>
      <dd><Said event={event} />{event.actor !== itself && !event.type.endsWith("claimed") && <small> by {event.actor}</small>}</dd>
    </>)}</dl>
  </>
}

/** The event of a schedule's pause. Another user may have changed the schedule since, or deleted it and brought it back. */
export const usePause = ({ id }: { id: string }) => useAnswer<Events>("audit.events", { id, verbs: ["paused"], newest: true, limit: 1 }, [id], search).value?.events[0]
