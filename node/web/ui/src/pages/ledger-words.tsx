// The words and marks that the parts of a ledger share.
import { now } from "../live"
import type { Ledger } from "../records"
import { momentIn, toInput, utc } from "../time"
import { shownZone } from "../zones"

export const outcomes = {
  completed: { icon: "✓", word: "Completed", colour: "ok" },
  rerun: { icon: "↻", word: "Rerun", colour: "ok" },
  backfilled: { icon: "↩", word: "Backfilled", colour: "ok" },
  assigned: { icon: "⇥", word: "Assigned", colour: "ok" },
  waived: { icon: "◇", word: "Waived", colour: "soft" },
  failed: { icon: "✕", word: "Failed", colour: "bad" },
  canceled: { icon: "⊘", word: "Canceled", colour: "differs" },
  open: { icon: "●", word: "Unfinished", colour: "busy" },
  skipped: { icon: "↷", word: "Skipped", colour: "differs" },
  paused: { icon: "‖", word: "Paused", colour: "differs" },
  closed: { icon: "–", word: "Closed", colour: "soft" },
  unknown: { icon: "?", word: "Unknown", colour: "differs" },
}

export type Outcome = keyof typeof outcomes
export type Counts = Partial<Record<Outcome, number>>

/** The outcomes that occur, in their usual order. */
export const occurring = (counts: Counts) => (Object.keys(outcomes) as Outcome[]).filter(outcome => counts[outcome])

/** "15 completed", "1 rerun". */
export const countWords = (counts: Counts) => occurring(counts).map(outcome => `${counts[outcome]!.toLocaleString("en")} ${outcomes[outcome].word.toLowerCase()}`)

export function OutcomeMark({ outcome, times = 1 }: { outcome: string; times?: number }) {
  const { icon, word, colour } = outcomes[outcome as Outcome] ?? { ...outcomes.unknown, word: outcome }
  return <span class={"st " + colour}><i aria-hidden="true">{icon}</i>{times > 1 && times.toLocaleString("en")}<span>{word}</span></span>
}

/** "2026-11-30". The days of a ledger are those of its schedule's zone. */
export const dayIn = (ledger: Ledger, at: string | number) => toInput(at, ledger.time_zone).slice(0, 10)

/** The first day of the month of a day, or of a later month. */
export const monthStart = (day: string, later = 0) => new Date(Date.UTC(+day.slice(0, 4), +day.slice(5, 7) - 1 + later)).toISOString().slice(0, 10)

export const timeWords = (ledger: Ledger, at: string) => momentIn(shownZone(ledger.time_zone), at, now.peek())

export function Local({ ledger, at }: { ledger: Ledger; at: string }) {
  return <time dateTime={at} title={utc(at)}>{timeWords(ledger, at)}</time>
}

/** "Ann Lee (ann)". Only the id is unique. */
export function userWords({ names }: Ledger, id = ""): string {
  return Object.hasOwn(names ?? {}, id) && names[id] && names[id] !== id ? `${names[id]} (${id})` : id
}
