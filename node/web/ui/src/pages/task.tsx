// The tasks of an application: where they are defined, and their messages.
import type { Func, Item, Page, Run } from "../api"
import { useCanvasHit } from "../canvas-hit"
import { JobStatusInline } from "../job-status"
import { useAnswer } from "../live"
import { json, When } from "../parts"
import type { Task } from "../records"
import { seesContents } from "../session"
import { argumentsByName, describedArguments, envelopeOf, isEncoded } from "../task-message"
import { titleOf } from "../title"

/** In place of the editor. */
export function TaskSource({ task }: { task: Task }) {
  const rows = [["Module", task.module], ["Application", task.app], ["Task name", task.name], ["Parameters", task.signature], ["Hash of the code", task.hash], ["Hash of the types", task.types_hash]]

  return <div class="sheet pad">
    <h2>Task of an application</h2>
    <dl>{rows.map(([name, value]) => value && <><dt>{name}</dt><dd class="mono">{value}</dd></>)}</dl>
    <p class="soft">Its code is installed on the executors that run with <code>--app</code>. To change it, deploy the application.</p>
  </div>
}

/** In place of the data, if that has an envelope. */
export function TaskArguments({ of: { data = {}, function: target, name, key } }: { of: Run | Item }) {
  const f = useAnswer<Func>("function.get", target && { id: target.id }).value
  const named = argumentsByName(data, f?.parameters, f?.task?.signature)

  return <>
    <h2>Arguments</h2>
    {(!isEncoded(data) || Object.keys(named).length > 0) && <pre>{json(named)}</pre>}
    {isEncoded(data) && <><pre>{describedArguments(data)}</pre><p class="soft">The exact arguments are encoded in the body of the message.</p></>}
    <details class="later"><summary>The rest of the message</summary><pre>{json(envelopeOf(data))}</pre></details>
    {key?.startsWith(name + "/") && <p><AllOfTask id={name} /></p>}
  </>
}

function AllOfTask({ id }: { id: string }) {
  return <a class="text" href={"/items?key=" + encodeURIComponent(id + "/*")}>All items with this task id</a>
}

const hitsMax = 5

/** Above a search for a text, which reads all history. The index of keys finds a task id at once, also before it has a run. */
export function TaskIDHits({ text = "" }: { text?: string }) {
  const id = text.trim()
  const page = useAnswer<Page<Item>>("item.list", id && seesContents() ? { key: id + "/*", limit: hitsMax } : undefined, ["item"]).value
  const items = page?.records.filter(item => item.name === id && envelopeOf(item.data))
  const run = useAnswer<Run>("run.get", id.startsWith("run_") ? { id } : undefined).value // without a message, its id is the task id
  const canvas = useCanvasHit(id)
  if (!items?.length && !run && !canvas.name) return null

  return <div class="sheet pad before">
    <h2>With this {run || canvas.name ? "id" : "task id"}</h2>
    {canvas.name && <p><a href={canvas.address}>{canvas.name}</a></p>}
    {run && <p class="buttons"><span><JobStatusInline of={run} /></span><a class="text" href={"/runs/" + run.id}>{titleOf(run)}</a></p>}
    {items?.map(item => <p class="buttons" key={item.id}>
      <span><JobStatusInline of={item} /></span><span>{titleOf(item)}</span><When at={item.run_date_time} />
      <a class="text" href={item.run ? "/runs/" + item.run : "/items/" + item.id}>Open the {item.run ? "run" : "item"}</a>
    </p>)}
    {page?.next && <p><AllOfTask id={id} /></p>}
  </div>
}
