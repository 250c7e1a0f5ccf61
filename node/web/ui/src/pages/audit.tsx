import { useEffect, useState } from "preact/hooks"
import { ask, known } from "../api"
import { Choice, filtersOf, PastChoice, pastFilter } from "../list"
import { useAnswer, useLast } from "../live"
import { Action, addressOf, Empty, entityWord, ErrorNote, json, When } from "../parts"
import { go, place, setQuery, withQuery } from "../route"
import { useShowMore } from "../show-more"
import type { Event, Events } from "./audit-event"
import { inRows, summaryOf } from "./audit-groups"
import { RecordSearch, useActors } from "./audit-records"
import { searchRows } from "./audit-search"
import { itself, Said } from "./history"
import { HistoryBegins } from "./retention"
import { askForSeal, Verify } from "./verify"

const kinds = {
  "": "Any kind", function: "Functions", trigger: "Schedules", item: "Scheduled items", run: "Runs", rule: "Rules", hook: "Webhooks", message: "Messages", user: "Users", automation: "Automations",
  limit: "Limits", calendar: "Calendars", secret: "Secrets", variable: "Variables", history: "Retention", cluster: "Backups, restores and rekeys", node: "Nodes", partitions: "Partitions",
}
/** Stands for all actors. It is no id of a user. */
const anybody = "*"

export function Audit() {
  const cursor = place.value.query.get("cursor") ?? ""
  const { actor = "", ...others } = filtersOf("entity", "actor", "id")
  const filters: Record<string, string | boolean> = { ...others, ...pastFilter(), ...(actor ? actor !== anybody && { actor } : !others.id && { by_users: true }) }
  const { id } = others
  const answer = useAnswer<Events>("audit.events", { ...filters, after: cursor, newest: true, names: true }, [], searchRows)
  const users = useActors()
  const [verifying, setVerifying] = useState<{ turn: number; seal?: string }>()
  const verify = (seal?: string) => setVerifying(last => ({ turn: (last?.turn ?? 0) + 1, seal }))
  const { events = [], next = "", names = {} } = useLast(answer) ?? {}
  const first = cursor ? undefined : answer.value?.events[0]
  const newer = useNewer(filters, first)
  const rows = inRows(events)
  const nameOf = (event: Event) => id ? undefined : event.entity === "message" ? event.data.subject : names[event.subject] ?? (event.entity === "history" && !addressOf(event.subject) ? "" : event.subject)
  return <>
    <div class="head">
      <h1>{id ? names[id] ?? id : "Audit log"}</h1>
      {id && <span class="soft">everything that happened to it</span>}<span class="grow" />
      {id && addressOf(id) && <a class="text" href={addressOf(id)}>Open it</a>}
      {id && <Action act={() => setQuery({ id: "", cursor: "" })}>All records</Action>}
      <Action act={() => verify()}>Verify the log</Action>
      <Action act={() => askForSeal(verify)}>Verify a checksum…</Action>
    </div>
    {verifying && <Verify key={verifying.turn} seal={verifying.seal} />}
    <div class="head">
      {!id && <><RecordSearch /><Choice name="entity" label="Kind" options={kinds} /></>}
      <Choice name="actor" label="By" options={{ ...(id ? { "": "By anybody" } : { "": "By people", [anybody]: "By anybody" }), ...users, [itself]: "Belfry itself" }} />
      <PastChoice />
    </div>
    <HistoryBegins />
    {newer && <p><Action act={answer.reload}>Show what happened since</Action></p>}
    <ErrorNote error={answer.value && answer.error} />
    <div class="sheet">
      {events.length
        ? <table>
          <thead><tr><th>When</th>{!id && <th>Record</th>}<th>What happened</th><th>By</th><th><span class="unseen">Details</span></th></tr></thead>
          <tbody>{rows.map(row => row.length === 1
            ? <Row key={row[0]!.id} event={row[0]!} name={nameOf(row[0]!)} hook={names[row[0]!.data?.hook]} />
            : <Group key={row[0]!.id} events={row} nameOf={nameOf} mayContinue={!!next && row === rows.at(-1)} />)}</tbody>
        </table>
        : <Empty answer={answer} what="events">{next ? "No event matches in the latest part of the log." : "No event matches."}</Empty>}
    </div>
    <p class="buttons">
      {cursor && <Action act={() => go(withQuery({ cursor: "" }))}>Newest</Action>}
      {next && <Action act={() => go(withQuery({ cursor: next }))}>Older</Action>}
    </p>
  </>
}

const lookEvery = 2000 // ms

/** Tells whether something that fits has happened since an event. It reads each part of the log once: there may be little to find in it. */
function useNewer(filters: object, last?: Event): boolean {
  const key = last && JSON.stringify([filters, last.id])
  const [found, setFound] = useState<string>()
  useEffect(() => {
    if (!last) return
    const abort = new AbortController()
    let after = String(last.seq), timer = 0
    const look = async () => {
      const end = String(Math.max(known.seq, last.seq))
      if (!document.hidden && end !== after) {
        const page = await ask<Events>("audit.events", { ...filters, after, limit: 1 }, abort.signal).catch(() => undefined)
        if (abort.signal.aborted) return
        if (page?.events.length) return setFound(key)
        if (page) after = page.next || end
      }
      timer = window.setTimeout(look, lookEvery)
    }
    look()
    return () => { abort.abort(); clearTimeout(timer) }
  }, [key])
  return !!key && found === key
}

const membersShown = 50

/** The events of an import. */
function Group({ events, nameOf, mayContinue }: { events: Event[]; nameOf: (event: Event) => string | undefined; mayContinue: boolean }) {
  const [open, setOpen] = useState(false)
  const { shown, more } = useShowMore(events, membersShown)
  const newest = events[0]!
  const names = new Set(events.map(nameOf))

  return <>
    <tr>
      <td><When at={newest.time} seconds away={false} /></td>
      <td>{nameOf(newest)}{names.size > 1 && " and others"} <small>items</small></td>
      <td>{summaryOf(events)}{mayContinue && <span class="soft">. The next page may have more.</span>}</td>
      <td class="whole">{newest.actor}</td>
      <td class="num"><button type="button" class="link text" data-row={"all " + newest.id} aria-expanded={open} onClick={() => setOpen(!open)}>{open ? "Hide them" : "Show each"}</button></td>
    </tr>
    {open && shown.map(event => <Row key={event.id} event={event} name={nameOf(event)} />)}
    {open && more && <tr><td colSpan={5}>{more}</td></tr>}
  </>
}

/** hook is the name of the webhook at which a message has arrived. */
function Row({ event, name, hook }: { event: Event; name?: string; hook?: string }) {
  const [open, setOpen] = useState(false)
  const run = event.entity === "trigger" && event.data.run
  const version = event.entity === "function" && event.data?.version
  return <>
    <tr>
      <td><When at={event.time} seconds away={false} /></td>
      {name !== undefined && <td>{name && <a href={"/audit?id=" + event.subject}>{name}</a>} <small>{entityWord(event.entity)}</small></td>}
      <td><Said event={event} />{run && <>. <a class="text" href={"/runs/" + run}>Open the run</a></>}{!!version && <>. <VersionLink id={event.subject} version={version} /></>}</td>
      <td class="whole">{hook ? <>webhook {hook} <small>as {event.actor}</small></> : event.actor === itself ? <span class="soft">Belfry</span> : event.actor}</td>
      <td class="num"><button type="button" class="link soft" data-row={event.id} aria-expanded={open} onClick={() => setOpen(!open)}>Details</button></td>
    </tr>
    {open && <tr><td colSpan={5}><Details event={event} /></td></tr>}
  </>
}

function VersionLink({ id, version }: { id: string; version: number }) {
  return <a class="text" href={`/functions/${id}?version=${version}`}>Open version {version}</a>
}

/** Code is unreadable as a string of JSON, so it stands below. */
const withoutCode = (fields: Event["data"]) => fields?.code ? { ...fields, code: "(see below)" } : fields

/** The event as it is stored, and the record right after it. */
function Details({ event }: { event: Event }) {
  const isRecord = !["cluster", "history", "node", "partitions", "message"].includes(event.entity)
  const then = useAnswer<Event["data"]>("audit.at", isRecord ? { id: event.subject, seq: event.seq } : undefined)
  const code = event.entity === "function" && (event.data?.code ?? then.value?.code)
  const shown = (fields: Event["data"]) => code ? withoutCode(fields) : fields
  return <>
    <div class="two first">
      <div><h2>The event</h2><pre>{json({ ...event, data: shown(event.data) })}</pre></div>
      {isRecord && <div><h2>The record as it was then</h2>{then.value ? <pre>{json(shown(then.value))}</pre> : <Empty answer={then} what="record" />}</div>}
    </div>
    {code && <><h2>The code as it was then</h2><pre>{code}</pre></>}
  </>
}
