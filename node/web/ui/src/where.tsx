// The search by a field of the data: email=ann@example.com.
import { useState } from "preact/hooks"
import { ask, type Meta, type Page } from "./api"
import { type Answer, useAnswer } from "./live"
import { place, setQuery } from "./route"
import { seesContents } from "./session"

/** Reads what a user has typed as the filter where. It returns undefined for a name. */
export function readWhere(text = ""): Record<string, string> | undefined {
  const [, path, value = ""] = /^([^\s=]+)=(.*)$/.exec(text.trim()) ?? []
  return path && seesContents() ? { [path]: value } : undefined
}

/** The filter where of the list on this page, unless the user has said that this text is a name. */
export const whereOf = (text = "") => place.value.query.get("literal") === text ? undefined : readWhere(text)

export const searchLabel = () => seesContents() ? "Name, or field=value" : "Name"

/** named counts the records that have the text in their name. */
type Found<R> = Page<R> & { named?: number; moreNamed?: boolean }

interface Input { name?: string; cursor?: string; limit: number; [filter: string]: unknown }

/**
 * Asks for a page of items or runs. A name such as email=ann@example.com searches their data. One request searches only some
 * of them, so it asks until the page is full; sofar has what it has found meanwhile. That may take long, so changes at the
 * node do not restart it. A name may contain "=" too, so the first page begins with the records that are named so.
 */
export function usePage<R extends Meta>(name: string, input: Input, watched: string[]): Answer<Page<R>> & { sofar?: Page<R> } {
  const where = whereOf(input.name), key = JSON.stringify(input)
  const [part, setPart] = useState<{ key: string; page: Page<R> }>()
  const search = async (_: string, filters: object, signal: AbortSignal) => {
    const named: Page<R> = input.cursor ? { records: [], next: "" } : await ask(name, input, signal)
    const ids = new Set(named.records.map(record => record.id))
    const withNamed = (page: Page<R>): Found<R> =>
      ({ ...page, records: [...named.records, ...page.records.filter(record => !ids.has(record.id))], named: ids.size, moreNamed: !!named.next })

    let whole: Page<R> = { records: [], next: input.cursor ?? "", searched: 0 }
    do {
      setPart({ key, page: withNamed({ ...whole, next: "" }) })
      const page = await ask<Page<R>>(name, { ...filters, cursor: whole.next, limit: input.limit - whole.records.length }, signal)
      whole = { ...page, records: [...whole.records, ...page.records], searched: whole.searched! + (page.searched ?? 0) }
    } while (whole.next && whole.records.length < input.limit)
    return withNamed(whole)
  }
  const answer = useAnswer<Page<R>>(name, where ? { ...input, name: undefined, where } : input, where ? [] : watched, where && search)
  return { ...answer, sofar: where && !answer.value && !answer.error && part?.key === key ? part.page : undefined }
}

/** "2 found in 40,000 searched", with dots while the search goes on. */
export function Searched({ answer: { value, sofar } }: { answer: { value?: Found<unknown>; sofar?: Found<unknown> } }) {
  const page = value ?? sofar

  return <>
    <span class="soft" role="status">
      {page && `${page.records.length} found in ${(page.searched ?? 0).toLocaleString("en")} searched${sofar ? "…" : ""}`}
      {!!page?.named && `, ${page.named} of them by name`}{page?.moreNamed && ". More names may match."}
    </span>
    <button type="button" class="link text" onClick={() => setQuery({ literal: place.value.query.get("name")!, cursor: "" })}>Search only names</button>
  </>
}
