import { signal } from "@preact/signals"
import { useState } from "preact/hooks"
import { ApiError, ask, failure, Question, type Run } from "../api"
import { DataField } from "../data-form"
import { copy } from "../copy"
import { LatestRerun } from "../job-status"
import { isLive, now, refresh, useAnswer, useReloading } from "../live"
import { Action, askFirst, Dialog, Empty, Field, type Fields, Form, Hidden, json, readData, reasonField, say, sentenceOf, StatusMark, statusOf, tryRead, useHeading } from "../parts"
import { go } from "../route"
import { actsFor, changesData, may, me } from "../session"
import { age, dayAndTime, relative } from "../time"
import { replacesName, titleOf } from "../title"
import { Approvals } from "./approvals"
import { runId, Warnings } from "./doubts"
import { FamilyAround, FamilyPage } from "./family"
import { useHeld, WhyHeld } from "./held"
import { History, verbsOfSteps } from "./history"
import { WhomToAsk } from "./no-access"
import { DataAndResult, Failed } from "./outcome"
import { Output } from "./output"
import { ProgressBar, useProgress } from "./progress"
import { DraftCode } from "./run-draft"
import { RunFacts } from "./run-facts"
import { RunFiles } from "./run-files"
import { HandledFailure } from "./run-handler"
import { RerunAction, Resolution, ResolveAction, sayCanceled, UnconfirmedStop } from "./run-remedies"
import { sent } from "./signal"
import { Steps, stepsOf } from "./steps"
import { Waiting } from "./waiting"

const askAgain = 5000 // ms, for an approver whose role has no live changes

/** The response to the last rerun of this tab. Only that response has the note. */
const lastRerun = signal<Run>()

export function RunPage({ id }: { id: string }) {
  const answer = useAnswer<Run>("run.get", { id }, [id, "run", "item", "function", "automation"]) // a resolution changes the function
  const [again, setAgain] = useState(false)
  const run = answer.value
  useHeading(run && headingOf(run))
  const refused = answer.error?.code === "forbidden"
  useReloading(answer, isLive() || refused || run?.finished_date ? 0 : askAgain)
  useHeld(answer, run && isLive() ? [run] : [])
  useProgress(answer)
  if (refused) return <NotYours run={run} />
  if (!run && answer.error?.code === "not_found") return <FamilyPage key={id} id={id}><Empty answer={answer} what="such run" /></FamilyPage>
  if (!run) return <Empty answer={answer} what="such run" />
  const open = run.status === "Queued" || run.status === "Processing"
  return <>
    <div class="head">
      <StatusMark status={statusOf(run)} /><h1>{titleOf(run)}</h1>{run.about && !replacesName(run) && <span class="soft words">{run.about}</span>}<span class="grow" />
      {(open || run.outcome?.status === "Processing") && <Action needs="run.cancel" shortcut="c" act={() => askCancel(run)}>Cancel…</Action>}
      {!open && !run.draft && <RerunAction run={run} open={() => setAgain(true)} />}
      <ResolveAction run={run} />
      <Action act={async () => { await copy(location.href); say("The link is copied") }}>Copy link</Action>
    </div>
    {lastRerun.value?.id === run.id && <Warnings note={lastRerun.value.note} />}
    {run.stopped === "unconfirmed" && <UnconfirmedStop executor={run.executor!} />}
    <LatestRerun of={run} />
    <Resolution run={run} />
    <WhyHeld of={run} />
    <ProgressBar of={run} class="sheet pad" />
    <Waiting run={run} />
    {may("run.list") && <Details run={run} />}
    {again && <RunAgain id={run.id} name={titleOf(run)} close={() => setAgain(false)} />}
  </>
}

/** For an approver whom the run does not name, or names no longer. run is what the page has shown before. */
function NotYours({ run }: { run?: Run }) {
  return <>
    <div class="head"><h1>{run ? titleOf(run) : "This run"} does not wait for you{run && " any more"}</h1></div>
    {run && sent.value?.run === run.id && <p class="ok">✓ Your answer “{sent.value.name}” is recorded.</p>}
    <p>Your role shows a run only while it waits for your answer.{!run && " Somebody may have answered already, or it is not your turn yet."}</p>
    <p><Action act={refresh}>Look again</Action></p>
    <Approvals />
    <WhomToAsk />
  </>
}

function Details({ run }: { run: Run }) {
  return <>
    <RunFacts run={run} />
    <FamilyAround key={run.id} id={run.id}><Failed of={run} /><HandledFailure run={run} /></FamilyAround>
    <RunFiles run={run} />
    <Steps run={run} />
    {run.automation && may("run.logs") && <div class="sheet later"><Output key={run.id} run={run} /></div>}
    <div class={run.automation ? "later" : "two"}>
      {!run.automation && <div class="sheet">{may("run.logs") ? <Output key={run.id} run={run} /> : <div class="pad"><h2>Output</h2><Hidden /></div>}</div>}
      <div class="sheet pad">
        <DataAndResult of={run} />
        <h2 class="later">What happened</h2><History id={run.source.kind === "item" ? run.source.id : run.id} verbs={stepsOf(run).length ? verbsOfSteps : undefined} />
      </div>
    </div>
    {run.draft && <DraftCode run={run} />}
  </>
}

export const cancelWords = (run: { waiting?: object }) => run.waiting ? "It ends at once, and so do the runs that it has called. No more of its steps run." : "The run is stopped, and is not retried."

function askCancel(run: Run): void {
  const cancel = async ({ reason }: Fields) => {
    const ended = await ask<Run>("run.cancel", { id: run.id, reason })
    if (run.successor) say("Its successors are canceled")
    else sayCanceled(ended)
  }

  const says = run.successor ? "The run has handed its work on. Its unfinished successors are stopped, and are not retried." : cancelWords(run)
  askFirst({ manual: "failures#cancel-a-run", title: `Cancel ${titleOf(run)}?`, yes: "Cancel the run", no: "Let it run", act: cancel, fields: reasonField, says })
}

/** What tells a run from others in a narrow tab: how it ended, and when it was due. */
const headingOf = (run: Run) => `${run.finished_date ? run.status === "Completed" ? "✓ " : "✕ " : ""}${dayAndTime(run.scheduled_for)} ${titleOf(run)}`

/** Says what a rerun would repeat. If another run does the same work, the refusal has its id. */
async function refusalWords(id: string, refused: ApiError): Promise<string> {
  const reason = refused.message.slice(0, refused.message.lastIndexOf(": ")) // the rest names a field of the API
  const otherId = reason.split(runId).find((part, n) => n % 2 && part !== id)
  if (!otherId || !/ is \w+$/.test(reason)) return /^(the|another) /.test(reason) ? sentenceOf(reason) : reason + "."

  const other = await ask<Run>("run.get", { id: otherId })
  const did = other.retry_of ? `${other.created_by} has already rerun it` : `${other.backfill ? "A backfill" : "Another run"} has already begun the same work`
  const advice = other.status === "Failed" || other.status === "Canceled" ? " Continue from that run, since a later one may have done the work." : ""
  return `${did}, ${relative(other.created_date, now.peek())}: that run is ${other.status}.${advice}`
}

/** Runs the same function again, with other data if wanted. */
export function RunAgain({ id, name, close }: { id: string; name: string; close: () => void }) {
  const answer = useAnswer<Run>("run.get", { id })
  const run = answer.value
  const [differs, setDiffers] = useState(false)
  const [chosen, setChosen] = useState<string>()
  const [hasOtherWork, setHasOtherWork] = useState(false) // such as scheduled items, which only the refusal tells

  const asksSteps = !!run && run.status !== "Completed" && (stepsOf(run).length > 0 || run.has_steps || hasOtherWork)
  // A wait without by may be an approval too, which the node cannot tell. With other data, only the user knows.
  const mustChoose = differs && !!run && stepsOf(run).some(step => step.kind === "wait_for")
  const choice = chosen ?? (mustChoose ? "" : "on")
  const keep = choice === "on"
  const changesUser = !!run && !actsFor(run.running_user)
  const compare = (text: string) => setDiffers(json(tryRead(readData, text)) !== json(run!.data ?? {}))

  const explain = async (error: unknown) => {
    const refused = failure(error)
    if (refused.field === "keep_steps") setHasOtherWork(true)
    if (refused.code === "conflict" && refused.field === "data") {
      throw new ApiError(refused.code, "A kept step is an approval of the earlier data. Undo your change, or run all steps again to ask anew.", "keep_steps")
    }
    throw refused.field === "repeat" ? new Question(await refusalWords(id, refused), "Rerun anyway") : error
  }
  const send = async (fields: Fields, before: Fields, sure: boolean) => {
    const data = fields.data === before.data ? undefined : readData(fields.data!) // without data, the node copies it byte for byte
    const steps = asksSteps && (keep ? { keep_steps: true } : { restart: true })
    const next = await ask<Run>("run.retry", { id, data, ...steps, ...(sure && { repeat: true }), ...(changesUser && { run_as: me() }) }).catch(explain)
    lastRerun.value = next
    say("The rerun is queued")
    close()
    go("/runs/" + next.id)
  }

  return <Dialog title={`Rerun ${name}`} close={close}>
    {run ? <Form manual="failures#rerun-a-run" send={send} submit="Rerun" close={close}>{error => <>
      {run.rerun_warning && <p class="bad" role="alert">{sentenceOf(run.rerun_warning)}</p>}
      <DataField data={run.data} target={(run.function ?? run.automation)?.id} readOnly={!changesData()} changed={compare} error={error}
        hint={`This is the data of the earlier run. The newest code runs${changesUser ? "" : ` as the same user (${run.running_user.id})`}, and its effects are real.`} />
      {asksSteps && <Field label="Its steps" name="keep_steps" error={error} hint={differs && keep &&
        <b class="bad" role="alert">You have changed the data. The kept steps do not run again: their answers and results are those for the earlier data.</b>}>
        <select name="keep_steps" required value={choice} onInput={event => setChosen(event.currentTarget.value)}>{!choice && <option value="">Choose: people have answered for the earlier data</option>}<option value="on">Keep the finished steps, and continue where it {run.status === "Failed" ? "failed" : "was canceled"}</option><option value="off">Run all steps again</option></select>
      </Field>}
      {changesUser && <p><label><input type="checkbox" required /> Run it as me ({me()}), not as {run.running_user.id}</label></p>}
    </>}</Form>
      : <Empty answer={answer} what="" />}
  </Dialog>
}

/** How long something has run, for lists of what runs now. */
export function RunningFor({ since }: { since: string }) {
  return <span class="busy mono">{age(now.value - +new Date(since))}</span>
}
