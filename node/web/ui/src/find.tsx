// Ctrl K: find a page or a record by its name, its id, the beginning of its key, an argument, or any text, and search the manual.
import type { ComponentChildren } from "preact"
import { useState } from "preact/hooks"
import type { Item, Meta, Page, Run, Trigger } from "./api"
import { type Hits, useArgumentHits, useNameHits } from "./find-jobs"
import { useCanvasHit } from "./canvas-hit"
import { JobStatusInline } from "./job-status"
import { useAnswer } from "./live"
import { isInManual, useManualHits } from "./manual"
import { addressOf, Dialog, When } from "./parts"
import { go } from "./route"
import { may, seesContents } from "./session"
import { envelopeOf } from "./task-message"
import { hiddenName, scheduleTitle, titleOf } from "./title"

const places: [name: string, address: string, needs?: string][] = [
  ["New schedule", "/schedules?new=1", "trigger.create"], ["New function", "/functions?new=1", "function.create"], ["New scheduled item", "/items?new=1", "item.create"],
  ["New rule", "/rules?new=1", "rule.create"], ["New automation", "/automations?new=1", "automation.create"],
  ["New limit", "/limits?new=1", "limit.create"], ["New calendar", "/calendars?new=1", "calendar.create"],
  ["Timeline", "/"], ["Queues", "/queues"], ["Executors", "/executors", "cluster.executors"], ["Schedules", "/schedules"], ["Scheduled items", "/items"], ["Rules", "/rules"], ["Webhooks", "/hooks", "hook.list"], ["Runs", "/runs"], ["Failed runs", "/runs?status=Failed"],
  ["Waiting runs", "/runs?status=Waiting"], ["Functions", "/functions"], ["Automations", "/automations"], ["Audit log", "/audit", "audit.events"], ["Cluster", "/cluster"], ["Users", "/users"],
  ["Limits", "/limits"], ["Calendars", "/calendars"], ["Secrets", "/secrets", "secret.list"], ["Variables", "/secrets", "variable.list"],
]
const each = 6 // results of one kind

type Result = [kind: ComponentChildren, name: string, address: string]

const keyOf = ([, name, address]: Result) => address + name

const resultOf = (job: Item | Run, name = titleOf(job), address = addressOf("run" in job && job.run || job.id)): Result =>
  [<><When at={"scheduled_for" in job ? job.scheduled_for : job.run_date_time} away={false} seconds={false} /> <JobStatusInline of={job} /></>, name, address]

/** Follows results that are only a part of their list. */
const restOf = (isCut: unknown, name: string, address: string): Result[] => isCut ? [["Not all are shown", name, address]] : []

/** An item and its run differ only in the prefix of their ids. */
const suffixOf = (job: Item | Run) => job.id.slice(job.id.indexOf("_"))

/** The jobs that have the text as an argument, except those that are listed above them. */
function argumentResults(text: string, { hits, isCut }: Hits<Run>, listed: (Item | Run)[]): Result[] {
  return [
    ...hits.filter(job => !listed.some(other => suffixOf(other) === suffixOf(job))).map(job => resultOf(job)),
    ...restOf(isCut, `All runs with the argument ${text}`, `/runs?text=${encodeURIComponent(text)}&argument=true`),
  ]
}

export function Find({ close }: { close: () => void }) {
  const [text, setText] = useState("")
  const [picked, setPicked] = useState("") // by its key, since older results may arrive above it
  const words = text.trim()
  const input = words ? { name: words, limit: each, project: undefined } : undefined
  const found = [
    ["Schedule", useAnswer<Page<Trigger>>("trigger.list", input)],
    ["Function", useAnswer<Page<Meta>>("function.list", input)],
    ["Automation", useAnswer<Page<Meta>>("automation.list", input)],
    ["Rule", useAnswer<Page<Meta>>("rule.list", input)],
    ["Limit", useAnswer<Page<Meta>>("limit.list", input)],
    ["Calendar", useAnswer<Page<Meta>>("calendar.list", input)],
  ] as const
  const looksLikeData = /[=@\d]/.test(words)
  const named = useNameHits(words)
  const withArgument = useArgumentHits(seesContents() ? words : "", looksLikeData)
  const keyed = words && seesContents() ? { key: words.replace(/\*$/, "") + "*", limit: each, project: undefined } : undefined
  const items = useAnswer<Page<Item>>("item.list", keyed), runs = useAnswer<Page<Run>>("run.list", keyed && { ...keyed, brief: true })
  const withKey = [...items.value?.records ?? [], ...runs.value?.records.filter(run => run.source.kind !== "item") ?? []]
  const schedules = useAnswer<Page<Trigger>>("trigger.list", keyed)
  const isFoundByName = (t: Trigger) => found[0][1].value?.records.some(other => other.id === t.id)
  const canvas = useCanvasHit(words)
  const hits = useManualHits(words)
  const messages = items.value?.records.filter(item => item.name.startsWith(words) && envelopeOf(item.data)) ?? [] // by their task id
  const isOther = (r: Meta) => !messages.some(({ id }) => id === r.id)
  const allWithName = named.hits.filter(item => isOther(item) && (!hiddenName(item) || item.name.startsWith(words)))
  const withName = allWithName.slice(0, each)
  const listed = [...withName, ...withKey]
  const byName = "?name=" + encodeURIComponent(words)
  const results: Result[] = [
    ...(addressOf(words) ? [["Open", words, addressOf(words)] as Result] : []),
    ...(canvas.name ? [["Open", canvas.name, canvas.address] as Result] : []),
    ...places.filter(([name, , needs]) => (!needs || may(needs)) && name.toLowerCase().includes(words.toLowerCase())).map(([name, to]): Result => ["Page", name, to]),
    ...found.flatMap(([kind, { value }]) => [
      ...(value?.records ?? []).map((r): Result => [kind, kind === "Schedule" ? scheduleTitle(r) : r.name, addressOf(r.id)]),
      ...restOf(value?.next, `More ${kind.toLowerCase()}s`, `/${kind.toLowerCase()}s${byName}`),
    ]),
    ...(schedules.value?.records ?? []).filter(t => !isFoundByName(t)).map((t): Result => ["Schedule", scheduleTitle(t), addressOf(t.id)]),
    ...keyed ? restOf(schedules.value?.next, `All schedules with the key ${keyed.key}`, "/schedules?key=" + encodeURIComponent(keyed.key)) : [],
    ...withName.map(r => resultOf(r, titleOf(r), addressOf(r.id))),
    ...restOf(allWithName.length > each || named.isCut && (withName.length || !named.hits.length), `All runs with ${words} in their name`, "/runs" + byName),
    ...messages.map(r => resultOf(r, `${r.name} · ${titleOf(r)}`)),
    ...withKey.filter(isOther).map(r => resultOf(r, `${r.key} · ${titleOf(r)}`, addressOf(r.id))),
    ...keyed ? restOf(items.value?.next || runs.value?.next, `All runs with the key ${keyed.key}`, "/runs?key=" + encodeURIComponent(keyed.key)) : [],
  ]
  const isSearchingRecords = named.isPending || [...found.map(([, answer]) => answer), ...keyed ? [schedules, items, runs] : []].some(answer => !answer.value && !answer.error)

  // The manual responds first. If its hits were shown at once, Enter would open one in place of a record that is still on its way.
  const isSearching = !!words && (isSearchingRecords || canvas.isSearching || looksLikeData && withArgument.isPending)
  const searches: Result[] = words && seesContents() ? [["Search", `Runs with ${words}`, `/runs?text=${encodeURIComponent(words)}`]] : []
  if (!isSearching && looksLikeData) results.push(...argumentResults(words, withArgument, listed), ...searches)
  if (!isSearching) results.push(...(hits ?? []).map(({ title, section, url }): Result => ["Manual", section ? `${title} › ${section}` : title, url]))

  const looking = isSearching || !hits
  const namesPage = results.some(([kind]) => kind === "Page")
  if (!looking && !looksLikeData && !namesPage) results.push(...searches)
  if (!looking && !looksLikeData && withArgument.hits.length) results.push(...argumentResults(words, withArgument, listed))

  const searched = withArgument.searchedSoFar ?? named.searchedSoFar
  const chosen = Math.max(0, results.findIndex(result => keyOf(result) === picked))
  const pick = (n: number) => setPicked(results[n] ? keyOf(results[n]) : picked)
  const open = (to?: string) => {
    if (!to) return

    close()
    if (isInManual(to)) window.open(to, "_blank", "noopener")
    else go(to)
  }
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key === "ArrowDown") pick(chosen + 1)
    else if (event.key === "ArrowUp") pick(chosen - 1)
    else if (event.key === "Enter") open(results[chosen]?.[2])
    else return
    event.preventDefault()
  }
  return <Dialog title="Search" close={close}>
    <input type="text" autofocus data-safe role="combobox" aria-expanded="true" aria-controls="found" aria-activedescendant={`found-${chosen}`} aria-label="A name, a key, an id, an argument, a page or a topic"
      placeholder="A name, a key, an id, an argument, a page or a topic" value={text} onInput={event => { setText(event.currentTarget.value); setPicked("") }} onKeyDown={onKeyDown} />
    <ul id="found" role="listbox" aria-label="Results" class="found">
      {results.map(([kind, name, to], n) =>
        <li key={to + name} id={`found-${n}`} role="option" aria-selected={n === chosen} onClick={() => open(to)}><span>{name}</span><small>{kind}</small></li>)}
    </ul>
    {searched !== undefined && <p class="soft" role="status">Searching older jobs: {searched.toLocaleString("en")} so far…</p>}
    {words && !results.length && searched === undefined && <p class="soft" role="status">{looking ? "Looking…" : "No name, key or topic matches."}</p>}
  </Dialog>
}
