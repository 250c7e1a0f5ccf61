// Settles a due time of a ledger: assigns a run to it, or waives it.
import { useState } from "preact/hooks"
import { type ApiError, ask, type Run, type Trigger } from "../api"
import { Options } from "../fields"
import { useAnswer } from "../live"
import { Action, askFirst, Field, type Fields, InputField, say } from "../parts"
import type { Backfill, Ledger, LedgerRow, LedgerRun } from "../records"
import { RunLink } from "./doubts"
import { timeWords, userWords } from "./ledger-words"

interface DueTime { ledger: Ledger; row: LedgerRow }
type Candidate = Pick<LedgerRun, "id" | "status" | "created_date" | "by">

const lookupsMax = 20 // each takes a request
const byId = "id"

export function SettleButton({ trigger, ...due }: DueTime & { trigger: Trigger }) {
  const { ledger, row } = due
  if (!row.settlement && !row.missing && row.outcome !== "unknown") return null

  const word = row.settlement ? "Undo" : "Settle…"
  const act = () => row.settlement ? askUndo(due) : askSettle(due)
  return <Action needs="trigger.settle" runsAs={trigger.running_user} label={`${word} ${timeWords(ledger, row.time)}`} act={act}>{word}</Action>
}

function askSettle({ ledger, row }: DueTime): void {
  const act = async ({ run, reason }: Fields) => {
    await ask("trigger.settle", { id: ledger.trigger.id, time: row.time, run: run?.trim(), reason })
    say(run ? "The run is assigned" : "The due time is waived")
  }

  askFirst({
    manual: "ledger", title: `Settle ${timeWords(ledger, row.time)}`, yes: "Settle", act,
    says: "A settled time needs no further run. Bulk reruns and backfills of missing times leave it out.",
    fields: error => <SettleFields ledger={ledger} row={row} error={error} />,
  })
}

function askUndo({ ledger, row }: DueTime): void {
  const act = async () => {
    await ask("trigger.settle", { id: ledger.trigger.id, time: row.time, undo: true })
    say("The settlement is undone")
  }

  askFirst({
    manual: "ledger", title: `Undo the settlement of ${timeWords(ledger, row.time)}?`, yes: "Undo", no: "Keep it", act,
    says: "Its own runs decide the outcome again. If it is then missing, a backfill or a bulk rerun can run it.",
  })
}

function SettleFields({ error, ...due }: DueTime & { error?: ApiError }) {
  const [how, setHow] = useState("assign")
  const assigns = how === "assign"

  return <>
    <Field label="How" name="how" hint={assigns ? "A completed run has done this work. The time counts as a success." : "This work is not needed, or was done outside Belfry."}>
      <select name="how" autofocus onInput={event => setHow(event.currentTarget.value)}><Options of={{ assign: "Assign a run", waive: "Waive" }} chosen={how} /></select>
    </Field>
    {assigns && <RunField {...due} error={error} />}
    <InputField label="Reason" name="reason" error={error} required={!assigns} autocomplete="off" hint={`The ledger shows it with your name.${assigns ? " You can leave it empty." : ""}`} />
  </>
}

function RunField({ ledger, row, error }: DueTime & { error?: ApiError }) {
  const [chosen, setChosen] = useState("")
  const isTyped = chosen === byId

  // A paused schedule refuses the dry run. The ledger's own runs remain to choose from.
  const dryRun = { id: ledger.trigger.id, from: row.time, to: row.time, missing: true, dry_run: true }
  const doubted = useAnswer("trigger.backfill", dryRun, [], findDoubtedRuns).value ?? []
  const completed = [...row.runs ?? [], ...ledger.manual, ...doubted].filter(run => run.status === "Completed")
  const offered = Object.fromEntries(completed.map(run => [run.id, `${timeWords(ledger, run.created_date)}, by ${userWords(ledger, run.by)}`]))

  const name = isTyped ? "choice" : "run"
  return <>
    <Field label="Run" name={name} error={error} hint={chosen && !isTyped && <RunLink id={chosen} />}>
      <select name={name} required value={chosen} onInput={event => setChosen(event.currentTarget.value)}>
        {Object.entries({ "": "Choose…", ...offered, [byId]: "Another run, by its id" }).map(([id, words]) => <option key={id} value={id}>{words}</option>)}
      </select>
    </Field>
    {isTyped && <InputField label="Run id" name="run" error={error} required pattern=".*\S.*" class="mono" placeholder="run_…" autocomplete="off" />}
  </>
}

/** The runs that the doubts of a dry run name, except those that a schedule has started for a due time. */
async function findDoubtedRuns(operation: string, input: object, signal: AbortSignal): Promise<Candidate[]> {
  const { doubts = [] } = await ask<Pick<Backfill, "doubts">>(operation, input, signal)
  const ids = [...new Set(doubts.flatMap(doubt => doubt.run ?? []))].slice(0, lookupsMax)
  const runs = await Promise.all(ids.map(id => ask<Run>("run.get", { id }, signal)))

  return runs.filter(run => run.source.kind !== "trigger" || run.manual).map(run => ({ ...run, by: run.created_by }))
}
