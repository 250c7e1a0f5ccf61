// A change of the retention: first the limits, then what they delete.
import { ask } from "../api"
import { Action, askFirst, type Fields, InputField, say, When } from "../parts"
import type { HistoryLimits, HistoryStatus, NextCut } from "../records"
import { limitsInWords, size } from "./retention"

export function ChangeRetention({ history }: { history: HistoryStatus }) {
  const askLimits = () => askFirst({
    manual: "retention", title: "Change the retention", yes: "Show what is deleted", act: askToSet,
    says: "Belfry prunes ended runs and old events when history reaches either limit. Leave a field empty for no limit.",
    fields: error => <div class="pair">
      <InputField label="Keep for" name="keep" error={error} hint="Such as 90d or 52w" defaultValue={inDays(history.keep)} autofocus />
      <InputField label="Keep at most" name="keep_bytes" error={error} hint="Such as 50GiB" defaultValue={history.keep_bytes} />
    </div>,
  })

  return <Action needs="history.set" act={askLimits}>Change the retention…</Action>
}

/** The API writes 90d as "2160h". */
function inDays(duration = ""): string {
  const days = Number(/^(\d+)h$/.exec(duration)?.[1]) / 24
  return Number.isInteger(days) ? `${days}d` : duration
}

async function askToSet(fields: Fields): Promise<void> {
  const limits = { keep: fields.keep?.trim() || "0", keep_bytes: fields.keep_bytes?.trim() || "0" }
  const preview = await ask<HistoryLimits>("history.set", { ...limits, dry_run: true })
  const cut = preview.next_cut

  const set = async () => {
    await ask("history.set", limits)
    say("Belfry keeps " + limitsInWords(preview))
  }
  const loses = !!(cut?.soon || cut?.excess)
  askFirst({
    manual: "retention", title: `Keep ${limitsInWords(preview)}?`, yes: "Set the retention", danger: loses, act: set,
    says: cut ? <Pruning preview={preview} cut={cut} /> : "Nothing is deleted now.",
    fields: () => loses && <p><label><input type="checkbox" required /> Delete this history. Only a backup can bring it back.</label></p>,
  })
}

function Pruning({ preview, cut }: { preview: HistoryLimits; cut: NextCut }) {
  return <>
    <dl>
      <dt>Deletes</dt>
      <dd>{cut.all ? <b>All history so far</b> : <>The history before <When at={cut.before} away={false} /></>}: {size(cut.bytes)} of {size(preview.bytes)}</dd>
      <dt>When</dt>
      <dd><PruningTime preview={preview} cut={cut} /></dd>
    </dl>
    {!!cut.excess && <p class="warning" role="alert">{size(cut.excess)} of it would fit into the limit, but no retention boundary divides it. Make a backup first if you need it.</p>}
  </>
}

function PruningTime({ preview, cut }: { preview: HistoryLimits; cut: NextCut }) {
  if (cut.soon) return <b>{preview.held ? "When recovery mode ends" : "Within ten minutes"}</b>
  if (!cut.at) return <>When history exceeds its size limit</>
  return <><When at={cut.at} />{preview.keep_bytes && ", or earlier if history exceeds its size limit"}</>
}
