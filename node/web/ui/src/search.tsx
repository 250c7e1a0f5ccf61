// The search for a text in items and runs.
import { useState } from "preact/hooks"
import { ask, joined, type Meta, type Page } from "./api"
import { type Answer, useAnswer } from "./live"
import type { TextMatch } from "./records"
import { place, setQuery } from "./route"
import { seesContents } from "./session"
import { replacesName, type Titled } from "./title"

/** Bookmarks such as ?name=email=ann@example.com search the data, unless literal repeats the name. */
const isFieldAndValue = (text: string) => /^[^\s=]+=/.test(text.trim())

/** What the search field selects: ?text= searches everything that the user may see, and ?name= only names. */
export function searchFilter(): Record<string, string> {
  const { query } = place.value
  const name = query.get("name")
  const text = name || query.get("text")
  if (!text) return {}

  const onlyNames = name && (!isFieldAndValue(name) || query.get("literal") === name)
  return onlyNames || !seesContents() || !text.trim() ? { name: text } : { text }
}

/** Whether the text must be a whole argument. */
const onlyArguments = () => !!searchFilter().text && place.value.query.has("argument")

/** The properties of the search field. */
export function searchField() {
  return { name: place.value.query.get("name") ? "name" : "text", label: seesContents() && !searchFilter().name ? "Name or any text" : "Name" }
}

type Found<R> = Page<R> & { stopped?: boolean }

/** While a search continues, sofar has what it has found. */
export interface Searching<R> { value?: Found<R>; sofar?: Found<R>; stop?: () => void }

interface Input { text?: string; cursor?: string; limit: number; [filter: string]: unknown }

/**
 * Asks for a page of a list. With a text, one request searches only some records, so it asks until the page is full or the user
 * stops it. That may take long, so changes at the node do not restart it.
 */
export function usePage<R extends Meta>(list: string, filters: Input, watched: string[]): Answer<Page<R>> & Searching<R> {
  const input: Input = filters.text && onlyArguments() ? { ...filters, argument: true } : filters
  const key = JSON.stringify(input)
  const [progress, setProgress] = useState<{ key: string; sofar: Page<R>; stop: () => void }>()

  const search = async (operation: string, _: object, left: AbortSignal): Promise<Found<R>> => {
    const abort = new AbortController()
    const stop = () => abort.abort()
    left.addEventListener("abort", stop)

    let whole: Page<R> = { records: [], next: input.cursor ?? "", searched: 0 }
    try {
      do {
        setProgress({ key, sofar: { ...whole, next: "" }, stop })
        const part = await ask<Page<R>>(operation, { ...input, cursor: whole.next, limit: input.limit - whole.records.length }, abort.signal)
        whole = joined(whole, part)
      } while (whole.next && whole.records.length < input.limit)
    } catch (error) {
      if (!abort.signal.aborted) throw error
      return { ...whole, stopped: true }
    }
    return whole
  }

  const searches = !!input.text
  const answer = useAnswer<Found<R>>(searches ? list.replace(".list", ".search") : list, input, searches ? [] : watched, searches ? search : undefined)
  const continues = searches && !answer.value && !answer.error && progress?.key === key
  return continues ? { ...answer, sofar: progress.sofar, stop: progress.stop } : answer
}

/** "2 found in 40,000 searched", with dots while the search continues. */
export function Searched({ answer: { value, sofar, stop } }: { answer: Searching<unknown> }) {
  const page = value ?? sofar

  return <>
    <span class="soft" role="status">
      {page && `${page.records.length} found in ${(page.searched ?? 0).toLocaleString("en")} searched`}
      {sofar ? "…" : value?.stopped ? ". Stopped before the end." : value?.next && ". Older ones may match, too."}
    </span>
    {stop && <button type="button" onClick={stop}>Stop searching</button>}
  </>
}

/** What an empty list says while its search has not reached the end. */
export function unfinishedSearch({ value, sofar }: Searching<unknown>): string | undefined {
  return sofar ? "Searching…" : value?.stopped ? "No match so far." : undefined
}

/** Switches between all text and names. Changes of all that match take only a name. */
export function SearchScope() {
  const { text, name } = searchFilter()
  if (onlyArguments()) return <button type="button" class="link text" onClick={() => setQuery({ argument: "", cursor: "" })}>Search all text, not only arguments</button>

  if (text) {
    const onlyNames = () => setQuery({ text: "", name: text, literal: isFieldAndValue(text) ? text : "", cursor: "" })
    return <button type="button" class="link text" title="You can then change all that match" onClick={onlyNames}>Search only names</button>
  }

  if (!name?.trim()) return null
  if (!seesContents()) return <FunctionOfTitle title={name} />
  return <button type="button" class="link text" onClick={() => setQuery({ text: name, name: "", literal: "", cursor: "" })}>Search all text</button>
}

/** A viewer searches only stored names, such as task ids, while the list shows the names of their functions. */
function FunctionOfTitle({ title }: { title: string }) {
  const name = title.replace(/\(.*/s, "").trim()
  const functions = useAnswer<Page<Meta>>("function.list", name ? { name, limit: 100 } : undefined).value?.records ?? []
  const meant = functions.length === 1 ? functions[0] : functions.find(f => f.name === name)
  if (!meant) return null

  const select = () => setQuery({ text: "", name: "", literal: "", cursor: "", function: meant.id })
  return <button type="button" class="link text" onClick={select}>Show all of the function {meant.name}</button>
}

/** Under a name in a list: the beginning of the data unless the title has it, and where a search has found its text. */
export function Contents({ of }: { of: Titled & { about?: string; match?: TextMatch } }) {
  const { match } = of
  const about = !replacesName(of) && of.about

  return <>
    {about && <div class="contents soft" title={about}>{about}</div>}
    {match && <div class="match"><span class="soft">Found in {placeOf(match)}:</span> <Excerpt text={match.excerpt} /></div>}
  </>
}

function placeOf({ field, path, step, attempt }: TextMatch): string {
  return [field.replace("_", " "), path && `.${path}`, step && ` of step “${step}”`, attempt && ` of attempt ${attempt}`].filter(Boolean).join("")
}

function Excerpt({ text }: { text: string }) {
  const literal = searchFilter().text?.trim().normalize().replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")
  const found = literal && new RegExp(literal, "iu").exec(text)
  if (!found) return <>{text}</>
  return <>{text.slice(0, found.index)}<mark>{found[0]}</mark>{text.slice(found.index + found[0].length)}</>
}
