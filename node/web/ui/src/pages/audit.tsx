import { useEffect, useState } from "preact/hooks"
import { ask, known, type Meta, type Page } from "../api"
import { useNames } from "../fields"
import { Choice, filtersOf, PastChoice, pastFilter } from "../list"
import { useAnswer, useLast } from "../live"
import { Action, addressOf, Empty, entityWord, ErrorNote, json, When } from "../parts"
import { go, place, setQuery, withQuery } from "../route"
import { useShowMore } from "../show-more"
import type { Event, Events } from "./audit-event"
import { inRows, summaryOf } from "./audit-groups"
import { searchRows } from "./audit-search"
import { itself, Said } from "./history"
import { HistoryBegins } from "./retention"
import { askForSeal, Verify } from "./verify"

const kinds = {
  "": "Any kind", function: "Functions", trigger: "Schedules", item: "Scheduled items", run: "Runs", rule: "Rules", hook: "Webhooks", message: "Messages", user: "Users", automation: "Automations",
  limit: "Limits", calendar: "Calendars", secret: "Secrets", history: "Retention", cluster: "Backups, restores and rekeys", node: "Nodes", partitions: "Partitions",
}
/** Stands for all actors. It is no id of a user. */
const anybody = "*"

export function Audit() {
  const cursor = place.value.query.get("cursor") ?? ""
  const { actor = "", ...others } = filtersOf("entity", "actor", "id")
  const filters: Record<string, string | boolean> = { ...others, ...pastFilter(), ...(actor ? actor !== anybody && { actor } : !others.id && { by_users: true }) }
  const { id } = others
  const answer = useAnswer<Events>("audit.events", { ...filters, after: cursor, newest: true, names: true }, [], searchRows)
  const users = useNames("user")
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
            ? <Row key={row[0]!.id} event={row[0]!} name={nameOf(row[0]!)} />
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

function Row({ event, name }: { event: Event; name?: string }) {
  const [open, setOpen] = useState(false)
  const run = event.entity === "trigger" && event.data.run
  return <>
    <tr>
      <td><When at={event.time} seconds away={false} /></td>
      {name !== undefined && <td>{name && <a href={"/audit?id=" + event.subject}>{name}</a>} <small>{entityWord(event.entity)}</small></td>}
      <td><Said event={event} />{run && <>. <a class="text" href={"/runs/" + run}>Open the run</a></>}</td>
      <td class="whole">{event.actor === itself ? <span class="soft">Belfry</span> : event.actor}</td>
      <td class="num"><button type="button" class="link soft" data-row={event.id} aria-expanded={open} onClick={() => setOpen(!open)}>Details</button></td>
    </tr>
    {open && <tr><td colSpan={5}><Details event={event} /></td></tr>}
  </>
}

/** The event as it is stored, and the record right after it. */
function Details({ event }: { event: Event }) {
  const isRecord = !["cluster", "history", "node", "partitions", "message"].includes(event.entity)
  const then = useAnswer<object>("audit.at", isRecord ? { id: event.subject, seq: event.seq } : undefined)
  return <div class="two first">
    <div><h2>The event</h2><pre>{json(event)}</pre></div>
    {isRecord && <div><h2>The record as it was then</h2>{then.value ? <pre>{json(then.value)}</pre> : <Empty answer={then} what="record" />}</div>}
  </div>
}

/** Finds a record by a part of its name, or by its id. */
function RecordSearch() {
  const [text, setText] = useState("")
  const words = text.trim()
  const input = words ? { name: words, limit: 5 } : undefined
  const found = [
    ["schedule", useAnswer<Page<Meta>>("trigger.list", input)], ["function", useAnswer<Page<Meta>>("function.list", input)],
    ["rule", useAnswer<Page<Meta>>("rule.list", input)], ["automation", useAnswer<Page<Meta>>("automation.list", input)],
    ["item", useAnswer<Page<Meta>>("item.list", input && { ...input, order: "due", brief: true })], ["user", useAnswer<Page<Meta>>("user.list", input)],
  ] as const
  const records = found.flatMap(([kind, answer]) => (answer.value?.records ?? []).map(record => ({ kind, ...record })))
  const open = (id?: string) => { if (id) setQuery({ id, entity: "", cursor: "" }) }
  return <form class="menu" onSubmit={event => { event.preventDefault(); open(addressOf(words) ? words : records[0]?.id) }}>
    <input type="search" placeholder="Name or id of a record" aria-label="Name or id of a record" value={text} onInput={event => setText(event.currentTarget.value)} />
    {records.length > 0 && <ul class="sheet">{records.map(r => <li key={r.id}><button type="button" class="link" onClick={() => open(r.id)}>{r.name} <small>{r.kind}</small></button></li>)}</ul>}
    {words && !records.length && found.every(([, answer]) => answer.value) && !addressOf(words) && <ul class="sheet"><li class="soft">No name matches. To find a deleted record, type its id.</li></ul>}
  </form>
}
