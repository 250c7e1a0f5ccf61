// The form for a new limit, or for one to change.
import { useState } from "preact/hooks"
import { ApiError, ask, askAll, type Page } from "../api"
import { changed, draftOf, More, NameField, useChosen, useFunctionNames, useUpdate } from "../fields"
import { useAnswer } from "../live"
import { readWhole } from "../numbers"
import { ErrorNote, Field, type Fields, Form, InputField, say, useHeading } from "../parts"
import type { Limit } from "../records"
import { goBack, place, replace, setQuery } from "../route"

/** All limits; undefined while they load. */
export const useLimits = () => useAnswer<Page<Limit>>("limit.list", {}, ["limit"], askAll).value?.records

/** What the form says, as the API takes it. null removes a bound. */
function read(fields: Fields): object {
  const number = (name: string) => readWhole(fields, name)
  const rate = (name: string) => {
    const starts = number(name), periodName = name + "_period", period = fields[periodName]!.trim()
    if (starts === null) return null
    if (!period) throw new ApiError("invalid", "Give a period, such as 1s or 1h.", periodName)
    return `${starts}/${period}`
  }
  return {
    name: fields.name, description: fields.description, functions: fields.functions!.split(" ").filter(Boolean).map(id => ({ id })),
    concurrency: number("concurrency"), rate: rate("rate"), burst: number("burst"),
    group_by: fields.group_by!.trim() || null, group_concurrency: number("group_concurrency"), group_rate: rate("group_rate"), group_burst: number("group_burst"),
  }
}

export function LimitForm({ limit: latest }: { limit?: Limit }) {
  const [limit] = useState(latest) // as it was when the form opened
  const update = useUpdate("limit", limit), title = limit ? `Change ${limit.name}` : "New limit", asked = place.value.query.get("function")
  useHeading(title)
  const close = () => limit ? setQuery({ edit: "" }) : goBack("/limits")
  const send = async (fields: Fields, before: Fields) => {
    if (limit) {
      await update(changed(read(before), read(fields)))
      say("Saved. The change applies at once, also to waiting runs.")
      return close()
    }
    const made = await ask<Limit>("limit.create", read(fields))
    say(`${made.name} applies from now on`)
    replace("/limits/" + made.id)
  }
  return <>
    <div class="head"><h1>{title}</h1></div>
    <div class="sheet pad narrow"><Form manual="rate-limits" send={send} of={limit} submit={limit ? "Save" : "Create"} close={close} draft={limit ? draftOf(limit) : "new limit " + asked}>{error => <>
      <NameField of={limit} error={error} />
      <FunctionsField limit={limit} first={limit?.functions.map(f => f.id!) ?? (asked ? [asked] : [])} error={error} />
      <Bounds limit={limit} of="" error={error} />
      <More summary="For each customer, shop or other group" error={error} open={!!limit?.group_by} names={["group_by", "group_concurrency", "group_rate", "group_burst"]}>
        <InputField label="Group by" name="group_by" error={error} hint={<>A field of the data, such as <code>data.shop</code>, or <code>user.id</code>. Runs with the same value form a group, and Belfry schedules the groups fairly.</>} class="mono" autocomplete="off" spellcheck={false} defaultValue={limit?.group_by ?? ""} />
        <Bounds limit={limit} of="group_" error={error} />
      </More>
      <InputField label="Description" name="description" error={error} defaultValue={limit?.description ?? ""} />
    </>}</Form></div>
  </>
}

function FunctionsField({ limit, first, error }: { limit?: Limit; first: string[]; error?: ApiError }) {
  const { box, field } = useChosen("functions", first)
  const names = { ...Object.fromEntries(limit?.functions.map(f => [f.id, f.name]) ?? []), ...useFunctionNames().own } as Record<string, string>
  const taken = new Map(useLimits()?.filter(other => other.id !== limit?.id).flatMap(other => other.functions.map(f => [f.id, other.name])))
  const ids = Object.keys(names).sort((a, b) => Number(first.includes(b)) - Number(first.includes(a)))
  return <fieldset class="field"><legend>Functions</legend>{field}
    <div class="choose">
      {ids.map(id => <label key={id}><input {...box(id)} disabled={taken.has(id) && !box(id).checked} /> {names[id]}{taken.has(id) && <small> in the limit {taken.get(id)}</small>}</label>)}
      {!ids.length && <span class="soft">There is no function yet.</span>}
    </div>
    <small>Their runs count together. A function can be in one limit.</small>
    <ErrorNote error={error?.field.startsWith("functions") ? error : undefined} />
  </fieldset>
}

/** The bounds of the whole limit, or those of each group. */
function Bounds({ limit, of, error }: { limit?: Limit; of: "" | "group_"; error?: ApiError }) {
  const [starts = "", period = ""] = limit?.[`${of}rate`]?.split("/") ?? [], each = of && " in a group"
  const number = (name: string, value: number | string | undefined, placeholder: string) => <input name={of + name} inputMode="numeric" placeholder={placeholder} defaultValue={String(value || "")} />
  return <div class="pair">
    <Field label={`Starts per period${each}`} name={of + "rate"} error={error} hint="They are spread evenly.">{number("rate", starts, "no limit")}</Field>
    <Field label={`Period${each}`} name={of + "rate_period"} hint="Such as 1s, 1m, 1h or 1d."><input name={of + "rate_period"} autocomplete="off" defaultValue={period || "1s"} /></Field>
    <Field label={`Runs at once${each}`} name={of + "concurrency"} error={error}>{number("concurrency", limit?.[`${of}concurrency`], "no limit")}</Field>
    <Field label={`Burst${each}`} name={of + "burst"} error={error} hint="Extra runs that may start at once after a quiet period.">{number("burst", limit?.[`${of}burst`], "none")}</Field>
  </div>
}
