// How much history Belfry keeps, and where it begins.
import { signal } from "@preact/signals"
import type { ComponentChildren } from "preact"
import { now } from "../live"
import { When } from "../parts"
import type { HistoryStatus } from "../records"
import { may } from "../session"
import { moment } from "../time"
import { lengthInWords } from "./rule-words"

/** Where history begins, once it was cut. useCluster keeps it up to date. */
export const cutAt = signal("")

/** Says where history begins, if a view reaches further back. Without from, the view has all times. */
export function HistoryBegins({ from = "" }: { from?: string }) {
  return cutAt.value > from ? <p class="soft">History begins <When at={cutAt.value} away={false} />. Earlier events, and runs that ended before then, are deleted.{" "}
    {may("audit.events") && <a class="text" href="/audit?entity=history&actor=*">See why</a>}</p> : null
}

export const size = (bytes: number) => {
  const units = ["bytes", "KiB", "MiB", "GiB", "TiB"]
  const n = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10))
  return `${(bytes / 1024 ** n).toLocaleString("en", { maximumFractionDigits: 1 })} ${units[n]}`
}

/** "90 days, and at most 50 GiB". */
export function limitsInWords({ keep, keep_bytes: bytes }: { keep?: string; keep_bytes?: string }): string {
  const most = bytes && "at most " + size(parseInt(bytes) * 1024 ** ["B", "KiB", "MiB", "GiB"].indexOf(bytes.replace(/\d+/, "")))
  return [keep && lengthInWords(keep), most].filter(Boolean).join(", and ") || "everything"
}

/** What an event of history says. The audit leaves out those of upkeep. */
export function historyEvent(verb: string, d: { since: string; reason: string; seal: string; keep?: string; by?: string }): string | undefined {
  return {
    limited: "set to keep " + limitsInWords(d), sealed: "stored the log checksum " + d.seal, erasure_requested: "asked to erase all history so far",
    cut: d.since && `pruned by ${d.reason}${d.by ? `, as ${d.by} asked` : ""}: history begins ${moment(d.since, now.peek())}`,
  }[verb]
}

export function Retention({ history: h, children }: { history: HistoryStatus; children: ComponentChildren }) {
  const erasure = h.erasure
  return <div class="sheet pad later"><h2>Retention</h2>
    <dl>
      <dt>History begins</dt><dd><When at={h.since} />{!h.limited_by && ", never pruned"}</dd>
      <dt>Size</dt><dd>{size(h.bytes)}; the data directory has {size(h.disk_bytes)}</dd>
      <dt>Keeps</dt><dd>{limitsInWords(h)}</dd>
      {h.file_bytes && <><dt>Files of runs</dt><dd>{size(h.file_bytes)} of at most {size(h.file_bytes_max ?? 0)}</dd></>}
      {h.disk_full && <><dt>Disk full</dt><dd><When at={h.disk_full} />, at last week's growth</dd></>}
      {erasure && <><dt>Last erasure</dt><dd>{erasure.cut_at ? <>prunes <When at={erasure.cut_at} /></> : erasure.pending.length ? "waits for " + erasure.pending.join(", ") : "done on all members" + (erasure.unchecked ? "; the files of your NATS servers are not checked" : "")}</dd></>}
    </dl>
    <p class="last">{children}</p>
  </div>
}
