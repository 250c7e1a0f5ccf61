import { useState } from "preact/hooks"
import { ask, type Item, type Run } from "../api"
import { checkDue, useUpdate } from "../fields"
import { LatestRerun } from "../job-status"
import { now, useAnswer } from "../live"
import { MissingData } from "../parameters"
import { Action, askFirst, Change, count, Dialog, Empty, type Fields, Form, Hidden, hides, reasonField, RefLink, say, StatusMark, statusOf, useHeading, When } from "../parts"
import { place, setQuery } from "../route"
import { isEncoded } from "../task-message"
import { fromInput, momentIn } from "../time"
import { taskIDOf, titleOf } from "../title"
import { FamilyAround } from "./family"
import { useHeld, WhyHeld } from "./held"
import { cancelReason, History, verbsOfSteps } from "./history"
import { checkChangeable, ItemForm, newZone, TimeField, TooLate } from "./item-form"
import { KeyLink, RulePaused } from "./origin"
import { OthersWork } from "./others-work"
import { DataAndResult, Failed } from "./outcome"
import { ProgressBar, useProgress } from "./progress"
import { cancelWords, RunAgain } from "./run"
import { RunFiles } from "./run-files"
import { RerunAction, Resolution, sayCanceled, UnconfirmedStop } from "./run-remedies"
import { Took } from "./took"
import { lengthInWords } from "./rule-words"
import { retryWords } from "./retry-words"
import { Steps } from "./steps"
import { Waiting } from "./waiting"
import { traceID } from "./trace"

export function ItemPage({ id }: { id: string }) {
  const answer = useAnswer<Item>("item.get", { id }, [id, "run"]) // a rerun does not change the item
  const [open, setOpen] = useState<"" | "again" | "move">("")
  const item = answer.value
  const run = useAnswer<Run>("run.get", item?.run ? { id: item.run } : undefined, [id, "run", "function", "automation"]).value
  const pending = item?.status === "Queued" && !item.waiting && !run?.steps
  const changes = place.value.query.has("edit"), copies = place.value.query.has("copy")
  useHeading(changes || copies ? undefined : item && titleOf(item))
  useHeld(answer, item && [item])
  useProgress(answer)
  if (!item) return <Empty answer={answer} what="such item" />
  if (changes || copies) return <ItemForm item={changes ? item : undefined} like={item} />
  const close = () => setOpen("")
  return <>
    <div class="head">
      <StatusMark status={statusOf(item)} /><h1>{titleOf(item)}</h1><span class="grow" />
      {pending && <>
        {!item.held && <Action needs="item.start" runsAs={item.running_user} shortcut="r" act={() => askRun(item)}>Run now…</Action>}
        <Action needs="item.update" runsAs={item.running_user} shortcut="m" act={() => setOpen("move")}>Move…</Action>
        <Change entity="item" runsAs={item.running_user} />
      </>}
      {(item.status === "Queued" || item.status === "Processing") && <Action needs="item.cancel" shortcut="c" act={() => askCancel(item)}>Cancel…</Action>}
      {run && item.finished_date && <RerunAction run={run} open={() => setOpen("again")} />}
      {!isEncoded(item.data) && <Action needs="item.create" act={() => setQuery({ copy: "1" })}>Copy…</Action>}
    </div>
    {run?.stopped === "unconfirmed" && <UnconfirmedStop executor={run.executor!} />}
    <LatestRerun of={item} />
    {run && <Resolution run={run} />}
    {pending && <OthersWork user={item.running_user} />}
    {item.held ? <WhyHeld of={item} /> : item.rule && pending && <RulePaused by={item.rule} />}
    {item.status === "Queued" && !item.waiting && <MissingData of={item} />}
    {item.description && <p>{item.description}</p>}
    <ProgressBar of={item} class="sheet pad" />
    {run && <Waiting run={run} />}
    <FamilyAround key={item.id} id={item.id}><Failed of={item} /></FamilyAround>
    {run && <RunFiles run={run} />}
    {run && <Steps run={run} />}
    <div class="two">
      <div class="sheet pad"><h2>Settings</h2><Settings item={item} /></div>
      <div class="sheet pad">
        <DataAndResult of={item} />
        <h2 class="later">What happened</h2><History id={id} verbs={run?.steps && verbsOfSteps} />
      </div>
    </div>
    {open === "move" && <Move item={item} close={close} />}
    {open === "again" && <RunAgain id={item.run!} name={titleOf(item)} close={close} />}
  </>
}

function Move({ item, close }: { item: Item; close: () => void }) {
  const [{ run_date_time: at }] = useState(item) // as it was when the dialog opened
  const update = useUpdate("item", item)
  const send = async (fields: Fields, before: Fields, sure: boolean) => {
    checkChangeable(item)

    const to = fromInput(fields.run_date_time, fields.time_zone)
    checkDue(to, sure)
    await update({ run_date_time: to, ...newZone(fields, before) })
    say("It is moved")
    close()
  }
  return <Dialog title={`Move ${titleOf(item)}`} close={close}>
    <TooLate item={item} />
    <Form manual="scheduled-items#move-start-or-cancel-an-item" send={send} submit="Move" close={close}>{error => <TimeField at={at} zone={item.time_zone} error={error} autofocus />}</Form>
  </Dialog>
}

function askRun(item: Item): void {
  const run = async () => {
    await ask("item.start", { id: item.id })
    say(item.rule ? "It is due now" : "It runs now") // a paused rule holds it
  }
  askFirst({ manual: "scheduled-items#move-start-or-cancel-an-item", title: `Run ${titleOf(item)} now?`, yes: "Run now", act: run, says: <>It is due <When at={item.run_date_time} />, and does not run again then.</> })
}

function askCancel(item: Item): void {
  const started = item.status === "Processing" || item.waiting // then its run is what can be canceled
  const cancel = async ({ reason }: Fields) => {
    sayCanceled(await (started ? ask<Run>("run.cancel", { id: item.run, reason }) : ask<object>("item.cancel", { id: item.id, reason })))
  }
  askFirst({
    manual: "scheduled-items#move-start-or-cancel-an-item",
    title: `Cancel ${titleOf(item)}?`, yes: "Cancel the item", no: "Keep it", act: cancel, fields: reasonField,
    says: item.waiting ? cancelWords(item) : started ? "It runs at this moment, and is stopped." : "It will not run. You can create it again as a copy.",
  })
}

function Settings({ item }: { item: Item }) {
  const rows: [string, unknown][] = [
    ["Due", <When at={item.run_date_time} seconds />],
    ["Time zone", item.time_zone && <>{item.time_zone.replaceAll("_", " ")} <small>due there {momentIn(item.time_zone, item.run_date_time, now.peek())}</small></>],
    [item.automation?.id ? "Automation" : "Function", <RefLink to={item.function ?? item.automation} />],
    ["Task id", taskIDOf(item) && <span class="mono">{item.name}</span>],
    ["Key", hides(item, "key") ? <Hidden /> : item.key && <KeyLink to="items" name={item.key} />],
    ["Made by the rule", item.rule && <RefLink to={item.rule} />],
    ["Combines", item.count && count(item.count, "message")],
    ["Runs as", <RefLink to={item.running_user} />],
    ["Run", item.run && <><a class="text" href={"/runs/" + item.run}>{item.automation || item.waiting ? "Open the run" : "Output and attempts"}</a>{item.started_date && <> <small>{item.waiting ? "for" : "took"} <Took run={item} /></small></>}</>],
    ["Handed its work on to", item.successor && <a class="text" href={"/items/" + item.successor}>another item</a>],
    ["Canceled", item.status === "Canceled" && <>by {item.canceled_by}{item.cancel_reason && `: “${cancelReason(item)}”`}</>],
    ["Must start within", item.start_within && lengthInWords(item.start_within)],
    ["Pool", item.pool],
    ["Timeout", item.timeout && lengthInWords(item.timeout)],
    ["Priority", item.priority || undefined],
    ["If it fails", item.retry && retryWords(item.retry)],
    ["Trace", traceID(item)],
    ["Created", <><When at={item.created_date} away={false} /> by {item.created_by}</>],
  ]
  return <dl>{rows.map(([name, value]) => value ? <><dt>{name}</dt><dd>{value as string}</dd></> : null)}</dl>
}
