// The newest output of a run in progress.
import { useEffect, useState } from "preact/hooks"
import { ask } from "../api"

const lookEvery = 2000 // ms

/** The last line that a run has printed. */
export function LastLine({ id }: { id: string }) {
  const [text, setText] = useState("")
  useEffect(() => {
    const abort = new AbortController()
    let after = "", timer = 0
    const look = async () => {
      const logs = document.hidden ? undefined : await ask<{ lines: { text: string }[]; next: string }>("run.logs", { id, after }, abort.signal).catch(() => undefined)
      if (abort.signal.aborted) return
      after = logs?.next ?? after
      if (logs?.lines.length) setText(logs.lines.at(-1)!.text)
      timer = window.setTimeout(look, lookEvery)
    }
    look()
    return () => { abort.abort(); clearTimeout(timer) }
  }, [id])
  return <small class="mono printed">{text}</small>
}
