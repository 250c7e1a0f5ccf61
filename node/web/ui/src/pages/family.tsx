// The family of a run: what has started it, and what it has called or enqueued.
import type { ComponentChildren } from "preact"
import { useState } from "preact/hooks"
import { type Answer, useAnswer, useLast, usePace } from "../live"
import { addressOf, Empty, ErrorNote, RefLink, sentenceOf, useHeading } from "../parts"
import type { LineageOrigin, LineageRow, LineageView } from "../records"
import { axisOf, AxisHead, Counts, FamilyRow, nameOf, State } from "./family-row"

/** As api.LineagePagesMax. */
const pagesMax = 8
/** A member costs the node as much as this many runs of a summary. */
const runsPerMember = 25
const namedMax = 5

interface Family {
  view?: LineageView
  error?: Answer<LineageView>["error"]
  /** Opens a page of a folded row. 0 closes it. */
  turn(row: string, page: number): void
}

/** The children are the error of the run. id is that of a run or an item, and must also be the key. */
export function FamilyAround({ id, children }: { id: string; children: ComponentChildren }) {
  const family = useFamily(id)

  return <>
    <Verdict rows={family.view?.rows ?? []} />
    {children}
    <FamilyTree family={family} />
  </>
}

function useFamily(id: string): Family {
  const [pages, setPages] = useState<[string, number][]>([])
  const answer = useAnswer<LineageView>("run.family", { id, ...(pages.length > 0 && { pages: Object.fromEntries(pages) }) }, ["run", "item"])
  const view = useLast(answer)

  const members = Object.values(view?.counts ?? {}).reduce((sum, n) => sum + n, 0)
  usePace(members * runsPerMember)

  const turn = (row: string, page: number) => {
    const others = pages.filter(([other]) => other !== row)
    setPages(page ? [...others.slice(1 - pagesMax), [row, page]] : others)
  }
  return { view, error: answer.error, turn }
}

/** It shows nothing for a run without relatives, unless some may be missing. */
function FamilyTree({ family: { view, error, turn } }: { family: Family }) {
  if (!view) return error?.passing ? <ErrorNote error={error} /> : null
  if (view.rows.length < 2) return <Gaps view={view} />

  const axis = axisOf(view.rows)
  return <section class="family later before" aria-labelledby="family">
    <div class="head">
      <h2 id="family">Family</h2>
      <Counts counts={view.counts} />
      <span class="grow" />
      <Origin origin={view.origin} />
    </div>
    <div class="sheet">
      <table>
        <thead><tr><th>Status</th><th>Run</th><th class="num">Took</th><AxisHead axis={axis} /></tr></thead>
        <tbody>{view.rows.map((row, n) => <FamilyRow key={row.id ? row.kind + row.id : n} row={row} axis={axis} turn={turn} />)}</tbody>
      </table>
    </div>
    <Gaps view={view} />
  </section>
}

function Gaps({ view }: { view: LineageView }) {
  return view.note ? <p class="soft">{view.note.split("\n").map(sentenceOf).join(" ")}</p> : null
}

function Origin({ origin }: { origin?: LineageOrigin }) {
  if (!origin) return null

  const { trigger, rule, subject, hook, user } = origin
  return <p class="soft">
    Started by{trigger && <> the schedule <RefLink to={trigger} /></>}{rule && <> the rule <RefLink to={rule} /></>}
    {subject && <> for <code>{subject}</code></>}
    {hook && <> at the webhook <RefLink to={hook} /></>}
    {user && <>{(trigger || rule) && ", at the request of"} <RefLink to={user} /></>}
  </p>
}

/** The consequences of a failure, above its traceback, which may push the tree off the screen. */
function Verdict({ rows }: { rows: LineageRow[] }) {
  const asked = rows.find(row => row.asked)
  if (asked?.status !== "Failed") return null

  const notRun = notRunWords(rows)
  return notRun ? <p class="sheet pad note"><b>Will not run:</b> {notRun}.</p> : null
}

function notRunWords(rows: LineageRow[]): string {
  const named = rows.filter(row => row.kind === "unsent" && row.fate === "will_not_run").map(nameOf)
  const names = [...new Set(named)].slice(0, namedMax)
  const isComplete = named.every(name => names.includes(name)) && !rows.some(row => row.kind === "folded" && row.counts?.will_not_run)

  return names.join(", ") + (isComplete ? "" : " and more")
}

/** The page of an id without a run: that of a group, or of a task that has not begun or was not sent. Else it shows its children. */
export function FamilyPage({ id, children }: { id: string; children: ComponentChildren }) {
  const family = useFamily(id)
  const asked = family.view?.rows.find(row => row.asked)
  const name = family.view && (asked ? nameOf(asked) : "Family")
  useHeading(name)
  if (!name) return family.error ? <>{children}</> : <Empty answer={{}} what="" />

  return <>
    <div class="head">{asked && <State row={asked} />}<h1>{name}</h1><span class="soft mono words">{id}</span></div>
    {asked?.kind === "item" && <p>It has not begun, so it has no run. <a href={addressOf(asked.id!)}>Open its item</a></p>}
    {asked?.kind === "run" && <p><a href={addressOf(asked.id!)}>Open its run</a></p>}
    <FamilyTree family={family} />
  </>
}
