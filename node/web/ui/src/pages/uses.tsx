// What uses a function or an automation: schedules, rules, automations, calling functions and queued items.
import { useState } from "preact/hooks"
import { afterStoring, ApiError, askAll, type Automation, type Meta, type Page, type Rule, type Trigger } from "../api"
import { Options } from "../fields"
import { useAnswer } from "../live"
import { Action, addressOf, count, Dialog, Empty, Field, type Fields, Form, InputField, say, When } from "../parts"
import type { FunctionCaller } from "../records"
import { actsFor, may } from "../session"
import { scheduleTitle } from "../title"
import { CallerLines, useCallers } from "./callers"
import { untilDone } from "./items-many"
import { resume } from "./schedule-actions"

function useCounts(id: string, watched: string[]) {
  return {
    schedules: useAnswer<{ count: number }>("trigger.count", { function: id }, ["trigger"]).value?.count,
    items: useAnswer<{ count: number }>("item.count", { function: id, status: "Queued" }, watched).value?.count,
  }
}

export interface Referrers { rules: Rule[]; automations: Automation[]; callers: FunctionCaller[]; /** Some callers are unknown. */ partial?: boolean }

/** All rules and automations, and the callers of one record or of all; undefined while they load. A page asks once for all of its functions. */
export function useReferrers(id?: string): Referrers | undefined {
  const rules = useAnswer<Page<Rule>>("rule.list", {}, ["rule"], askAll).value?.records
  const automations = useAnswer<Page<Automation>>("automation.list", {}, ["automation"], askAll).value?.records
  const { value, error } = useCallers(id)
  if (!rules || !automations || !(value || error)) return undefined
  return { rules, automations, callers: value?.callers ?? [], partial: !value || !!value.more }
}

/** Those that run a function or an automation. */
function running(id: string, all?: Referrers): Referrers {
  const runs = (of: Rule | Automation["steps"][number]) => (of.function ?? of.automation)?.id === id
  const callers = all?.callers.filter(c => c.target === id) ?? []
  return { callers, rules: all?.rules.filter(runs) ?? [], automations: all?.automations.filter(a => a.steps.some(runs)) ?? [] }
}

/** "2 schedules and 1,204 queued items". */
export function Uses({ id, referrers, live }: { id: string; referrers?: Referrers; live?: boolean }) {
  const { schedules, items } = useCounts(id, live ? ["item"] : [])
  if (schedules === undefined || items === undefined || !referrers) return <span class="soft">…</span>
  const { rules: own, automations, callers } = running(id, referrers)
  const uses = [
    schedules > 0 && <a href={"/schedules?function=" + id}>{count(schedules, "schedule")}</a>,
    own.length > 0 && <a href={"/rules?function=" + id}>{count(own.length, "rule")}</a>,
    automations.length > 0 && <a href={automations.length > 1 ? addressOf(id) : addressOf(automations[0]!.id)}>{count(automations.length, "automation")}</a>,
    callers.length > 0 && <a href={addressOf(callers.length > 1 ? id : callers[0]!.function.id)}>{count(callers.length, "function")}</a>,
    items > 0 && <a href={`/items?function=${id}&status=Queued`}>{count(items, "queued item")}</a>,
  ].filter(Boolean)
  if (!uses.length) return <span class="soft">{referrers.partial ? "unknown" : "nothing"}</span>
  return <span>{uses.map((use, n) => <>{n > 0 && (n < uses.length - 1 ? ", " : " and ")}{use}</>)}</span>
}

export function UsedBy({ f, referrers }: { f: Meta; referrers?: Referrers }) {
  const triggers = useAnswer<Page<Trigger>>("trigger.list", { function: f.id, limit: 100 }, ["trigger"])
  const { schedules = 0, items: counted } = useCounts(f.id, ["item"]), items = counted ?? 0
  const [open, setOpen] = useState<"" | "pause" | "resume">("")
  const records = triggers.value?.records ?? [], { rules: own, automations, callers } = running(f.id, referrers)
  const isCut = schedules > records.length
  return <div class="sheet pad later">
    <h2>What uses it</h2>
    {records.map(t => <div class="line" key={t.id}>
      <a href={"/schedules/" + t.id} data-row>{scheduleTitle(t)}</a>
      <small>{t.active ? <When at={t.next_run} /> : "paused"}</small>
      <small>{t.words ?? t.cron_schedule}</small>
    </div>)}
    {isCut && <p><a class="text" href={"/schedules?function=" + f.id}>All {count(schedules, "schedule")}</a></p>}
    {own.map(rule => <div class="line" key={rule.id}><a href={"/rules/" + rule.id} data-row>{rule.name}</a><small>{rule.active ? "rule" : "paused rule"}</small></div>)}
    {automations.map(a => <div class="line" key={a.id}><a href={"/automations/" + a.id} data-row>{a.name}</a><small>automation</small></div>)}
    <CallerLines callers={callers} />
    <div class="line"><a href={`/items?function=${f.id}&status=Queued`} data-row>{items ? count(items, "queued item") : counted === 0 ? "No queued items" : "Queued items"}</a></div>
    <div class="line"><a href={"/runs?function=" + f.id} data-row>Its runs</a></div>
    {may("audit.events") && <div class="line"><a href={"/audit?id=" + f.id} data-row>Its history</a></div>}
    <p class="buttons">
      {(isCut || records.some(t => t.active) || items > 0) && <Action needs="trigger.pause" act={() => setOpen("pause")}>Pause all that use it…</Action>}
      {(isCut || records.some(t => !t.active && actsFor(t.running_user))) && <Action needs="trigger.resume" act={() => setOpen("resume")}>Resume what is paused…</Action>}
      {may("trigger.create") && <a class="text" href={"/schedules?new=1&function=" + f.id}>Schedule it</a>}
    </p>
    {open === "pause" && <PauseAll f={f} rules={own.some(rule => rule.active)} items={items} close={() => setOpen("")} />}
    {open === "resume" && <ResumeAll f={f} close={() => setOpen("")} />}
  </div>
}

const moves = { "1d": "Move each one a day later", "7d": "Move each one a week later" }
const holds = (): Record<string, string> => ({ "": "Let them run when they are due", ...(may("item.update_many") && moves), cancel: "Cancel them permanently" })

/** Pauses the schedules of a function, and moves or cancels its queued items if wanted. */
function PauseAll({ f, rules, items, close }: { f: Meta; rules: boolean; items: number; close: () => void }) {
  const active = useAnswer<{ count: number }>("trigger.count", { function: f.id, active: true }, ["trigger"]).value?.count
  const send = async ({ reason, items: hold }: Fields) => {
    const paused = await untilDone("trigger.pause_many", { function: f.id, reason }, answer => answer.changed!, "schedule")
    const of = { function: f.id, status: "Queued" }
    const holdItems = () => hold === "cancel"
      ? untilDone("item.cancel_many", { ...of, reason }, answer => answer.canceled!)
      : untilDone("item.update_many", { ...of, set: { by: hold } }, answer => answer.updated!)
    const done = hold ? await afterStoring("The schedules are paused", holdItems()) : 0
    say(`${count(paused, "schedule")} paused` + (done ? `, ${count(done, "item")} ${hold === "cancel" ? "canceled" : "moved"}` : ""))
    close()
  }
  return <Dialog title={`Pause all that use ${f.name}`} close={close}>
    <p>{active ? `${count(active, "active schedule")}. ` : active === 0 && "No schedule of it is active. "}Runs in progress continue.{rules && " Its rules stay active: pause each on its own page."}</p>
    <Form manual="schedules#pause-and-resume" send={send} submit="Pause all" close={close}>{error => <>
      {items > 0 && <Field label={`Its ${count(items, "queued item")}`} name="items"><select name="items"><Options of={holds()} /></select></Field>}
      <InputField label="Reason" name="reason" error={error} hint="Others see it beside each schedule. You can leave it empty." autocomplete="off" />
    </>}</Form>
  </Dialog>
}

/** Resumes paused schedules of a function. At first, those are chosen that were paused last, for one reason. */
function ResumeAll({ f, close }: { f: Meta; close: () => void }) {
  const answer = useAnswer<Page<Trigger>>("trigger.list", { function: f.id, active: false }, [], askAll)
  const paused = (answer.value?.records ?? []).filter(t => actsFor(t.running_user)).toSorted((a, b) => b.modified_date.localeCompare(a.modified_date))
  const why = (t?: Trigger) => t && `by ${t.modified_by}${t.pause_reason ? `: “${t.pause_reason}”` : ""}`
  const send = async (fields: Fields) => {
    const chosen = paused.filter(t => fields[t.id])
    if (!chosen.length) throw new ApiError("invalid", "Choose at least one schedule.")
    await resume(chosen)
    close()
  }
  return <Dialog title={`Resume schedules of ${f.name}`} close={close}>
    {paused.length
      ? <Form manual="schedules#pause-and-resume" send={send} submit="Resume" close={close}>{() => paused.map(t => <p key={t.id}>
        <label><input type="checkbox" name={t.id} defaultChecked={why(t) === why(paused[0])} /> {scheduleTitle(t)} <small>paused <When at={t.modified_date} away={false} /> {why(t)}</small></label>
      </p>)}</Form>
      : <Empty answer={answer} what="paused schedules" />}
  </Dialog>
}
