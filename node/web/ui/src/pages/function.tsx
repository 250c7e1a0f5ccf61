import { useRef, useState } from "preact/hooks"
import { ask, failure, type ApiError, type Func } from "../api"
import { Code, problemOf } from "../code"
import type { Problem } from "../editor"
import { useKept } from "../kept"
import { useAnswer } from "../live"
import { Help } from "../manual"
import { onDemand } from "../on-demand"
import { Owner } from "../owner"
import { Action, Empty, ErrorNote, Hidden, say, useHeading } from "../parts"
import { place, setQuery } from "../route"
import { may, seesContents } from "../session"
import { CodeNote, keepNote } from "./code-note"
import { Advice } from "./cold-start"
import { FilesAndPackages } from "./files"
import { FunctionFacts } from "./function-facts"
import { PauseNote, PauseOrResume } from "./function-pause"
import { LimitOf } from "./limits"
import { Settings, SettingsView } from "./settings"
import { Stats } from "./stats"
import { TaskSource } from "./task"
import { LoadTemplate, SendTest, useTemplates } from "./templates"
import { Try } from "./try"
import { UsedBy, useReferrers } from "./uses"
import { ProblemsOf } from "./variables"

const Versions = onDemand(async () => (await import("./versions")).Versions)

export function FunctionPage({ id }: { id: string }) {
  const answer = useAnswer<Func>("function.get", { id }, [id])
  const [saved, setSaved] = useState<Func>()
  const keep = (next: Func) => { keepNote(next); setSaved(next) }
  const f = saved && saved.revision > (answer.value?.revision ?? 0) ? saved : answer.value
  useHeading(f?.name)
  if (!f) return <Empty answer={answer} what="such function" />

  const Editor = f.task ? EditTask : Edit
  return <>
    {answer.error?.code === "not_found" && <ErrorNote error={answer.error} />}
    {place.value.query.has("version") && may("function.versions") ? <Versions f={f} saved={keep} /> : may("function.update") ? <Editor f={f} saved={keep} /> : <About f={f} />}
  </>
}

/** For users who may not change the code. */
function About({ f }: { f: Func }) {
  const referrers = useReferrers(f.id)
  return <>
    <div class="head">
      <h1>{f.name}</h1><span class="grow" />
      <PauseOrResume f={f} />
      <Action needs="function.versions" act={() => setQuery({ version: String(f.version) })}>Versions</Action>
    </div>
    <FunctionFacts f={f} referrers={referrers} />
    <PauseNote f={f} />
    <Owner of={f} />
    {f.description && <p>{f.description}</p>}
    <Advice f={f} />
    <Source f={f} />
    {seesContents() && <SettingsView f={f} />}
    <Stats filter={{ function: f.id }} /><LimitOf f={f} /><UsedBy f={f} referrers={referrers} />
  </>
}

function Source({ f }: { f: Func }) {
  if (f.task) return <TaskSource task={f.task} />
  if (!seesContents()) return <div class="sheet pad"><h2>Code</h2><Hidden /></div>
  return <><Code text={f.code} readOnly label={`Code of ${f.name}`} /><FilesAndPackages of={f} /></>
}

function EditTask({ f, saved }: { f: Func; saved: (f: Func) => void }) {
  const referrers = useReferrers(f.id)

  return <>
    <div class="head">
      <h1>{f.name}</h1><span class="grow" />
      <Help page="applications" />
      <PauseOrResume f={f} />
      <Action act={() => setQuery({ version: String(f.version) })}>Versions</Action>
    </div>
    <FunctionFacts f={f} referrers={referrers} />
    <PauseNote f={f} />
    <Owner of={f} form />
    {f.description && <p class="soft">{f.description}</p>}
    <div class="two">
      <div><Source f={f} /><Settings f={f} saved={saved} /></div>
      <div><Try f={f} /><Stats filter={{ function: f.id }} /><LimitOf f={f} /><UsedBy f={f} referrers={referrers} /></div>
    </div>
  </>
}

/** Text that is not stored yet, and the version that it came from. */
interface Draft { code: string; version: number }

function Edit({ f, saved }: { f: Func; saved: (f: Func) => void }) {
  const [draft, setDraft] = useKept<Draft>("code of " + f.id)
  const [error, setError] = useState<ApiError>()
  const [problem, setProblem] = useState<Problem>()
  const [compared, setCompared] = useState(false)
  const templates = useTemplates(), referrers = useReferrers(f.id)
  const text = useRef("")
  text.current = draft?.code ?? f.code
  const conflict = draft && draft.version !== f.version

  const change = (code: string) => {
    if (code === text.current) return
    text.current = code
    setDraft(code === f.code ? undefined : { code, version: draft?.version ?? f.version })
    setError(undefined)
    setProblem(undefined)
  }
  /** Saves the text, over the version of a colleague only if asked to. It returns whether the saved code is that of the editor. */
  const save = async (over = false) => {
    if (!draft) {
      say("The code has not changed")
      return true
    }
    if (conflict && !over) {
      setCompared(true)
      return false
    }
    const code = draft.code
    try {
      const next = await ask<Func>("function.update", { id: f.id, code, if_revision: f.revision })
      saved(next)
      setDraft(text.current === code ? undefined : { code: text.current, version: next.version }) // somebody types on
      setError(undefined)
      setCompared(false)
      say(`Version ${next.version} is saved`)
      return true
    } catch (caught) {
      setError(failure(caught))
      setProblem(problemOf(failure(caught)))
      return false
    }
  }
  const discard = () => { setDraft(undefined); setError(undefined); setProblem(undefined); setCompared(false) }

  return <>
    <div class="head">
      <h1>{f.name}</h1><span class="grow" />
      <Help page="functions" />
      <PauseOrResume f={f} />
      <Action act={() => setQuery({ version: String(f.version) })}>Versions</Action>
      <Action main shortcut="Ctrl s" act={() => save()}>Save the code <kbd>Ctrl S</kbd></Action>
    </div>
    <FunctionFacts f={f} referrers={referrers} />
    <PauseNote f={f} />
    <Owner of={f} form />
    {f.description && <p class="soft">{f.description}</p>}
    <div class="two wide">
      <div>
        {conflict && <p class="error" role="alert">Not saved: {f.modified_by} has saved version {f.version} since you began with version {draft.version}. {compared ? `Red is what ${f.modified_by} has saved, green is yours.` : "Look at the changes first."}</p>}
        <ErrorNote error={error} />
        <CodeNote f={f} />
        {f.env?.length > 0 && <ProblemsOf id={f.id} />}
        <Advice f={f} />
        <Code text={draft?.code ?? f.code} before={compared ? f.code : undefined} label={`Code of ${f.name}`} problem={problem} changed={change} />
        {draft
          ? <div class="buttons later">
            <span>Not saved yet. This tab keeps your text when you leave.</span>
            <Action act={() => setCompared(!compared)}>{compared ? "Hide changes" : "Show changes"}</Action>
            {conflict && <Action act={() => save(true)}>Save mine as version {f.version + 1}</Action>}
            <Action act={discard}>Discard</Action>
          </div>
          : <p><small>The next run uses what you save.{f.applied && " Only belfry apply reads [tool.belfry]: change settings and schedules in their forms."} Esc, then Tab leaves the editor.</small></p>}
        {!draft && <LoadTemplate f={f} templates={templates} load={code => { change(code); setCompared(true) }} />}
        <FilesAndPackages of={f} />
        <Settings f={f} saved={saved} />
      </div>
      <div>
        <SendTest f={f} templates={templates} draft={draft?.code} />
        <Try f={f} draft={draft?.code} failed={(next, code) => { if (code === text.current) setProblem(next) }} /><Stats filter={{ function: f.id }} /><LimitOf f={f} /><UsedBy f={f} referrers={referrers} />
      </div>
    </div>
  </>
}
