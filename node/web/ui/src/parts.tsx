// What all pages are built from.
import { signal } from "@preact/signals"
import { type ComponentChildren, createContext, type JSX, type TargetedEvent } from "preact"
import { useContext, useEffect, useLayoutEffect, useRef, useState } from "preact/hooks"
import { type ApiError, ask, failure, type Meta, parseJSON, Question, type Ref, type Status } from "./api"
import { focusInert, focusOpened } from "./focus"
import { controlOf, withLabels } from "./form-error"
import { readMembers } from "./json-text"
import { keepForm } from "./kept"
import { lostSince, now, refresh } from "./live"
import { Help, type ManualPage } from "./manual"
import { type Owned, Owner } from "./owner"
import { goBack, setQuery } from "./route"
import { actsFor, may } from "./session"
import { moment, relative, utc } from "./time"

/** What screen readers say, and the corner of the page shows, after an action. */
export const said = signal("")
let silence = 0

export function say(text: string): void {
  said.value = text === said.peek() ? text + "\u00a0" : text // screen readers repeat a message only if it differs
  clearTimeout(silence)
  silence = window.setTimeout(() => { said.value = "" }, 5000)
}

/** What the tab shows before the name of the page. */
export const heading = signal("")

/** Names the tab. The first letters count, as many tabs leave room for no more. */
export function useHeading(text?: string): void {
  useEffect(() => {
    if (!text) return undefined // a form within the page may name it
    heading.value = text
    return () => { if (heading.peek() === text) heading.value = "" }
  }, [text])
}

/** Also what only a step can be. */
type Shown = Status | "Waiting" | "Skipped"

/** A run that waits in a step is Queued in the API. People would take that for late. */
export const statusOf = (of: { status: Status; waiting?: object }): Shown => of.waiting ? "Waiting" : of.status

const statuses: Record<Shown, [icon: string, word: string, colour: string]> = {
  Queued: ["○", "Queued", "soft"],
  Processing: ["●", "Running", "busy"],
  Completed: ["✓", "Completed", "ok"],
  Failed: ["✕", "Failed", "bad"],
  Canceled: ["⊘", "Canceled", "soft"],
  Waiting: ["◔", "Waiting", "busy"],
  Skipped: ["↷", "Skipped", "soft"],
}

export function StatusMark({ status }: { status: Shown }) {
  const [icon, word, colour] = statuses[status]
  return <span class={"st " + colour}><i aria-hidden="true" class={status === "Processing" ? "live" : ""}>{icon}</i>{word}</span>
}

/** A time in the viewer's zone, in UTC when the pointer rests on it, and how far away it is. */
export function When({ at, away = true, seconds }: { at?: string; away?: boolean; seconds?: boolean }) {
  if (!at) return <span class="soft">–</span>
  const time = new Date(at)
  return <time dateTime={at} title={utc(time)}>{moment(time, now.value, seconds)}{away && <> <small>{relative(time, now.value)}</small></>}</time>
}

/** The address of a record by its id. */
export function addressOf(id: string): string {
  const folders: Record<string, string> = { fun: "functions", sts: "schedules", sci: "items", run: "runs", rul: "rules", hok: "hooks", aut: "automations", lim: "limits", cal: "calendars" }
  const folder = folders[id.split("_")[0]!]
  return folder ? `/${folder}/${id}` : ""
}

const entityWords: Record<string, string> = { trigger: "schedule", hook: "webhook", history: "retention" }

/** What the web UI calls an entity of the API. */
export const entityWord = (entity: string) => entityWords[entity] ?? entity

export function RefLink({ to }: { to?: Ref }) {
  if (!to?.id) return <span class="soft">–</span>
  const address = addressOf(to.id)
  return address ? <a href={address}>{to.name || to.id}</a> : <span>{to.name || to.id}</span>
}

export function ErrorNote({ error }: { error?: ApiError }) {
  return error ? <p class="error" role="alert">{error.message}</p> : null
}

/** Stands in place of contents that the user's role does not show. */
export function Hidden() {
  return <span class="withheld">hidden for your role</span>
}

/** Whether a record has a field that the user's role does not show. */
export const hides = (record: { hidden?: string[] }, field: string) => !!record.hidden?.includes(field)

interface ActionProps {
  /** What happens on a click. An error that it throws appears beside the button. */
  act: () => unknown
  /** The request that it leads to, such as "trigger.pause". Users who may not send it see no button. */
  needs?: string
  children?: ComponentChildren
  /** The user as whom the work runs, if the request acts for that user. */
  runsAs?: Ref
  main?: boolean
  /** It deletes something. */
  danger?: boolean
  shortcut?: string
  label?: string
  disabled?: boolean
  /** Makes it a switch that is on or off. */
  on?: boolean
}

export function Action({ act, needs, runsAs, children, main, danger, shortcut, label, disabled, on }: ActionProps) {
  const [state, setState] = useState<{ busy?: boolean; error?: ApiError }>({})
  const offline = !!lostSince.value
  useEffect(() => { if (!offline && state.error?.code === "offline") setState({}) }, [offline]) // the node answers again
  const click = async () => {
    if (state.busy) return
    setState({ busy: true })
    try {
      const done = act()
      if (done instanceof Promise) await done.finally(refresh)
      setState({})
    } catch (error) {
      setState({ error: failure(error) })
    }
  }
  if (needs && !may(needs) || runsAs && !actsFor(runsAs)) return on === undefined ? null : <span class="soft">{on ? "active" : "paused"}</span>
  return <span class="action">
    <button type="button" class={on !== undefined ? "switch" : main ? "main" : danger ? "danger" : ""} role={on !== undefined ? "switch" : undefined} aria-checked={on}
      data-key={shortcut} aria-label={label} disabled={disabled} aria-busy={state.busy} onClick={click}>{children}</button>
    <ErrorNote error={state.error} />
  </span>
}

/** Opens the form of the record on this page. */
export const Change = ({ entity, runsAs }: { entity: string; runsAs?: Ref }) => <Action needs={entity + ".update"} runsAs={runsAs} shortcut="e" act={() => setQuery({ edit: "1" })}>Change</Action>

/** A native dialog, open while it is rendered. */
export function Dialog({ title, close, children }: { title: string; close: () => void; children: ComponentChildren }) {
  const element = useRef<HTMLDialogElement>(null)
  useLayoutEffect(() => {
    const dialog = element.current!
    dialog.showModal() // at once: the next key is for it
    focusOpened(dialog)
    if (dialog.scrollTop && dialog.querySelector("[autofocus]:focus")) dialog.focus() // a phone would scroll back to the field
    dialog.scrollTop = 0
    return () => dialog.close() // the focus returns to where it was
  }, [])
  return <dialog ref={element} aria-label={title} onClose={close}>
    <div class="pad"><h2>{title}</h2>{children}</div>
  </dialog>
}

interface Asked {
  manual: ManualPage
  title: string
  /** What will happen. */
  says?: ComponentChildren
  /** What the buttons say. */
  yes: string
  no?: string
  danger?: boolean
  /** sure is true after the yes to a Question that it has thrown. */
  act: (fields: Fields, sure: boolean) => unknown
  /** What else can be said, such as a reason. */
  fields?: (error?: ApiError) => ComponentChildren
}

const asked = signal<Asked>()

/**
 * Asks before a click or a key starts or ends work: runs, pauses, resumes, cancels or deletes. focusOpened chooses the
 * focus. What only changes the page, saves what somebody typed, or tries a function in the editor does not ask.
 */
export function askFirst(question: Asked): void {
  asked.value = question
}

const manualOf = {
  automation: "automations", calendar: "holidays", function: "functions", hook: "webhooks", limit: "rate-limits", rule: "rules", trigger: "schedules",
} satisfies Record<string, ManualPage>

/** Asks, deletes a record, and goes back to its list. */
export function askToDelete(entity: keyof typeof manualOf, { id, name }: Meta, says: ComponentChildren, options?: object): void {
  const act = async () => {
    await ask(entity + ".delete", { id, ...options })
    say(`${name} is deleted`)
    goBack("/" + addressOf(id).split("/")[1])
  }
  askFirst({ manual: manualOf[entity], title: `Delete ${name}?`, yes: "Delete", no: "Keep it", danger: true, act, says })
}

/** The dialog of askFirst. */
export function AskedFirst() {
  const of = asked.value
  if (!of) return null
  const close = () => { if (asked.peek() === of) asked.value = undefined }
  return <Dialog key={of.title} title={of.title} close={close}>
    {of.says && <div class="field">{of.says}</div>}
    <Form manual={of.manual} send={async (fields, _, sure) => { await of.act(fields, sure); close() }} submit={of.yes} close={close} keep={of.no} danger={of.danger}>{of.fields ?? (() => null)}</Form>
  </Dialog>
}

/** Why a user cancels something. */
export const reasonField = (error?: ApiError, autofocus = false) =>
  <InputField label="Reason" name="reason" error={error} hint="Others see it. You can leave it empty." autofocus={autofocus} autocomplete="off" />

/** A pause can be undone, so its reason takes the focus. */
export const pauseReasonField = (error?: ApiError) => reasonField(error, true)

export type Fields = Record<string, string>

export const fieldsOf = (form: HTMLFormElement): Fields => Object.fromEntries([...new FormData(form)].map(([name, value]) => [name, String(value)]))

export { withLabels }

/** The error of the form around a field. */
const FormError = createContext<ApiError | undefined>(undefined)

interface FormProps {
  /** The page of the manual that explains the form. */
  manual: ManualPage
  /**
   * Sends the form; before is what stood in it at first, and sure is true after the yes to a question. An
   * error appears at the field that it names, else above the buttons.
   */
  send: (fields: Fields, before: Fields, sure: boolean) => unknown
  submit: string
  close?: () => void
  /** What the button says that closes the form; "Cancel" if absent. With "", there is no such button, and submitting only closes it. */
  keep?: string
  /** It deletes something. */
  danger?: boolean
  /** Keeps what was typed under this key until it is sent or given up. */
  draft?: string
  /** The record that it changes, which a file may own. */
  of?: Owned
  children: (error?: ApiError) => ComponentChildren
  /** Further buttons. */
  more?: ComponentChildren
}

export function Form({ manual, send, submit, close, keep = "Cancel", danger, draft, of, children, more }: FormProps) {
  const [state, setState] = useState<{ busy?: boolean; error?: ApiError }>({})
  const form = useRef<HTMLFormElement>(null)
  const before = useRef<Fields>({})
  const [restored, setRestored] = useState(false)
  useLayoutEffect(() => {
    before.current = fieldsOf(form.current!)
    const kept = draft && sessionStorage.getItem(draft)
    setRestored(!!kept && kept !== JSON.stringify([...new FormData(form.current!)]))
    focusOpened(form.current!)
    return draft ? keepForm(form.current!, draft) : undefined
  }, [draft])
  useLayoutEffect(() => {
    for (const field of form.current!.querySelectorAll(".field")) field.classList.toggle("by-hand", !!of?.changed_by_hand?.some(name => field.querySelector(`[name=${name}]`)))
  }, [of])
  const drop = () => draft && sessionStorage.removeItem(draft)
  const onSubmit = async (event: TargetedEvent<HTMLFormElement>) => {
    event.preventDefault()
    if (state.busy) return
    const fields = fieldsOf(event.currentTarget)
    setState({ busy: true })
    try {
      await send(fields, before.current, state.error instanceof Question)
      drop()
      refresh()
      setState({})
    } catch (error) {
      setState({ error: withLabels(failure(error), form.current) })
    }
  }
  const question = state.error instanceof Question ? state.error : undefined
  const placed = controlOf(state.error, form.current)
  useLayoutEffect(() => { // a second Enter must neither answer the question nor discard the form
    if (question) focusInert(form.current!.querySelector<HTMLElement>(".error") ?? form.current)
  }, [question])
  useEffect(() => {
    placed?.closest("form details:has(.error)")?.setAttribute("open", "") // the error of a folded field may stand outside the fold
    if (!question) placed?.focus()
    if (state.error) form.current?.querySelector(".error")?.scrollIntoView({ block: "nearest" })
  }, [state.error])
  const onInput = (event: TargetedEvent<HTMLFormElement>) => { // another answer is another question
    if (question?.field && (event.target as HTMLInputElement).name === question.field) setState({})
  }
  return <form ref={form} onSubmit={onSubmit} onInput={onInput}>
    <Owner of={of} form />
    {restored && <div class="field buttons"><span>Not saved yet: this is what you typed before.</span><button type="button" onClick={() => { drop(); location.reload() }}>Start over</button></div>}
    <FormError.Provider value={state.error}>{children(state.error)}</FormError.Provider>
    {!placed?.closest(".field") && <ErrorNote error={state.error} />}
    <p class="buttons">
      <button class={danger ? "main danger" : "main"} aria-busy={state.busy} data-key="Ctrl s" data-safe={keep ? undefined : true}>{question?.yes ?? submit}</button>
      {more}
      {close && keep && <button type="button" data-safe onClick={() => { drop(); close() }}>{keep}</button>}
      <Help page={manual} />
    </p>
  </form>
}

interface FieldProps {
  label: string
  /** The field's name in the API. */
  name: string
  /** An error that does not come from sending the form, such as that of a preview. */
  error?: ApiError
  hint?: ComponentChildren
  children: ComponentChildren
}

/** A labelled field, with the error that names it. */
export function Field({ label, name, error, hint, children }: FieldProps) {
  const ofForm = useContext(FormError)
  const mine = [error, ofForm].find(one => one?.field.split(/[.[]/)[0] === name)
  return <div class="field"><label>{label}{children}</label>{hint && <small>{hint}</small>}<ErrorNote error={mine} /></div>
}

/** A Field with one input of its name. */
export function InputField({ label, name, error, hint, ...input }: Omit<FieldProps, "children"> & JSX.IntrinsicElements["input"]) {
  return <Field label={label} name={name} error={error} hint={hint}><input name={name} {...input} /></Field>
}

/** Reads the JSON object that somebody typed as data. */
export function readData(text: string, field = "data"): Record<string, unknown> {
  return readMembers(text, field).size ? parseJSON(text) as Record<string, unknown> : {}
}

/** Undefined while somebody is in the middle of the JSON. */
export function tryRead<T>(read: (text: string) => T, text: string): T | undefined {
  try {
    return read(text)
  } catch {
    return undefined
  }
}

export function json(value: unknown): string {
  return JSON.stringify(value, null, 2) ?? ""
}

export { visible } from "./visible"

/** A note of the API as a sentence. */
export const sentenceOf = (note: string) => note[0]!.toUpperCase() + note.slice(1) + "."

/** "1 run", "1,208 runs". */
export function count(n: number, noun: string): string {
  return `${n.toLocaleString("en")} ${noun}${n === 1 ? "" : "s"}`
}

/** Says that a list is loading, empty, or cannot be read. */
export function Empty({ answer, what, children }: { answer: { value?: unknown; error?: ApiError }; what: string; children?: ComponentChildren }) {
  if (answer.error?.code === "hidden") return <p class="pad"><Hidden /></p>
  if (answer.error && !answer.value) return <ErrorNote error={answer.error} />
  return <p class="soft pad">{answer.value ? children ?? `No ${what}.` : "Loading…"}</p>
}
