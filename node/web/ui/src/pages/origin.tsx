// The key of an item or a run, and the rule or the run that it comes from.
import type { Ref, Rule } from "../api"
import { useAnswer } from "../live"
import { count, RefLink } from "../parts"
import type { CalledBy } from "../records"
import { keyOf, titleOf, type Titled } from "../title"

/** Beside a title in a list: the function, unless the title names it. */
export function Target({ of }: { of: Titled }) {
  const target = of.function ?? of.automation
  return target?.name && titleOf(of).split("(")[0] === target.name ? null : <> <small><RefLink to={target} /></small></>
}

/** Under a name in a list. */
export function Origin({ of }: { of: Titled & { key?: string; rule?: Ref; count?: number; called_by?: CalledBy } }) {
  const { rule, count: n = 1, called_by: caller } = of
  const key = keyOf(of)
  if (!key && !rule && !caller) return null

  const own = key?.split("~")[0] === rule?.id // a rule without a key uses its id, which tells people nothing
  const parts = [key && !own && <code>{key}</code>, rule && <>rule <RefLink to={rule} /></>, n > 1 && count(n, "message"), caller && <a href={"/runs/" + caller.run}>{caller.step ? `step “${caller.step}”` : "its caller"}</a>].filter(Boolean)
  return <div class="soft">{parts.map((part, at) => <>{at > 0 && " · "}{part}</>)}</div>
}

/** A key that leads to all items or runs that have had it. */
export function KeyLink({ to, name }: { to: "items" | "runs"; name: string }) {
  return <a class="text mono" href={`/${to}?key=${encodeURIComponent(name)}`}>{name}</a>
}

/** Says that a queued item will not start, if its rule is paused. */
export function RulePaused({ by }: { by: Ref }) {
  const rule = useAnswer<Rule>("rule.get", { id: by.id }, [by.id]).value
  return rule && !rule.active ? <p class="sheet pad note">It does not start while the rule <RefLink to={by} /> is paused.</p> : null
}
