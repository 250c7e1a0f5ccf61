// Encrypts all secrets with the current key, and says how far that is.
import { useEffect, useState } from "preact/hooks"
import { type ApiError, ask, failure } from "../api"
import { askFirst, count, ErrorNote } from "../parts"
import type { RekeyProgress, UnreadableValue } from "../records"

const listedMax = 50

export function askRekey(start: () => void): void {
  askFirst({
    manual: "security#rotate-it",
    title: "Encrypt everything with the current key?", yes: "Rekey", act: start,
    says: "Belfry encrypts all secrets, also those in results and data, with the first key of secrets.key. Their values stay the same, and runs continue.",
  })
}

export function Rekey({ ended }: { ended: () => void }) {
  const [progress, setProgress] = useState<RekeyProgress>()
  const [error, setError] = useState<ApiError>()
  useEffect(() => {
    const abort = new AbortController()
    const follow = async () => {
      let last: RekeyProgress | undefined
      do {
        const told: RekeyProgress = await ask("secret.rekey", last ? { cursor: last.next } : {}, abort.signal)
        const earlier: UnreadableValue[] = told.pass === last?.pass ? last.unreadable ?? [] : []
        last = { ...told, unreadable: [...earlier, ...told.unreadable ?? []].slice(0, listedMax) }
        setProgress(last)
      } while (last.next)
      ended()
    }
    follow().catch(caught => { if (!abort.signal.aborted) setError(failure(caught)) })
    return () => abort.abort()
  }, [])
  if (error) return <ErrorNote error={error} />

  const encrypted = `Encrypted ${count(progress?.secrets ?? 0, "secret")} and ${count(progress?.results ?? 0, "other value")}`
  if (!progress || progress.next) {
    return <p role="status">Keep this page open… <progress aria-label="Rekey" /> {progress && `${encrypted}. Pass ${progress.pass} has checked ${count(progress.checked, "record")}.`}</p>
  }
  if (!progress.unreadable_count && progress.pass === 1) { // the new key may be below the old one
    return <p role="status">
      Nothing has changed, since all values already use the first key of <code>secrets.key</code>. Make sure that the new key is the first line before you remove the others.
    </p>
  }
  if (!progress.unreadable_count) {
    return <p role="status">
      <span class="ok">✓ {encrypted}.</span> Only the first line of <code>secrets.key</code> is needed now. Remove the others on each node, and keep a copy of them for older backups.
    </p>
  }
  return <div class="sheet pad failed" role="alert">
    <p class="bad">✕ {encrypted}, but Belfry cannot decrypt {count(progress.unreadable_count, "value")}.</p>
    <p>Append their keys to <code>secrets.key</code> on each node, and rekey again. If a key is lost, set its secrets again.</p>
    <ul>{progress.unreadable?.map((value, n) => <Unreadable key={n} value={value} />)}</ul>
    {progress.unreadable_count > listedMax && <p><code>belfry secret rekey</code> lists all of them.</p>}
  </div>
}

function Unreadable({ value }: { value: UnreadableValue }) {
  return <li>
    {value.secret ?? value.record ?? <>{value.step ? `Step ${value.step}` : "A value"} of <a class="text" href={"/runs/" + value.run}>{value.run}</a></>}
    {value.damaged ? " is damaged" : <> needs the key <code>{value.key_id}</code></>}
  </li>
}
