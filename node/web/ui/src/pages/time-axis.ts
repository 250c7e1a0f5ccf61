// The axis of time that charts share.
import { now } from "../live"
import { moment, shownOffset, timeOfDay } from "../time"

const hour = 3_600_000

/** The round times of day that the axis names: every few minutes, hours or days. width is in pixels. */
export function axis(from: number, to: number, width: number): number[] {
  const most = Math.max(3, width / (to - from > 48 * hour ? 95 : 70)) // a day takes more room than an hour
  const step = [hour / 30, hour / 12, hour / 6, hour / 4, hour / 2, hour, 2 * hour, 6 * hour].find(size => (to - from) / size <= most) ?? Math.ceil((to - from) / 24 / hour / most) * 24 * hour
  const zoneOffset = -shownOffset(from)
  const first = Math.ceil((from - zoneOffset) / step) * step + zoneOffset
  return Array.from({ length: Math.floor((to - first) / step) + 1 }, (_, n) => first + n * step)
}

/** A time of day, or a day on an axis whose length in ms is more than two days. */
export function axisLabel(time: number, length: number): string {
  return length > 48 * hour ? moment(time, now.peek(), false).replace(/,? \d\d:\d\d$/, "") : timeOfDay(time, false)
}

/** Places an element. The content security policy allows no style attribute. */
export const left = (pixels: number) => (element: HTMLElement | null) => { element?.style.setProperty("left", pixels + "px") }
