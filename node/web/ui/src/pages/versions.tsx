// The versions of a function, and how they differ.
import { ask, type Func } from "../api"
import { Code } from "../code"
import { useAnswer } from "../live"
import { Action, Empty, say, When } from "../parts"
import { place, setQuery } from "../route"
import type { FunctionVersion, FunctionVersions } from "../records"
import { type Beside, FilesAndPackages } from "./files"
import { TaskSource } from "./task"

/** All pages of the versions, the newest first. */
async function allVersions(name: string, input: object, signal: AbortSignal): Promise<FunctionVersion[]> {
  const all: FunctionVersion[] = []
  for (let cursor = ""; ;) {
    const page = await ask<FunctionVersions>(name, { ...input, cursor }, signal)
    all.unshift(...page.versions.toReversed())
    if (!page.next) return all
    cursor = page.next
  }
}

type Content = Beside & { code: string }

const same = (a: Content, b: Content) => a.code === b.code && a.lock === b.lock && Object.keys({ ...a.files, ...b.files }).every(path => a.files?.[path] === b.files?.[path])

export function Versions({ f, saved }: { f: Func; saved: (f: Func) => void }) {
  const answer = useAnswer<FunctionVersion[]>("function.versions", { id: f.id }, [f.id], allVersions)
  const query = place.value.query
  const shown = answer.value?.find(v => v.version === Number(query.get("version"))) ?? answer.value?.[0]
  const before = answer.value?.find(v => v.version === (Number(query.get("with")) || shown!.version - 1))
  const bringBack = async () => {
    const next = await ask<Func>("function.update", { id: f.id, code: shown!.code, files: shown!.files ?? {}, lock: shown!.lock ?? "", if_revision: f.revision })
    saved(next)
    setQuery({ version: "", with: "" })
    say(`Version ${shown!.version} is restored, as version ${next.version}`)
  }
  return <>
    <div class="head">
      <h1>{f.name}</h1><span class="soft">versions</span><span class="grow" />
      {shown && !shown.task && !f.task && !same(shown, f) && <Action needs="function.update" act={bringBack}>Restore version {shown.version}</Action>}
      <Action main act={() => setQuery({ version: "", with: "" })}>Back to the {f.task ? "task" : "code"}</Action>
    </div>
    {!shown ? <Empty answer={answer} what="versions" /> : <div class="two wide versions">
      {shown.task ? <div><p>Version {shown.version}</p><TaskSource task={shown.task} /></div> : <div>
        <p class="buttons">Version {shown.version}{before && before !== shown ? ", compared with" : ""}
          {answer.value!.length > 1 && <select class="short" aria-label="Compare with" value={before?.version ?? ""} onChange={event => setQuery({ with: event.currentTarget.value })}>
            {!before && <option value="">nothing</option>}
            {answer.value!.filter(v => v !== shown).map(v => <option key={v.version} value={v.version}>version {v.version}</option>)}
          </select>}
          {before && same(before, shown) && <span class="soft">They are the same.</span>}</p>
        <Code key={`${shown.version} ${before?.version}`} text={shown.code} before={before?.code} readOnly label={`Code of version ${shown.version}`} />
        <FilesAndPackages of={shown} before={before} />
      </div>}
      <div class="sheet pad"><h2>Versions</h2>
        {answer.value!.map(v => <div class="line" key={v.version}>
          <button type="button" class="link" data-row aria-current={v === shown ? "true" : undefined} onClick={() => setQuery({ version: String(v.version), with: "" })}>Version {v.version}</button>
          <small><When at={v.modified_date} /> by {v.modified_by}</small>
        </div>)}
      </div>
    </div>}
  </>
}
