// Checks the whole event log, and says how far that is.
import { useEffect, useState } from "preact/hooks"
import { ApiError, ask, failure } from "../api"
import { askFirst, count, ErrorNote, type Fields, InputField } from "../parts"
import { span } from "../time"
import type { AuditVerdict } from "../records"

/** Asks for a seal. A user may paste the whole last line of an export. */
export function askForSeal(check: (seal: string) => void): void {
  const act = ({ seal = "" }: Fields) => {
    const found = /\b\d+:[0-9a-f]{64}\b/i.exec(seal)
    if (!found) throw new ApiError("invalid", "This is not a log checksum: paste a number, a colon and 64 characters.", "seal")
    check(found[0])
  }
  askFirst({
    manual: "audit-log#detect-tampering",
    title: "Verify a log checksum", yes: "Verify", act, says: "Belfry verifies the log, and checks that it is unchanged up to this checksum.",
    fields: error => <InputField label="Log checksum" name="seal" error={error} hint="An exported ledger has it in its last line." class="mono" required autofocus autocomplete="off" />,
  })
}

export function Verify({ seal }: { seal?: string }) {
  const [verdict, setVerdict] = useState<AuditVerdict>()
  const [error, setError] = useState<ApiError>()
  useEffect(() => {
    const abort = new AbortController()
    const follow = async () => {
      for (let id: string | undefined; ;) {
        const told: AuditVerdict = await ask("audit.verify", id ? { id, wait: "1s" } : { seal }, abort.signal)
        setVerdict(told)
        if (told.status !== "running") return
        id = told.id
      }
    }
    follow().catch(caught => { if (!abort.signal.aborted) setError(failure(caught)) })
    return () => abort.abort()
  }, [])
  if (error) return <ErrorNote error={error} />
  if (!verdict || verdict.status === "running") {
    return <p role="status">Checking every event… <progress aria-label="Checked" max={verdict?.last_seq ?? 1} value={verdict?.checked ?? 0} /> {verdict && `${verdict.checked.toLocaleString("en")} of ${count(verdict.last_seq, "commit")}`}</p>
  }
  const notes = verdict.notes?.map(note => <p key={note}>{note}.</p>)
  if (verdict.status === "clean") return <div role="status">
    <p><span class="ok">✓ The log is valid.</span> {count(verdict.events, "event")} checked in {span(verdict.took_ms)}.</p>
    {verdict.seal && <p class="words">It is unchanged up to the checksum <code>{verdict.seal}</code>.</p>}{notes}
  </div>
  return <div class="sheet pad failed" role="alert">
    {verdict.violations.some(v => v.property === "H1")
      ? <p class="bad">✕ The log does not match a checksum. If the checksum is from this Belfry, keep the data directory, and compare it with a backup.</p>
      : <p class="bad">✕ The log verifier found {count(verdict.violation_count, "violation")}. Keep the data directory, and report this.</p>}
    <ul class="words">{verdict.violations.map((v, n) => <li key={n}>{v.text} <small>{v.subject && <a class="text" href={"/audit?id=" + v.subject}>{v.subject}</a>} commit {v.seq}, {v.property}</small></li>)}</ul>
    {notes}
  </div>
}
