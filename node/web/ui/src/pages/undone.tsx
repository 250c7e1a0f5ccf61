// Work that is not being done: each entry with its cause and its remedy.
import { useState } from "preact/hooks"
import { ask } from "../api"
import { copy } from "../copy"
import { Action, say, When } from "../parts"
import type { Attention } from "../records"
import { DeleteUser } from "./user-delete"

const shownMax = 5

/** The pages of the kinds that concern no single record. */
const pages: Record<string, { name: string; link: string }> = {
  unreadable: { name: "Secrets", link: "/secrets" },
  backup: { name: "Backups", link: "/cluster" },
}

/** The record to look at first. */
function linkOf(of: Attention): string {
  const page = pages[of.kind]
  if (page) return page.link
  if (of.trigger) return "/schedules/" + of.trigger.id
  if (of.hook) return "/hooks/" + of.hook.id
  if (of.limit) return "/limits/" + of.limit.id
  if (of.rule) return "/rules/" + of.rule.id
  if (of.user && !of.blocked_by) return "/users/" + of.user
  return of.automation ? "/automations/" + of.automation.id : "/functions/" + of.function?.id
}

/** more counts the entries that the response has left out. reload follows a dismissal, since some store no event. */
export function Undone({ entries, more, reload }: { entries: Attention[]; more: number; reload: () => void }) {
  const [all, setAll] = useState(false)
  const [leaver, setLeaver] = useState<string>() // its entry may change or vanish while the dialog is open
  const shown = all ? entries : entries.slice(0, shownMax)
  const rest = entries.length - shown.length

  return <>
    {shown.map((of, n) => <UndoneLine key={of.id ?? n} of={of} reload={reload} handOver={setLeaver} />)}
    {rest > 0 && <p><button type="button" class="link text" onClick={() => setAll(true)}>Show {rest} more</button></p>}
    {!rest && more > 0 && <p class="soft">{more} more will appear when you resolve some of these.</p>}
    {leaver && <DeleteUser id={leaver} leftover close={() => setLeaver(undefined)} done={reload} />}
  </>
}

function UndoneLine({ of, reload, handOver }: { of: Attention; reload: () => void; handOver: (user?: string) => void }) {
  const name = pages[of.kind]?.name ?? (of.trigger ?? of.function ?? of.automation ?? of.hook ?? of.rule)?.name ?? of.user
  const copyRemedy = async () => {
    await copy(of.remedy)
    say("Copied the command")
  }
  const dismiss = async () => {
    await ask("run.resolve", { id: of.id })
    reload()
    say(`${name} is resolved, until it happens again`)
  }

  return <div class="line undone">
    <a href={linkOf(of)} data-row>{name}</a><small>since <When at={of.since} away={false} seconds={false} /></small>
    <small class="bad why" title={of.detail}>{of.message}{of.detail && `: ${of.detail}`}</small>
    {of.remedy && <small class="mono">{of.remedy}</small>}
    <span class="buttons">
      {of.user && <Action needs="user.delete" act={() => handOver(of.user)}>Hand over…</Action>}
      {of.remedy && <Action label={`Copy the command for ${name}`} act={copyRemedy}>Copy the command</Action>}
      {of.id && <Action needs="run.resolve" label={`Resolve: ${name}`} act={dismiss}>Resolve</Action>}
      {of.blocked_by && <a class="text" href={(of.blocked_by.startsWith("run_") ? "/runs/" : "/items/") + of.blocked_by}>Show the {of.kind === "stranded" ? "oldest" : "blocking"} run</a>}
    </span>
  </div>
}
