// The files that a run has attached, or to which its result or its steps refer.
import type { Run } from "../api"
import { refersToFile } from "../file-reference"
import { useAnswer } from "../live"
import { Hidden, When } from "../parts"
import type { RunFile, RunFiles as FileList } from "../records"
import { may } from "../session"
import { useShowMore } from "../show-more"
import { size } from "./retention"

const filesShown = 10 // at first

export function RunFiles({ run }: { run: Run }) {
  const hasFiles = !!run.file_count || refersToFile([run.result, run.steps?.map(step => step.result)])
  const answer = useAnswer<FileList>("run.files", hasFiles ? { id: run.id } : undefined, [run.source.kind === "item" ? run.source.id : run.id])
  const files = answer.value?.files ?? []
  const { shown, more } = useShowMore(files, filesShown)

  if (!hasFiles) return null
  if (!may("run.files")) return <p>Its files are <Hidden />.</p>
  if (!files.length) return answer.error ? <p class="bad">Its files cannot be listed: {answer.error.message}</p> : null

  const isReplaced = (file: RunFile, n: number) => files.slice(n + 1).some(later => later.run === file.run && later.name === file.name)
  return <section class="sheet pad run-files">
    <h2>Files</h2>
    <ul>{shown.map((file, n) => <FileLine key={file.belfry_file} file={file} run={run} replaced={isReplaced(file, n)} />)}</ul>
    {more}
    {answer.value?.truncated && <p class="soft">It refers to more files. Find them on the pages of the runs that attached them.</p>}
  </section>
}

function FileLine({ file, run, replaced }: { file: RunFile; run: Run; replaced: boolean }) {
  return <li>
    {file.gone ? <bdi>{file.name}</bdi> : <a class="text" href={"/api/files/" + encodeURIComponent(file.belfry_file)} download><bdi>{file.name}</bdi></a>}{" "}
    <span class="soft">
      {size(file.size)}
      {replaced && ", an earlier version"}
      {file.run !== run.id && <>, from <a class="text" href={"/runs/" + file.run}>another run</a></>}
      {file.gone ? ", expired or deleted" : run.finished_date && <>, kept until <When at={file.expires_date} away={false} /></>}
    </span>
  </li>
}
