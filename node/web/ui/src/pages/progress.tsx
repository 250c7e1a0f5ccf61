// What the code of a run has passed to valstorm.progress.
import type { Item, Run } from "../api"
import { type Answer, useReloading } from "../live"
import { Hidden, hides } from "../parts"
import { titleOf } from "../title"

const heartbeat = 1000 // ms; progress changes no faster

/** Keeps the progress of a record current, since no event tells of it. */
export function useProgress(answer: Answer<Run | Item>): void {
  useReloading(answer, answer.value?.status === "Processing" && !answer.error ? heartbeat : 0)
}

/** It is no live region, since a screen reader would speak each second. */
export function ProgressBar({ of, class: frame = "" }: { of: Pick<Run, "name" | "title" | "status" | "progress" | "hidden">; class?: string }) {
  if (!of.progress) return null

  const { done, total, note } = of.progress
  const percent = total ? Math.floor(Math.min(100 * done / total + 1e-9, 100)) : 0 // else 0.29 of 1 would be 28%
  const words = total ? `${percent}% (${done.toLocaleString("en")} of ${total.toLocaleString("en")})` : `${done.toLocaleString("en")} done`

  return <div class={"progress " + frame} data-status={of.status}>
    {!!total && <progress aria-label={`Progress of ${titleOf(of)}`} aria-valuetext={words} max={total} value={done} />}
    <b>{words}</b>
    {hides(of, "progress.note") ? <span>The note is <Hidden />.</span> : note && <bdi class="words">{note}</bdi>}
  </div>
}
