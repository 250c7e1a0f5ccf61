// Cancels or moves the queued items that are selected, else all that match the filters, on the server.
import { useState } from "preact/hooks"
import { ApiError, ask, Question, requestId, type Item } from "../api"
import { checkDue, useNames } from "../fields"
import { now, useAnswer } from "../live"
import { count, Dialog, ErrorNote, Field, type Fields, Form, reasonField, say } from "../parts"
import { withPageProject } from "../project"
import { fromInput, lengthOf, moment } from "../time"
import { shownZone } from "../zones"

interface ManyProps { filters: object; chosen: Item[]; close: () => void; done: () => void }
interface Done { matched: number; canceled?: number; updated?: number; changed?: number; refusal?: { code: string; message: string } }

/** What the filters are, in words. */
function Filters({ filters }: { filters: object }) {
  const functions = useNames("function"), users = useNames("user"), rules = useNames("rule")
  const { project, name, key, rule = "", function: id = "", running_user: user = "", due_after: from, due_before: to } = filters as Record<string, string>
  const words = [
    project && `project ${project}`, name && `name contains “${name}”`, key && `key “${key}”`, rule && `rule ${rules[rule] ?? rule}`, id && `function ${functions[id] ?? id}`, user && `runs as ${users[user] ?? user}`,
    from && `due from ${moment(from, now.peek())}`, to && `due before ${moment(to, now.peek())}`,
  ].filter(Boolean)
  return words.length ? <b>{words.join(", ")}</b> : <>no filter is set, so this includes all of them</>
}

/**
 * What was selected when the dialog opened, and how many queued items that is. The number stays
 * as it was read, until check finds another one and says so.
 */
function useMatched({ filters, chosen, close }: ManyProps) {
  const [input] = useState(withPageProject({ ...(chosen.length ? { ids: chosen.map(item => item.id) } : filters), status: "Queued" }))
  const byHand = "ids" in input
  const what = (one: boolean) => byHand ? one ? "is selected" : "are selected" : <>{one ? "matches" : "match"}: <Filters filters={input} /></>
  const answer = useAnswer<Done>("item.cancel_many", { ...input, dry_run: true })
  const [matched, setMatched] = useState<number>()
  if (matched === undefined && answer.value) setMatched(answer.value.matched)
  const check = async () => {
    const { matched: n } = await ask<Done>("item.cancel_many", { ...input, dry_run: true })
    if (n === matched) return
    setMatched(n)
    throw new ApiError("changed", `Nothing is done yet: ${count(n, "item")} ${n === 1 ? "matches" : "match"} now, not ${matched!.toLocaleString("en")}. Continue if that is right.`)
  }
  const note = <>
    <ErrorNote error={matched === undefined ? answer.error : undefined} />
    {matched === undefined ? !answer.error && <p class="soft">Counting…</p>
      : matched === 0 ? <><p>No queued item {what(true)}.</p><button type="button" autofocus data-safe onClick={close}>Close</button></>
        : <p><b>{count(matched, "queued item")}</b> {what(matched === 1)}.</p>}
  </>
  return { input, matched, note, check, which: byHand ? "what is selected" : "all that match" }
}

/** Sends a request until nothing is left: each goes on for some seconds at most. */
export async function untilDone(name: string, input: object, done: (answer: Done) => number, noun = "item"): Promise<number> {
  const id = requestId() // answers with the sum of all that were sent under it
  for (let last = -1; ;) {
    const answer = await ask<Done>(name, input, undefined, id)
    const n = done(answer)
    if (answer.refusal) throw new ApiError(answer.refusal.code, `${n.toLocaleString("en")} of ${count(answer.matched, noun)} changed. Belfry has refused ${answer.refusal.message}`)
    if (n >= answer.matched || n === last) return n
    say(`${count(answer.matched - n, noun)} to go…`)
    last = n
  }
}

export function CancelMany(props: ManyProps) {
  const { close, done } = props
  const { input, matched, note, check, which } = useMatched(props)
  const send = async ({ reason }: Fields) => {
    await check()
    const n = await untilDone("item.cancel_many", { ...input, reason }, answer => answer.canceled!)
    say(`${count(n, "item")} ${n === 1 ? "is" : "are"} canceled`)
    done()
    close()
  }
  return <Dialog title={`Cancel ${which}`} close={close}>
    {note}
    {!!matched && <Form manual="scheduled-items#move-or-cancel-many-items" send={send} submit={`Cancel ${count(matched, "item")}`} close={close} keep="Keep them">{reasonField}</Form>}
  </Dialog>
}

/** Asks before items are moved to a time that is over. */
async function checkEarlier(input: Record<string, unknown>, by: number): Promise<void> {
  const soon = new Date(now.peek() + by).toISOString(), before = input.due_before as string | undefined
  const { count: n } = await ask<{ count: number }>("item.count", { ...input, due_before: before && before < soon ? before : soon })
  if (n) throw new Question(`${count(n, "item")} would be due in the past, and ${n === 1 ? "runs" : "run"} at once.`, "Run at once", "set")
}

export function MoveMany(props: ManyProps) {
  const { close, done } = props
  const { input, matched, note, check, which } = useMatched(props)
  const [how, setHow] = useState("later")
  const send = async (fields: Fields, _: Fields, sure: boolean) => {
    const by = fields.set!.trim(), length = lengthOf(by)
    if (how === "to" ? !by : !length) throw new ApiError("invalid", how === "to" ? "Choose a time." : "Write it like 30m, 2h or 1d.", "set")
    const set = how === "to" ? { run_date_time: fromInput(by) } : { by: (how === "earlier" ? "-" : "") + by }
    await check()
    if (how === "to") checkDue(fromInput(by), sure, "set")
    if (how === "earlier" && !sure) await checkEarlier(input, length!)
    const n = await untilDone("item.update_many", { ...input, set }, answer => answer.updated!)
    say(`${count(n, "item")} ${n === 1 ? "is" : "are"} moved`)
    done()
    close()
  }
  return <Dialog title={`Move ${which}`} close={close}>
    {note}
    {!!matched && <Form manual="scheduled-items#move-or-cancel-many-items" send={send} submit={`Move ${count(matched, "item")}`} close={close}>{error => <>
      <Field label="How" name="how"><select autofocus value={how} onChange={event => setHow(event.currentTarget.value)}>
        <option value="later">Each one later</option><option value="earlier">Each one earlier</option><option value="to">All to the same time</option>
      </select></Field>
      {how === "to"
        ? <Field key="to" label={`New time, in ${shownZone().replaceAll("_", " ")}`} name="set" error={error}><input name="set" type="datetime-local" /></Field>
        : <Field key="by" label="By" name="set" error={error} hint="Such as 30m, 2h or 1d, which is 24 hours, also when clocks change"><input name="set" placeholder="1h" autocomplete="off" /></Field>}
    </>}</Form>}
  </Dialog>
}
