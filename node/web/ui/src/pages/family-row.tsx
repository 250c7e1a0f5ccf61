// A row in the family of a run, with its bar on the time axis.
import { now } from "../live"
import { addressOf, count, RefLink, StatusMark } from "../parts"
import type { LineageCounts, LineageRow } from "../records"
import { age, moment, span, utc } from "../time"

/** Deeper rows are not indented further. */
const indentMax = 8

const words: [keyof LineageCounts, word: string, colour: string][] = [
  ["failed", "failed", "bad"], ["canceled", "canceled", ""], ["processing", "running", "busy"], ["queued", "queued", ""],
  ["completed", "completed", ""], ["to_come", "to come", ""], ["will_not_run", "will not run", ""], ["failed_below", "failed below them", "bad"],
]

const relations: Record<string, string> = {
  enqueue: "enqueued", handler: "failure handler", report: "abort report", rerun: "rerun", successor: "successor", link: "then", body: "then",
  callback: "callback", errback: "errback", poll: "waits for the group",
}

/** From the creation of the first member to the end of the last one, in ms. While one is unfinished, to is absent. */
export interface Axis { from: number; to?: number }

const msOf = (time?: string) => time ? +new Date(time) : 0

export function axisOf(rows: LineageRow[]): Axis {
  const timed = rows.filter(row => row.created_date)
  const from = Math.min(...timed.map(row => msOf(row.created_date)))

  // An item that is due next week must not squeeze the others into one pixel.
  const isBusy = (row: LineageRow) => !row.finished_date && (row.status !== "Queued" || msOf(row.scheduled_for) <= now.peek())
  return timed.some(isBusy) ? { from } : { from, to: Math.max(...timed.map(row => msOf(row.finished_date ?? row.started_date ?? row.created_date))) }
}

const lengthOf = ({ from, to }: Axis) => Math.max(1, (to ?? now.value) - from)

export function AxisHead({ axis }: { axis: Axis }) {
  return <th class="track"><div><time title={utc(axis.from)}>{moment(axis.from, now.peek(), true)}</time><span>+{span(lengthOf(axis))}</span></div></th>
}

export function nameOf(row: LineageRow): string {
  const size = (row.size ?? 0).toLocaleString("en")

  if (row.kind === "group") return `Group of ${size}`
  if (row.kind === "chord") return `Chord of ${size}`
  if (row.kind === "step") return count(row.size ?? 0, "call")
  if (row.kind === "folded") return row.relation === "poll" ? count(row.size ?? 0, "poll") : `${size} more`
  return row.title || "A task"
}

export function Counts({ counts = {} }: { counts?: LineageCounts }) {
  const shown = words.filter(([name]) => counts[name])

  return <span class="soft">{shown.map(([name, word, colour], n) => <>{n > 0 && ", "}<span class={colour}>{counts[name]!.toLocaleString("en")} {word}</span></>)}</span>
}

interface Props { row: LineageRow; axis: Axis; turn(row: string, page: number): void }

export function FamilyRow({ row, axis, turn }: Props) {
  return <tr aria-current={row.asked} style={{ "--depth": Math.min(row.depth, indentMax) }}>
    <td><State row={row} /></td>
    <td class="member"><div class={row.follows ? "follows" : ""}>
      {row.depth > 0 && <span class="unseen">Level {row.depth + 1}: </span>}
      <Relation row={row} />
      {row.kind === "folded" ? <Folded row={row} turn={turn} /> : <Name row={row} />}{" "}
      {row.counts && !row.fate && <><span class="soft" aria-hidden="true">· </span><Counts counts={row.counts} />{" "}</>}
      {row.kind === "step" && <a class="text soft" href={"/runs?called_by=" + row.parent}>All called runs</a>}
      {row.status === "Queued" && row.scheduled_for && <small>due {moment(row.scheduled_for, now.peek(), true)}</small>}
      {row.discarded && <small>never ran </small>}
      {row.replaced && <small>has a rerun</small>}
      {row.error && !row.replaced && <div class="bad mono contents">{row.error}</div>}
    </div></td>
    <td class="num">{row.started_date && <Took row={row} />}</td>
    <td class="track"><Bar row={row} axis={axis} /></td>
  </tr>
}

export function State({ row }: { row: LineageRow }) {
  if (row.discarded) return <span class="st"><i aria-hidden="true">⊘</i>{row.discarded === "expired" ? "Expired" : "Revoked"}</span>
  if (row.fate === "will_not_run") return <span class="st"><i aria-hidden="true">⊘</i>Will not run</span>
  if (row.fate) return <span class="st soft"><i aria-hidden="true">◌</i>To come</span>

  const status = row.kind !== "folded" && statusOfRow(row)
  return status ? <StatusMark status={row.waiting ? "Waiting" : status} /> : null
}

/** Several members have the status that needs the most attention. */
function statusOfRow({ status, discarded, counts = {} }: LineageRow): LineageRow["status"] {
  if (discarded) return "Canceled"
  if (status) return status
  if (counts.failed || counts.failed_below) return "Failed"
  if (counts.processing) return "Processing"
  if (counts.queued) return "Queued"
  if (counts.canceled) return "Canceled"
  return counts.completed ? "Completed" : undefined
}

function Relation({ row: { relation = "", follows, step, rule } }: { row: LineageRow }) {
  const then = follows && (relation === "enqueue" || relation === "rule") && "then "

  if (relation === "rule") return <small>{then}rule <RefLink to={rule} /> </small>
  if (relation === "call") return <small>{step ? `step “${step}”` : "step"} </small>
  return relations[relation] ? <small>{then}{relations[relation]} </small> : null
}

function Name({ row }: { row: LineageRow }) {
  if (row.asked) return <><b>{nameOf(row)}</b>{row.status && <small> this {row.kind}</small>}</>
  return row.status ? <a class="text" href={addressOf(row.id!)}>{nameOf(row)}</a> : <span>{nameOf(row)}</span>
}

function Folded({ row, turn }: Omit<Props, "axis">) {
  const { id = "", page = 0, pages = 1 } = row

  return <>
    <button type="button" class="link fold" aria-expanded={page > 0} onClick={() => turn(id, page ? 0 : 1)}>{nameOf(row)}</button>
    {page > 0 && pages > 1 && <span class="pages">
      <button type="button" aria-label="Previous page" onClick={() => turn(id, page > 1 ? page - 1 : pages)}>‹</button>
      <small>Page {page} of {pages.toLocaleString("en")}</small>
      <button type="button" aria-label="Next page" onClick={() => turn(id, page < pages ? page + 1 : 1)}>›</button>
    </span>}
  </>
}

function Took({ row }: { row: LineageRow }) {
  const began = msOf(row.started_date)

  return <>{row.finished_date ? span(Math.max(0, msOf(row.finished_date) - began)) : age(now.value - began)}</>
}

/** The pale part is the time in the queue. */
function Bar({ row, axis }: Omit<Props, "turn">) {
  if (!row.created_date) return null

  const length = lengthOf(axis)
  const place = (time?: string) => time ? Math.min(100, Math.max(0, 100 * (msOf(time) - axis.from) / length)) : 100
  const part = (from: number, to: number) => ({ left: from + "%", width: Math.max(0, to - from) + "%" })

  const ended = place(row.finished_date)
  const began = row.started_date ? place(row.started_date) : ended
  const colours: Record<string, string> = { Failed: "bad", Completed: "ok", Processing: "busy" }

  return <div title={row.started_date && `Began ${span(Math.max(0, msOf(row.started_date) - axis.from))} after the first was created`}>
    <i class="mute idle" style={part(place(row.created_date), began)} />
    {row.started_date && <i class={colours[statusOfRow(row) ?? ""] ?? "mute"} style={part(began, ended)} />}
  </div>
}
