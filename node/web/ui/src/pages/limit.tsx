import { type ApiError, ask } from "../api"
import { readUntil, untilField } from "../fields"
import { useOrder } from "../list"
import { useAnswer, useReloading } from "../live"
import { Owner } from "../owner"
import { Action, askFirst, askToDelete, Change, count, Empty, ErrorNote, type Fields, Hidden, InputField, pauseReasonField, say, useHeading, visible, When } from "../parts"
import type { Limit, LimitPaused } from "../records"
import { place } from "../route"
import { may } from "../session"
import { Group, heldWords } from "./held"
import { History } from "./history"
import { LimitForm } from "./limit-form"
import { FunctionsOf, LimitWords, useEvery } from "./limits"

export function LimitPage({ id }: { id: string }) {
  const answer = useAnswer<Limit>("limit.get", { id }, [id])
  const l = answer.value, form = place.value.query.has("edit"), gone = answer.error?.code === "not_found"
  useHeading(form ? undefined : l?.name)
  useReloading(answer, form || gone ? 0 : useEvery)
  if (!l) return <Empty answer={answer} what="such limit" />
  if (form) return <LimitForm limit={l} />
  const snoozed = l.use?.snoozed_until
  return <>
    {gone && <ErrorNote error={answer.error} />}
    <div class="head">
      <h1>{l.name}</h1><a class="text" href="/limits">All limits</a><span class="grow" />
      {!l.paused && <Action needs="limit.pause" shortcut="p" act={() => askPause(l)}>Pause…</Action>}
      {(l.paused || snoozed) && <Action needs="limit.resume" main shortcut={l.paused && "p"} act={() => askResume(l)}>Resume…</Action>}
      <Change entity="limit" />
      <Action needs="limit.delete" danger act={() => askDelete(l)}>Delete…</Action>
    </div>
    <Owner of={l} />
    <p><LimitWords limit={l} /></p>
    {l.description && <p class="soft words">{l.description}</p>}
    {l.paused && <p class="sheet pad words">Paused <Pause of={l.paused} />. None of its runs starts meanwhile.</p>}
    {snoozed && <p class="sheet pad">A run has snoozed this limit until <When at={snoozed} seconds />. None of its runs starts before then.</p>}
    <div class="sheet pad"><h2>Now</h2><Use limit={l} /></div>
    {l.group_by && <Groups limit={l} />}
    <div class="sheet pad later"><h2>Who changed it</h2><History id={id} /></div>
  </>
}

function Pause({ of: { until, reason } }: { of: LimitPaused }) {
  return <>until {until ? <When at={until} away={false} /> : "somebody resumes it"}{reason && `: “${reason}”`}</>
}

/** "3 of 20", with a bar. */
function Running({ now, max }: { now: number; max?: number }) {
  return <>{now.toLocaleString("en")}{max && <> of {max.toLocaleString("en")} <progress aria-hidden="true" value={now} max={max} /></>}</>
}

function Use({ limit: l, limit: { use } }: { limit: Limit }) {
  return <dl>
    <dt>Functions</dt><dd><FunctionsOf limit={l} /></dd>
    {use && <>
      <dt>Running</dt><dd><Running now={use.running} max={l.concurrency} /></dd>
      <dt>Waiting</dt><dd>{count(use.waiting, "run")}{!!use.unsorted && <small> Belfry is still sorting {use.unsorted.toLocaleString("en")} of them into groups.</small>}</dd>
      {l.group_by && <><dt>Groups with runs</dt><dd>{use.groups.toLocaleString("en")}</dd></>}
      {use.done_at && <><dt>The last one starts</dt><dd>about <When at={use.done_at} seconds={false} /></dd></>}
    </>}
  </dl>
}

function GroupName({ name }: { name?: string }) {
  return name === undefined ? <Hidden /> : name ? <bdi>{visible(name)}</bdi> : <i class="soft">runs without a value</i>
}

function Groups({ limit: l }: { limit: Limit }) {
  const longest = (l.use?.longest ?? []).map((g, n) => ({ ...g, n, id: g.group ?? String(n), name: "" })), paused = l.paused_groups ?? []
  const rows = useOrder(longest, g => g.n, l.id)
  const snoozed = (group?: string) => !l.use?.snoozed_until && longest.some(g => g.group === group && g.held?.reason === "snoozed")
  // A hidden group has no button: a pause without its name would hold the whole limit.
  const button = (group?: string) => group === undefined ? null : paused.some(p => p.group === group) || snoozed(group)
    ? <Action needs="limit.resume" label={`Resume the group ${visible(group)}`} shortcut="p" act={() => askResume(l, group)}>Resume…</Action>
    : <Action needs="limit.pause" label={`Pause the group ${visible(group)}`} shortcut="p" act={() => askPause(l, group)}>Pause…</Action>
  const actions = may("limit.pause") && <th><span class="unseen">Pause or resume</span></th>
  return <>
    <div class="head later"><h2>Groups with the most waiting runs</h2><span class="grow" /><Action needs="limit.pause" act={() => askPause(l, undefined, true)}>Pause a group…</Action></div>
    <div class="sheet">
      {longest.length
        ? <table {...rows.hold}>
          <thead><tr><th>Group</th><th>Running</th><th class="num">Waiting</th><th>Why they wait</th>{actions}</tr></thead>
          <tbody>{rows.list.map(g => <tr key={g.id}>
            <td><GroupName name={g.group} /></td>
            <td class="whole" data-label="running"><Running now={g.running} max={l.group_concurrency} /></td>
            <td class="num" data-label="waiting">{g.waiting.toLocaleString("en")}</td>
            <td>{g.held && heldWords(g.held)}</td>
            {actions && <td class="num">{button(g.group)}</td>}
          </tr>)}</tbody>
        </table>
        : <p class="soft pad">No run waits.</p>}
    </div>
    {paused.length > 0 && <>
      <div class="head later"><h2>Paused groups</h2></div>
      <div class="sheet"><table>
        <thead><tr><th>Group</th><th>Paused</th>{actions}</tr></thead>
        <tbody>{paused.map(p => <tr key={p.group}><td><GroupName name={p.group} /></td><td><Pause of={p} /></td>{actions && <td class="num">{button(p.group)}</td>}</tr>)}</tbody>
      </table></div>
    </>}
  </>
}

/** Pauses the whole limit, a group, or the group whose name the user types. */
function askPause(l: Limit, group?: string, typed = false): void {
  const pause = async (fields: Fields) => {
    await ask("limit.pause", { id: l.id, group: fields.group ?? group, reason: fields.reason, ...readUntil(fields) })
    say(`${typed || group !== undefined ? "The group" : l.name} is paused`)
  }
  const fields = (error?: ApiError) => <>
    {typed && <InputField label="Group" name="group" error={error} hint={<>The exact value of <code>{l.group_by}</code>.</>} required autofocus autocomplete="off" />}
    {pauseReasonField(error)}{untilField(error)}
  </>
  askFirst({
    manual: "rate-limits#pause-a-limit",
    title: `Pause ${typed || group !== undefined ? "a group of " : ""}${l.name}?`, yes: "Pause", act: pause, fields,
    says: <span class="words">The runs of {typed ? "that group" : group === undefined ? "its functions" : <Group name={group} />} wait, and start after the pause. Runs that have started continue.</span>,
  })
}

function askResume(l: Limit, group?: string): void {
  const resume = async () => {
    await ask("limit.resume", { id: l.id, group })
    say(`${group === undefined ? l.name : "The group"} is resumed`)
  }
  askFirst({
    manual: "rate-limits#pause-a-limit",
    title: `Resume ${group === undefined ? "" : "a group of "}${l.name}?`, yes: "Resume", act: resume,
    says: <span class="words">The runs of {group === undefined ? "its functions" : <Group name={group} />} start again, as fast as the limit allows.</span>,
  })
}

function askDelete(limit: Limit): void {
  const { use } = limit
  askToDelete("limit", limit, `The limit and its pauses stop applying at once. ${use?.waiting ? `Its ${count(use.waiting, "waiting run")} will start as fast as the executors allow.` : "Its functions stay."}`)
}
