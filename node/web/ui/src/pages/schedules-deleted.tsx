// Schedules that were deleted, from the event log. One can bring them back.
import { ask, askAll, type Page, type Trigger } from "../api"
import { useAnswer, useLast } from "../live"
import { Action, askFirst, Empty, RefLink, say, useHeading, When } from "../parts"
import { go, goBack, place, withQuery } from "../route"
import { search } from "./audit-search"
import type { Event, Events } from "./audit-event"
import { Words } from "./schedule-words"

/** The fields that callers set. The id, the revision and the next run go on from the log. */
const fields = ["id", "key", "name", "description", "cron_schedule", "time_zone", "data", "active", "overlap", "catch_up", "catch_up_window", "jitter", "starts_at", "ends_at", "retry",
  "priority", "start_within", "pool", "timeout", "on_closed"] as const
const references = ["function", "automation", "running_user", "calendar"] as const

/** The schedule as it was before it was deleted. */
const before = (deletion: Event) => ({ id: deletion.subject, seq: deletion.seq - 1 })

function askBringBack(deletion: Event, name: string): void {
  const bringBack = async () => {
    const was = await ask<Trigger>("audit.at", before(deletion))
    const input = Object.fromEntries([
      ...fields.map(field => [field, was[field]]),
      ...references.map(field => [field, was[field]?.id ? { id: was[field].id } : undefined]),
    ])
    await ask("trigger.create", input)
    say(`${name} is restored`)
    go("/schedules/" + deletion.subject)
  }
  askFirst({ manual: "schedules#change-or-delete-a-schedule", title: `Restore ${name}?`, yes: "Restore", act: bringBack, says: <Was deletion={deletion} /> })
}

function Was({ deletion }: { deletion: Event }) {
  const answer = useAnswer<Trigger>("audit.at", before(deletion))
  const t = answer.value
  if (!t) return <Empty answer={answer} what="such schedule" />
  return <>{t.active ? "It runs again when it is due" : "It was paused, and stays so"}: <RefLink to={t.function ?? t.automation} />, <Words trigger={t} />{t.key && <>. Its key is <code>{t.key}</code>.</>}</>
}

export function DeletedSchedules() {
  useHeading("Deleted")
  const after = place.value.query.get("cursor") ?? ""
  const answer = useAnswer<Events>("audit.events", { entity: "trigger", verbs: ["deleted"], newest: true, names: true, after }, ["trigger"], search)
  const existing = useAnswer<Page<Trigger>>("trigger.list", {}, ["trigger"], askAll).value?.records
  const { events = [], names = {}, next } = useLast(answer) ?? {}
  const back = new Set(existing?.map(t => t.id))
  const gone = existing && events.filter((event, n) => !back.has(event.subject) && events.findIndex(e => e.subject === event.subject) === n)
  return <>
    <div class="head"><h1>Deleted schedules</h1><span class="grow" /><Action act={() => goBack("/schedules")}>Back to the schedules</Action></div>
    <div class="sheet">
      {gone?.length
        ? <table>
          <thead><tr><th>Name</th><th><span class="unseen">Ledger</span></th><th>Deleted</th><th>By</th><th><span class="unseen">Restore</span></th></tr></thead>
          <tbody>{gone.map(event => <tr key={event.id}>
            <td><a href={"/audit?id=" + event.subject} data-row>{names[event.subject] ?? event.subject}</a></td>
            <td><a class="text" href={`/schedules/${event.subject}?ledger=1`} aria-label={`Ledger of ${names[event.subject] ?? event.subject}`}>Ledger</a></td>
            <td><When at={event.time} /></td>
            <td>{event.actor}</td>
            <td class="num"><Action needs="trigger.create" label={`Restore ${names[event.subject]}`} act={() => askBringBack(event, names[event.subject] ?? event.subject)}>Restore…</Action></td>
          </tr>)}</tbody>
        </table>
        : <Empty answer={{ value: gone, error: answer.error }} what="deleted schedules">{next ? "None in the latest part of the log." : undefined}</Empty>}
    </div>
    {next && <p><button type="button" onClick={() => go(withQuery({ cursor: next }))}>Older</button></p>}
  </>
}
