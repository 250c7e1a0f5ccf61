// The closed dates in the form of a calendar. The node reads them, with the code of imports and of the command line.
import { useEffect, useRef, useState } from "preact/hooks"
import { ApiError, failure } from "../api"
import { dateOrders, dateWords } from "../dates"
import { Options } from "../fields"
import { count, Field } from "../parts"
import { post } from "../post"

/** node/web/calendar.go defines it. */
interface ReadDates { dates: string[]; notes: string[]; text?: string }

const typingPause = 250 // ms
const mebibytesMax = 8 // as on the node

export async function readDates(text: string, order = "", signal?: AbortSignal): Promise<ReadDates> {
  const response = await post("calendar-dates", { text, date_order: order }, "Belfry does not respond: is the node running?", signal)
  return JSON.parse(await response.text()) as ReadDates
}

async function textOfICS(file: File): Promise<string> {
  if (file.size > mebibytesMax << 20) throw new ApiError("too_large", `The file has more than ${mebibytesMax} MiB: export only the calendar of the closed days.`)

  const text = await file.text()
  if (!/BEGIN:VCALENDAR/i.test(text)) throw new ApiError("invalid", "This is not an .ics file: export the calendar as .ics in UTF-8, and unpack it if it is a .zip.")
  return text
}

function useReading(text: string, order: string) {
  const [reading, setReading] = useState<{ read?: ReadDates; wrong?: ApiError }>({})

  useEffect(() => {
    const abort = new AbortController()
    const read = async () => {
      const next = await readDates(text, order, abort.signal).then(read => ({ read }), (error: unknown) => ({ wrong: failure(error) }))
      if (!abort.signal.aborted) setReading(next)
    }

    const timer = setTimeout(() => void read(), typingPause)
    return () => {
      clearTimeout(timer)
      abort.abort()
    }
  }, [text, order])

  return reading
}

function inShort(dates: string[]): string {
  const last = dates.length > 1 ? ` ${dates.length > 2 ? "…" : "and"} ${dateWords(dates.at(-1)!)}` : ""
  return `${count(dates.length, "date")}: ${dateWords(dates[0]!)}${last}.`
}

export function DatesFields({ first, error }: { first: string[]; error?: ApiError }) {
  const [text, setText] = useState(first.join("\n"))
  const [order, setOrder] = useState("")
  const [file, setFile] = useState<{ notes?: string[]; wrong?: ApiError }>({})
  const { read, wrong } = useReading(text, order)
  const area = useRef<HTMLTextAreaElement>(null)

  // The event lets the form keep its draft.
  const showEvents = ({ text: lines, notes }: ReadDates) => {
    if (!lines || !area.current) return

    setFile({ notes })
    area.current.value = lines
    area.current.dispatchEvent(new Event("input", { bubbles: true }))
  }
  useEffect(() => { if (read) showEvents(read) }, [read])

  const add = async (input: HTMLInputElement) => {
    try {
      const chosen = input.files?.[0]
      if (!chosen) return

      const events = await readDates(await textOfICS(chosen))
      showEvents({ ...events, text: `${area.current?.value ?? ""}\n${events.text ?? ""}`.trim() })
    } catch (error) {
      setFile({ wrong: new ApiError("invalid", failure(error).message, "ics") })
    }
    input.value = "" // else a corrected file of the same name would be no change
  }

  const notes = [...new Set([...file.notes ?? [], ...read?.notes ?? []])]
  const needsOrder = !!order || [wrong, error].some(one => one?.field === "date_order")

  return <>
    <Field label="Closed dates" name="dates" hint={<>
      {wrong && wrong.message !== error?.message && <b class="bad words">{wrong.message} </b>}
      {!!read?.dates.length && <b>{inShort(read.dates)} </b>}
      Type or paste them, such as 2026-12-25, 12/25/2026, 25 Dec 2026, or 2026-12-24 to 2026-12-31. Names beside them are left out.
    </>}>
      <textarea ref={area} name="dates" class="mono" rows={10} wrap="off" spellcheck={false} value={text} onInput={event => setText(event.currentTarget.value)} />
    </Field>
    {notes.map(note => <p key={note} class="soft words">{note[0]!.toUpperCase() + note.slice(1)}.</p>)}
    {needsOrder && <Field label="Order of day and month" name="date_order">
      <select name="date_order" onInput={event => setOrder(event.currentTarget.value)}><Options of={dateOrders} chosen={order} /></select>
    </Field>}
    <Field label="Add an .ics file" name="ics" error={file.wrong} hint="From Google, Outlook or Apple. Each all-day event becomes a line above, which you can delete.">
      <input type="file" accept=".ics,text/calendar" onChange={event => void add(event.currentTarget)} />
    </Field>
  </>
}
