// Why a run that is due does not start, in words.
import { useEffect } from "preact/hooks"
import { ask, type Item, type Ref, type Run } from "../api"
import { now } from "../live"
import { Action, askFirst, RefLink, say, visible, When } from "../parts"
import type { Held } from "../records"
import { moment } from "../time"
import { askToEndPause } from "./function-pause"

/** The name of a group, which comes from the data of runs. It is undefined if the user's role hides it. */
export function Group({ name }: { name?: string }) {
  return name ? <>the group “<bdi>{visible(name)}</bdi>”</> : <>{name === undefined ? "its group" : "the group without a value"}</>
}

function Cause({ held: { reason, limit, group, until, error, behind }, rule }: { held: Held; rule?: Ref }) {
  const its = <>the limit <RefLink to={limit} /></>, end = until && <> until <When at={until} seconds /></>
  switch (reason) {
    case "concurrency": return <>{its} has reached its maximum of concurrent runs</>
    case "rate": return <>{its} has reached its maximum rate</>
    case "group_concurrency": return <>{its} has reached its maximum of concurrent runs in <Group name={group} /></>
    case "group_rate": return <>{its} has reached its maximum rate in <Group name={group} /></>
    case "snoozed": return limit ? <>a run has snoozed {its}{end}</> : <>its function is snoozed{end}</>
    case "paused": return limit ? <>{its} is paused{group !== undefined && <> for <Group name={group} /></>}{end}</> : <>the rule <RefLink to={rule} /> is paused</>
    case "function_paused": return <>its function is paused</>
    case "one_at_a_time": return <>its key runs one at a time, and {behind ? <a href={(behind.startsWith("run_") ? "/runs/" : "/items/") + behind}>an earlier run</a> : "an earlier run"} or one of its calls has not ended</>
    case "restored": return <>Belfry is in recovery mode after a restore</>
    case "drained": return <>the <a href="/executors">executors</a> of its pool are drained for maintenance</>
    case "preparing": return <>the executors are installing the packages of its function{error && `. The last attempt failed: ${error}`}</>
    case "old_executor": return <>the <a href="/executors">executors</a> of its pool run a release that is too old</>
    case "secrets_key": return <>{error ?? "a secret cannot be decrypted"}. It starts when that secret is set again, or secrets.key is back</>
    case "no_executor": return error ?? <>no <a href="/executors">executor</a> serves the pool of its function</>
    default: return <>the <a href="/executors">executors</a> are busy with other runs, or its function uses all its slots</>
  }
}

function askResume(f: Ref): void {
  const resume = async () => {
    await ask("function.resume", { id: f.id })
    say(`${f.name} is resumed`)
  }
  askFirst({ manual: "retries#snooze-other-runs-too", title: `Resume ${f.name}?`, yes: "Resume", act: resume, says: "Its waiting runs start now. A run that has snoozed keeps its own time." })
}

/** On the page of an item or a run. */
export function WhyHeld({ of }: { of: Item | Run }) {
  const { held, rule, function: f } = of
  if (!held) return null

  const hasBegun = "run_date_time" in of ? of.run : of.attempt > 0 // then the snooze may be its own
  const canResume = held.reason === "snoozed" && !held.limit && !hasBegun
  return <p class="sheet pad words">
    It is blocked because <Cause held={held} rule={rule} />.
    {held.reason === "function_paused" && f && <> <Action needs="function.resume" act={() => askToEndPause(f)}>Resume the function…</Action></>}
    {canResume && f && <> <Action needs="function.resume" act={() => askResume(f)}>Resume the function…</Action></>}
  </p>
}

const briefly: Record<string, string> = {
  concurrency: "concurrency limit reached", rate: "rate limit reached", group_concurrency: "concurrency limit of its group reached", group_rate: "rate limit of its group reached",
  snoozed: "snoozed", paused: "paused", one_at_a_time: "another item of its key has not ended", restored: "recovery mode", no_executor: "no executor serves it", old_executor: "its executors are too old", preparing: "its packages are being installed", slots: "no slot is free for its function",
  secrets_key: "a secret cannot be decrypted", function_paused: "its function is paused",
}

/** "paused until 14:00". */
export function heldWords({ reason, until }: Held): string {
  return (briefly[reason] ?? reason) + (until && !reason.endsWith("rate") ? ` until ${moment(until, now.peek(), false)}` : "") // under a rate, another run may start then
}

/** In a list. */
export function HeldBriefly({ held }: { held: Held }) {
  const limit = held.reason !== "slots" && held.limit
  return <span class="soft waits" title={heldWords(held)}>{limit ? <a class="text" href={"/limits/" + limit.id}>{limit.name}</a> : held.reason === "paused" ? "its rule" : "waits"}: {heldWords(held)}</span>
}

const askAgain = 2000 // ms

function dueAt(r: Item | Run): number {
  if (r.status !== "Queued") return Infinity
  const at = r.waiting ? r.waiting.until : "run_date_time" in r ? r.run_date_time : r.retry_at ?? r.scheduled_for
  return r.held ? 0 : at ? +new Date(at) : Infinity
}

/** Asks again while one of the records is due and has not started: held comes and changes without an event. */
export function useHeld({ reload }: { reload(): void }, records: (Item | Run)[] = []): void {
  const first = Math.min(...records.map(dueAt))
  useEffect(() => {
    if (first === Infinity) return undefined
    const timer = setInterval(() => { if (!document.hidden && first <= Date.now()) reload() }, askAgain)
    return () => clearInterval(timer)
  }, [reload, first])
}
