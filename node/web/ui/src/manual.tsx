// Links to the manual, which the node serves at /docs. They open a new tab, so that a form keeps what was typed.
import { useEffect, useState } from "preact/hooks"

/** The files of node/manual that forms link to, with or without a heading. A test checks that each one exists. */
export type ManualPage =
  | "applications"
  | "approvals#answer-a-request"
  | "audit-log#detect-tampering"
  | "authentication"
  | "authentication#create-and-revoke-tokens"
  | "authentication#invite-a-person"
  | "authentication#log-in"
  | "automations"
  | "customer-schedules"
  | "failures#cancel-a-run"
  | "failures#rerun-a-run"
  | "failures#rerun-many-runs"
  | "failures#resolve-a-failure"
  | "functions"
  | "functions#pause-a-function"
  | "high-availability#add-remove-or-replace-a-node"
  | "holidays"
  | "ledger"
  | "maintenance"
  | "missed-runs#backfill-a-past-period"
  | "notifications"
  | "other-languages"
  | "rate-limits"
  | "rate-limits#pause-a-limit"
  | "retries"
  | "retries#snooze-other-runs-too"
  | "retention"
  | "roles#choose-a-role"
  | "roles#offboard-a-user"
  | "rules"
  | "rules#pause-a-rule"
  | "rules#send-messages-from-your-application"
  | "scheduled-items"
  | "scheduled-items#import-items-from-a-spreadsheet"
  | "scheduled-items#move-or-cancel-many-items"
  | "scheduled-items#move-start-or-cancel-an-item"
  | "schedules"
  | "schedules#change-or-delete-a-schedule"
  | "schedules#choose-a-time-zone"
  | "schedules#pause-and-resume"
  | "schedules#run-it-now"
  | "secrets"
  | "secrets#variables"
  | "security#rotate-it"
  | "sso#link-an-identity-to-an-existing-user"
  | "steps#inspect-and-control-a-run"
  | "web-ui"
  | "web-ui#see-whether-a-queue-is-backed-up"
  | "web-ui#try-the-examples"
  | "webhooks"
  | "webhooks#replace-a-leaked-or-lost-url"
  | "workers#reload-workers"

export const isInManual = (path: string) => /^\/docs([/?#]|$)/.test(path)

const newTab = { target: "_blank", title: "Opens the manual in a new tab" }

/** Links to the contents. */
export function ManualLink() {
  return <a href="/docs/" {...newTab}>Manual</a>
}

/** Links a form to its page. Put it after the form's buttons, so that Tab leads from the last field to the main button. */
export function Help({ page }: { page: ManualPage }) {
  return <a class="text help" href={"/docs/" + page} {...newTab}>Help</a>
}

/** Links one of Belfry's own error types to its entry. */
export function ErrorTypeLink({ type }: { type: string }) {
  return <a href={"/docs/reference/run-errors#" + type.toLowerCase()} {...newTab}>How to fix {type}</a>
}

interface Hit { title: string; section?: string; url: string }

const hitsMax = 4
const typingPause = 150 // ms

async function search(words: string, signal: AbortSignal): Promise<Hit[]> {
  try {
    const response = await fetch("/docs/search.json?q=" + encodeURIComponent(words), { signal })
    const { hits } = await response.json() as { hits?: Hit[] }
    return hits?.slice(0, hitsMax) ?? []
  } catch {
    return [] // during a rolling upgrade, a node may have no manual
  }
}

/** The best sections of the manual for some words; undefined while they load. */
export function useManualHits(words: string): Hit[] | undefined {
  const [found, setFound] = useState<{ words: string; hits: Hit[] }>()

  useEffect(() => {
    if (!words) return undefined

    const abort = new AbortController()
    const load = async () => {
      const hits = await search(words, abort.signal)
      if (!abort.signal.aborted) setFound({ words, hits })
    }
    const timer = setTimeout(load, typingPause)

    return () => {
      clearTimeout(timer)
      abort.abort()
    }
  }, [words])

  return found?.words === words ? found.hits : undefined
}
