// Finds the records and the users that the audit log knows, including deleted ones.
import { useState } from "preact/hooks"
import type { Meta, Page } from "../api"
import { useAnswer } from "../live"
import { addressOf, entityWord, ErrorNote } from "../parts"
import type { AuditedRecord, AuditedRecords } from "../records"
import { setQuery } from "../route"

const recordsMax = 15
const itemsMax = 5
const usersMax = 1000

/** The names of all users by their ids. A new person may have the name of a deleted one, so that one shows its id. */
export function useActors(): Record<string, string> {
  const users = useAnswer<AuditedRecords>("audit.records", { entity: "user", limit: usersMax }, ["user"]).value?.records ?? []
  return Object.fromEntries(users.map(({ id, name, deleted }) => [id, deleted ? `${id} (deleted)` : name]))
}

/** Finds a record by a part of its name, or by its id. */
export function RecordSearch() {
  const [text, setText] = useState("")
  const words = text.trim()
  const records = useAnswer<AuditedRecords>("audit.records", words ? { text: words, limit: recordsMax } : undefined)
  const items = useAnswer<Page<Meta>>("item.list", words ? { name: words, limit: itemsMax, order: "due", brief: true } : undefined)

  const found: AuditedRecord[] = [
    ...records.value?.records ?? [],
    ...items.value?.records.map(({ id, name }) => ({ entity: "item", id, name, deleted: false })) ?? [],
  ]
  const isCut = (records.value?.count ?? 0) > recordsMax || !!items.value?.next
  const isEmpty = !found.length && !!records.value && !!items.value && !addressOf(words)
  const error = records.error ?? items.error

  const open = (id?: string) => { if (id) setQuery({ id, entity: "", cursor: "" }) }
  const submit = (event: SubmitEvent) => {
    event.preventDefault()
    open(found[0]?.id ?? (addressOf(words) && words))
  }

  return <form class="menu" onSubmit={submit}>
    <input type="search" placeholder="Name or id of a record" aria-label="Name or id of a record" value={text} onInput={event => setText(event.currentTarget.value)} />
    {words && (found.length > 0 || isEmpty || error) && <ul class="sheet">
      {found.map(r => <li key={r.entity + r.id}><button type="button" class="link" onClick={() => open(r.id)}>{r.name} <small>{kindOf(r)}</small></button></li>)}
      {isCut && <li class="soft">More records match: type more of the name.</li>}
      {isEmpty && <li class="soft">No name matches.</li>}
      {error && <li><ErrorNote error={error} /></li>}
    </ul>}
  </form>
}

function kindOf({ entity, id, name, deleted }: AuditedRecord): string {
  const login = entity === "user" && id !== name ? " " + id : ""
  return (deleted ? "deleted " : "") + entityWord(entity) + login
}
