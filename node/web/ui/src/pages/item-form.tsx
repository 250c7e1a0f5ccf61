// The form for a new item, or for one to change.
import { useState } from "preact/hooks"
import { ApiError, ask, type Item } from "../api"
import { checkCopied, DataField } from "../data-form"
import { changed, checkDue, draftOf, FunctionField, More, NameField, Options, PriorityField, readRetry, readTarget, RetryFields, StartWithinField, useUpdate, UserField, ZoneField } from "../fields"
import { now } from "../live"
import { readWhole } from "../numbers"
import { Field, type Fields, Form, InputField, readData, say, sentenceOf, useHeading } from "../parts"
import { goBack, place, replace, setQuery } from "../route"
import { envelopeOf, onlyArguments } from "../task-message"
import { fromInput, relative, stepOf, toInput, utc } from "../time"
import { shownZone } from "../zones"
import { titleOf } from "../title"

const rare = ["again", "description", "priority", "start_within", "pool", "timeout", "retry", "running_user"]
const hour = 3_600_000

/** What the form says, as the API takes it. null gives a field its default. */
function read(fields: Fields): object {
  return {
    name: fields.name, description: fields.description, run_date_time: fromInput(fields.run_date_time, fields.time_zone), data: readData(fields.data!),
    ...readTarget(fields), running_user: fields.running_user ? { id: fields.running_user } : null,
    priority: readWhole(fields, "priority"), start_within: fields.start_within!.trim() || null, retry: readRetry(fields), ...(fields.key && { key: fields.key, again: fields.again }),
    ...(fields.pool !== undefined && { pool: fields.pool.trim() || null, timeout: fields.timeout!.trim() || null }),
  }
}

/** The fields that give an item another zone, if the user has chosen one. The API takes a zone only with a time. */
export function newZone(fields: Fields, before: Fields): object {
  return fields.time_zone === before.time_zone ? {} : { time_zone: fields.time_zone, run_date_time: fromInput(fields.run_date_time, fields.time_zone) }
}

/** Why an item can no longer be changed; "" if it can. */
function whyTooLate({ status, started_date: started }: Item): string {
  if (status === "Canceled") return "it was canceled"
  if (!started) return status === "Queued" ? "" : "it has ended"
  return `it ${status === "Completed" || status === "Failed" ? "has run" : "has started"} with its saved settings`
}

/** Stands above a form whose item has started or ended. The form stays, so that nothing typed is lost. */
export function TooLate({ item }: { item: Item }) {
  const why = whyTooLate(item)
  return why ? <p class="warning" role="alert">This item can no longer be changed: {why}. Your changes are not saved.</p> : null
}

export function checkChangeable(item: Item): void {
  const why = whyTooLate(item)
  if (why) throw new ApiError("illegal_transition", `Not saved: ${why}. For another run, close this form and copy the item.`)
}

/** Changes an item, makes one like another, or a new one. */
export function ItemForm({ item: latest, like }: { item?: Item; like?: Item }) {
  const [item] = useState(latest) // as it was when the form opened
  const of = item ?? like
  const update = useUpdate("item", item)
  const planned = like && +new Date(like.run_date_time) > now.peek() ? like.run_date_time : undefined
  const title = item ? `Change ${titleOf(item)}` : like ? `Copy ${titleOf(like)}` : "New item"
  useHeading(title)
  const close = () => of ? setQuery({ edit: "", copy: "" }) : goBack("/items")
  const send = async (fields: Fields, before: Fields, sure: boolean) => {
    if (latest) checkChangeable(latest)

    const due = fromInput(fields.run_date_time, fields.time_zone)
    if (due !== fromInput(before.run_date_time, before.time_zone)) checkDue(due, sure)
    if (item) {
      await update({ ...changed(read(before), read(fields)), ...newZone(fields, before) })
      say("Saved")
      return close()
    }
    checkCopied(fields.data!, like)
    const made = await ask<Item>("item.create", { ...read(fields), time_zone: fields.time_zone })
    say(made.warning ? sentenceOf(made.warning) : `${made.name} is scheduled`)
    replace("/items/" + made.id)
  }
  return <>
    <div class="head"><h1>{title}</h1></div>
    {latest && <TooLate item={latest} />}
    <div class="sheet pad narrow"><Form manual="scheduled-items" send={send} submit={item ? "Save" : "Create"} close={close} draft={item ? draftOf(item) : like ? "like " + like.id : "new item " + place.value.query.get("function")}>{error => <>
      <NameField of={of} copy={!item && like?.status === "Queued"} error={error} />
      <FunctionField of={of} error={error} />
      <TimeField at={item?.run_date_time ?? planned} zone={of?.time_zone} error={error} />
      <DataField data={item ? item.data : onlyArguments(like?.data)} target={of ? (of.function ?? of.automation)?.id : place.value.query.get("function")} error={error} />
      {!item && <InputField label="Key" name="key" error={error} hint="An optional idempotency key, such as lead/42/follow-up. Only one unfinished item or run can have it." class="mono" autocomplete="off" spellcheck={false} defaultValue={like?.finished_date && !like.rule && !envelopeOf(like.data) ? like.key?.replace(/~\d+$/, "") : ""} />}
      <More error={error} names={rare}>
        {!item && <Field label="If an unfinished item has that key" name="again" error={error}><select name="again"><Options of={{ refuse: "refuse this one", keep: "keep that one", replace: "replace that one", follow: "replace it, or run after it if it has begun" }} /></select></Field>}
        <InputField label="Description" name="description" error={error} defaultValue={of?.description ?? ""} />
        <div class="pair"><PriorityField of={of} error={error} /><StartWithinField of={of} error={error} /></div>
        {(of?.pool || of?.timeout) && <div class="pair">
          <InputField label="Pool" name="pool" error={error} hint="Empty: that of the task." defaultValue={of.pool ?? ""} />
          <InputField label="Timeout" name="timeout" error={error} hint="Such as 90s. Empty: that of the task." defaultValue={of.timeout ?? ""} />
        </div>}
        <RetryFields retry={of?.retry} error={error} />
        <UserField of={of} error={error} />
      </More>
    </>}</Form></div>
  </>
}

/** When an item runs, by the clocks of a zone that the user chooses. */
export function TimeField({ at, zone = shownZone(), error, autofocus }: { at?: string; zone?: string; error?: ApiError; autofocus?: boolean }) {
  const [time, setTime] = useState(toInput(at ?? Math.ceil(now.peek() / hour + 0.5) * hour, zone))
  const [of, setOf] = useState(zone)
  const iso = fromInput(time, of), shown = toInput(iso ?? "", of)
  return <div class="pair">
    <Field label="When" name="run_date_time" error={error} hint={iso && <>
      {shown !== time && <b>Clocks skip {time.slice(11)} on that day: it runs at {shown.slice(11)}. </b>}
      {utc(iso)}, {+new Date(iso) < now.value ? "which has passed: it runs at once" : relative(iso, now.value)}
    </>}>
      <input name="run_date_time" type="datetime-local" step={stepOf(time)} autofocus={autofocus} value={time} onInput={event => setTime(event.currentTarget.value)} />
    </Field>
    <ZoneField chosen={of} choose={setOf} error={error} />
  </div>
}
