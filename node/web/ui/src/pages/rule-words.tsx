// A rule as a sentence.
import type { Rule } from "../api"
import { cancelsOf, type Happening, happeningOf, listOf } from "../happenings"
import { count, Hidden, hides, RefLink } from "../parts"

/** "1 day" for 24h, and "26 hours". A length with several units stays as it is. */
export function lengthInWords(text: string): string {
  const [, n, unit] = /^(\d+)([smhd])$/.exec(text) ?? []
  if (!unit) return text
  if (unit === "h" && Number(n) % 24 === 0) return count(Number(n) / 24, "day")
  return count(Number(n), { s: "second", m: "minute", h: "hour", d: "day" }[unit]!)
}

/** Also for a role that does not see the name of the signal. */
export const sendsSignal = (rule: Rule) => !!rule.signal || hides(rule, "signal")

function Subjects({ of }: { of: string | string[] }) {
  return <>{listOf(of).map((subject, n) => <>{n > 0 && " or "}<code>{subject}</code></>)}</>
}

function Happens({ rule, as: { kind, name } }: { rule: Rule; as: Happening }) {
  const which = name ? `“${name}”` : kind === "completes" ? "any function" : kind === "late" ? "a schedule" : "any schedule"
  switch (kind) {
    case "message": return <><Subjects of={rule.subject} /> happens</>
    case "fails": return <>{which} fails</>
    case "anyFails": return <>any schedule, item or direct run fails</>
    case "skipped": return <>{which} is skipped</>
    case "completes": return <>{which} completes</>
    case "late": return <>{which} has not succeeded for {lengthInWords(rule.after!)}</>
  }
}

/** "When crm.lead.created happens, run follow up after 1 day, unless crm.lead.closed comes first." */
export function RuleWords({ rule }: { rule: Rule }) {
  const happening = happeningOf(rule), { kind, condition } = happening, cancels = cancelsOf(rule)
  return <span class="words">
    When <Happens rule={rule} as={happening} />{condition && kind !== "late" && <> and <code>{condition}</code></>},{" "}
    {sendsSignal(rule) ? `send ${rule.signal ? `the signal “${rule.signal}”` : "a signal"} to the run with its key` : <>run <RefLink to={rule.function ?? rule.automation} /></>}
    {rule.after && kind !== "late" && ` after ${lengthInWords(rule.after)}`}
    {rule.at_most_every && `, at most once ${rule.at_most_every === "1h" ? "an hour" : "every " + lengthInWords(rule.at_most_every).replace(/^1 /, "")}`}
    {cancels.map((entry, n) => <>{n ? " or " : ", unless "}<Subjects of={entry.subject} />{entry.when && <> with <code>{entry.when}</code></>}</>)}{cancels.length > 0 && " comes first"}.
    {condition && kind === "late" && <> It counts only events with <code>{condition}</code>.</>}
    {(hides(rule, "when") || hides(rule, "cancel_on.when")) && <> Its conditions are <Hidden />.</>}
  </span>
}

/** What a message does while an item with its key waits. */
export const agains: Record<string, string> = { replace: "replace it: the delay starts again", keep: "keep it, and count the message in it", add: "make one more item" }
