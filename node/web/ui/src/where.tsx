// The search by a field of the data: email=ann@example.com.
import { useState } from "preact/hooks"
import { ask, type Page } from "./api"
import { type Answer, useAnswer } from "./live"
import { seesContents } from "./session"

/** Reads what a user has typed as the filter where. It returns undefined for a name. */
export function whereOf(text = ""): Record<string, string> | undefined {
  const [, path, value = ""] = /^([^\s=]+)=(.*)$/.exec(text.trim()) ?? []
  return path && seesContents() ? { [path]: value } : undefined
}

export const searchLabel = () => seesContents() ? "Name, or field=value" : "Name"

interface Input { name?: string; cursor?: string; limit: number; [filter: string]: unknown }

/**
 * Asks for a page of items or runs. A name such as email=ann@example.com searches their data. One request searches only some
 * of them, so it asks until the page is full; sofar has what it has found meanwhile. That may take long, so changes at the
 * node do not begin it anew.
 */
export function usePage<R>(name: string, input: Input, watched: string[]): Answer<Page<R>> & { sofar?: Page<R> } {
  const where = whereOf(input.name), key = JSON.stringify(input)
  const [part, setPart] = useState<{ key: string; page: Page<R> }>()
  const search = async (_: string, filters: object, signal: AbortSignal) => {
    let whole: Page<R> = { records: [], next: input.cursor ?? "", searched: 0 }
    do {
      setPart({ key, page: { ...whole, next: "" } })
      const page = await ask<Page<R>>(name, { ...filters, cursor: whole.next, limit: input.limit - whole.records.length }, signal)
      whole = { ...page, records: [...whole.records, ...page.records], searched: whole.searched! + (page.searched ?? 0) }
    } while (whole.next && whole.records.length < input.limit)
    return whole
  }
  const answer = useAnswer<Page<R>>(name, where ? { ...input, name: undefined, where } : input, where ? [] : watched, where && search)
  return { ...answer, sofar: where && !answer.value && !answer.error && part?.key === key ? part.page : undefined }
}

/** "2 found in 40,000 searched", with dots while the search goes on. */
export function Searched({ answer: { value, sofar } }: { answer: { value?: Page<unknown>; sofar?: Page<unknown> } }) {
  const page = value ?? sofar
  return <span class="soft" role="status">
    {page && `${page.records.length} found in ${(page.searched ?? 0).toLocaleString("en")} searched${sofar ? "…" : ""}`}
  </span>
}
