// Fields that the forms of schedules, scheduled items and rules share.
import type { ComponentChildren } from "preact"
import { useLayoutEffect, useRef, useState } from "preact/hooks"
import { ask, askAll, failure, Question, type ApiError, type Data, type Func, type Meta, type Page, type Ref, type Retry } from "./api"
import { differences } from "./differences"
import { now, saved, useAnswer } from "./live"
import { readDecimal, readWhole } from "./numbers"
import { Field, type Fields, InputField } from "./parts"
import { place } from "./route"
import { actsForOthers, me } from "./session"
import { fromInput, moment, relative } from "./time"
import { cityOf, shownZone, zone, zones } from "./zones"

/** The options of a select. The chosen one is there from the start, even while the others load. */
export function Options({ of, chosen = "" }: { of: Record<string, string>; chosen?: string }) {
  return <>{Object.entries(of).map(([value, text]) => <option key={value} value={value} selected={value === chosen}>{text}</option>)}</>
}

/** The name of a schedule or item. A copy gets one of its own, so that lists tell the two apart. */
export function NameField({ of, copy, error }: { of?: Meta; copy?: boolean; error?: ApiError }) {
  return <InputField label="Name" name="name" error={error} autofocus autocomplete="off" defaultValue={of ? of.name + (copy ? " (copy)" : "") : ""} />
}

type Named = "function" | "automation" | "user" | "rule" | "calendar"

/** All records of a kind; undefined while they load, and without a kind. */
const useRecords = <R extends Meta>(entity?: Named) => useAnswer<Page<R>>(entity + ".list", entity && {}, entity ? [entity] : [], askAll).value?.records

/** All records of a kind by their ids, sorted by name. */
export const useNames = (entity?: Named, also?: Ref) => namesOf(useRecords(entity), also)

/** The names that a choice of functions offers. The built-in tasks are apart. */
export function useFunctionNames(wanted = true) {
  const functions = useRecords<Func>(wanted ? "function" : undefined)
  return { own: namesOf(functions?.filter(f => !f.built_in)), builtIn: namesOf(functions?.filter(f => f.built_in)) }
}

/** The last options of a choice of functions. */
export function BuiltInOptions({ of, chosen }: { of: Record<string, string>; chosen?: string }) {
  return Object.keys(of).length ? <optgroup label="Built-in tasks"><Options of={of} chosen={chosen} /></optgroup> : null
}

function namesOf(records: Meta[] = [], also?: Ref): Record<string, string> {
  const names: [string, string][] = records.map(record => [record.id, record.name])
  if (also?.id && !names.some(([id]) => id === also.id)) names.push([also.id, also.name ?? also.id])
  return Object.fromEntries(names.sort((a, b) => a[1].localeCompare(b[1])))
}

interface Runnable { function?: Ref; automation?: Ref; running_user?: Ref; data?: Data; retry?: Retry | null }

/** What can run. Each list is undefined while it loads. */
export interface Targets { functions?: Func[]; automations?: Meta[] }

export const useTargets = (): Targets => ({ functions: useRecords("function"), automations: useRecords("automation") })

const isAutomation = (id = "") => id.startsWith("aut_")

/** The options of a select for what runs. stored is there even while the others load. */
export function TargetOptions({ targets: { functions, automations }, chosen, stored }: { targets: Targets; chosen: string; stored?: Ref }) {
  const own = isAutomation(stored?.id), others = namesOf(automations, own ? stored : undefined)
  const isFolded = (f: Func) => f.built_in && f.id !== stored?.id
  return <>
    {!stored && <option value="">{!functions ? "Loading…" : functions.length ? "Choose a function" : "There is no function yet"}</option>}
    <Options of={namesOf(functions?.filter(f => !isFolded(f)), own ? undefined : stored)} chosen={chosen} />
    {Object.keys(others).length > 0 && <optgroup label="Automations"><Options of={others} chosen={chosen} /></optgroup>}
    <BuiltInOptions of={namesOf(functions?.filter(isFolded))} chosen={chosen} />
  </>
}

/** Which function or automation runs. The address can name one: ?function=fun_… */
export function FunctionField({ of, error }: { of?: Runnable; error?: ApiError }) {
  const asked = place.value.query.get("function") ?? "", stored = of?.function ?? of?.automation
  return <Field label="What runs" name="function" error={error} hint={!of && <>Or <a class="text" href="/functions?new=1">write a new function</a>.</>}>
    <select name="function"><TargetOptions targets={useTargets()} chosen={stored?.id ?? asked} stored={stored} /></select>
  </Field>
}

/** What the form runs. */
export function readTarget({ function: id }: Fields): object {
  return isAutomation(id) ? { automation: { id } } : { function: id ? { id } : null }
}

/** Whose clocks a schedule follows. */
export function ZoneField({ chosen, choose, error }: { chosen: string; choose: (zone: string) => void; error?: ApiError }) {
  const known = [...new Set([zone, "UTC", chosen])], others = zones().filter(name => !known.includes(name))
  const regionOf = (name: string) => name.split("/")[0]!
  return <Field label="Time zone" name="time_zone" error={error}>
    <select name="time_zone" onInput={event => choose(event.currentTarget.value)}>
      {known.map(name => <option key={name} value={name} selected={name === chosen}>{cityOf(name)}{name === zone && " (yours)"}</option>)}
      {[...new Set(others.map(regionOf))].map(region => <optgroup key={region} label={region}>
        {others.filter(name => regionOf(name) === region).map(name => <option key={name} value={name}>{cityOf(name)}</option>)}
      </optgroup>)}
    </select>
  </Field>
}

export function UserField({ of, error }: { of?: Runnable; error?: ApiError }) {
  const names = useNames("user", of?.running_user)
  const offered = Object.entries(names).filter(([id]) => id === me() || actsForOthers())
  return <Field label="Runs as" name="running_user" error={error}>
    <select name="running_user">{!of && <option value="">me</option>}<Options of={Object.fromEntries(offered)} chosen={of?.running_user?.id} /></select>
  </Field>
}

export function RetryFields({ retry, error }: { retry?: Retry | null; error?: ApiError }) {
  return <div class="pair">
    <InputField label="Maximum attempts" name="retry" error={error} inputMode="numeric" placeholder="the function’s setting" defaultValue={retry ? String(retry.max_attempts) : ""} />
    <InputField label="First retry delay" name="backoff" placeholder="10s" defaultValue={retry?.backoff ?? ""} />
    <InputField label="Backoff multiplier" name="multiplier" placeholder="2" defaultValue={retry ? String(retry.multiplier) : ""} />
    <InputField label="Longest retry delay" name="max_backoff" placeholder="10m" defaultValue={retry?.max_backoff ?? ""} />
  </div>
}

/** The retry of a form, as the API takes it; null is the function's. */
export function readRetry(fields: Fields): object | null {
  const retry = {
    max_attempts: readWhole(fields, "retry"), backoff: fields.backoff || null,
    multiplier: readDecimal(fields, "multiplier"), max_backoff: fields.max_backoff || null,
  }
  const given = Object.entries(retry).filter(([, value]) => value !== null)
  return given.length ? Object.fromEntries(given) : null
}

export function StartWithinField({ of, error }: { of?: { start_within?: string }; error?: ApiError }) {
  return <InputField label="Cancel if not started within" name="start_within" error={error} hint="Such as 15m or 2h after it is due. For work that is useless when it is late." autocomplete="off" placeholder="no deadline" defaultValue={of?.start_within ?? ""} />
}

export function PriorityField({ of, error }: { of?: { priority?: number }; error?: ApiError }) {
  return <InputField label="Priority" name="priority" error={error} hint="Of the runs that are due, those with a higher number start first." placeholder="0" defaultValue={of?.priority ? String(of.priority) : ""} />
}

/** When a pause ends by itself. */
export const untilField = (error?: ApiError) =>
  <InputField label="Until" name="until" error={error} hint={`${cityOf(shownZone())} time. Leave it empty, and the pause lasts until somebody resumes it.`} type="datetime-local" />

export const readUntil = ({ until }: Fields) => until ? { until: fromInput(until) } : {}

/** Checkboxes that are one field of a form: the chosen values, with spaces between them. A draft keeps only texts. */
export function useChosen(name: string, first: string[]) {
  const [text, setText] = useState(first.join(" ")), input = useRef<HTMLInputElement>(null), chosen = text.split(" ").filter(Boolean)
  const toggle = (value: string) => {
    input.current!.value = (chosen.includes(value) ? chosen.filter(other => other !== value) : [...chosen, value]).join(" ")
    input.current!.dispatchEvent(new Event("input", { bubbles: true }))
  }
  return {
    field: <input ref={input} type="hidden" name={name} value={text} onInput={event => setText(event.currentTarget.value)} />,
    box: (value: string) => ({ type: "checkbox" as const, checked: chosen.includes(value), onChange: () => toggle(value) }),
  }
}

interface MoreProps {
  summary?: string
  /** What its fields contain, in words. */
  contents?: string
  error?: ApiError
  names: string[]
  open?: boolean
  children: ComponentChildren
}

/** The rarer fields, folded away until one of them has an error, or gets back what was typed before. */
export function More({ summary = "More", contents, error, names, open, children }: MoreProps) {
  const element = useRef<HTMLDetailsElement>(null)
  const unfold = () => { element.current!.open = true }
  useLayoutEffect(() => { if (open || error && names.includes(error.field.split(/[.[]/)[0]!)) unfold() }, [error])

  // A browser refuses an invalid field silently unless it can show that field.
  return <details ref={element} onInput={unfold} onInvalidCapture={unfold}><summary>{summary}{contents && <> <small>{contents}</small></>}</summary>{children}</details>
}

/** Where the form that changes a record is kept, until somebody has changed the record. Runs of a schedule do not. */
export function draftOf(record: Meta): string {
  return `${record.id} ${record.modified_date}`
}

/** What somebody changed in a form, so that an update leaves alone what others changed meanwhile. */
export function changed(before: object, after: object): object {
  const old = before as Record<string, unknown>
  return Object.fromEntries(Object.entries(after).filter(([name, value]) => JSON.stringify(value) !== JSON.stringify(old[name])))
}

/** No form changes these. */
const noVersion = { code: "", files: {}, lock: "" }

/**
 * Updates the record that a form was opened with. If others have changed it since, it says what, and asks
 * whether to go on.
 */
export function useUpdate<R extends Meta>(entity: "trigger" | "item" | "function" | "rule" | "hook" | "automation" | "limit" | "calendar", record?: R): (input: object) => Promise<R> {
  const seen = useRef(record)
  return async input => {
    for (;;) {
      const { id, revision } = seen.current!
      try {
        seen.current = await ask<R>(entity + ".update", { ...input, id, if_revision: revision })
        saved.value = { by: entity + ".get", record: seen.current }
        return seen.current
      } catch (error) {
        if (failure(error).code !== "conflict") throw error
        const latest = await ask<R>(entity + ".get", { id })
        if (latest.revision === revision) throw error
        const others = differences({ ...seen.current, ...noVersion }, { ...latest, ...noVersion })
        seen.current = latest
        if (others.length) throw new Question(`Not saved: others have changed it since you opened it (${others.join("; ")}). If you save now, what you changed replaces theirs, and the rest stays.`, "Save mine")
      }
    }
  }
}

const overdueMax = 120_000 // ms: fields of a time have no seconds

/** Asks before something is sent whose time is over: it may be a slip. */
export function checkDue(at: string | null, sure: boolean, field = "run_date_time"): void {
  const ago = at ? now.peek() - +new Date(at) : 0
  if (ago > overdueMax && !sure) throw new Question(`${moment(at!, now.peek())} was ${relative(at!, now.peek())}. Correct the time, or run it at once.`, "Run it at once", field)
}
