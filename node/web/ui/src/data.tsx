// Data for people who do not read JSON.
import type { ComponentChildren } from "preact"
import { useShowMore } from "./show-more"

const elementsShown = 50 // of a list, at first

/** Whether it has fields. A number such as 20.0 is an object, too: see parseJSON. */
export const isObject = (value: unknown): value is Record<string, unknown> => JSON.stringify(value)?.[0] === "{"

/** An object as names and values, a list as lines, and a text without quotes. */
export function DataView({ of }: { of: unknown }): ComponentChildren {
  if (of === null || of === "" || typeof of === "object" && !Object.keys(of).length) return <span class="soft">–</span>
  if (isObject(of)) return <dl class="data">{Object.entries(of).map(([name, value]) => <><dt>{name}</dt><dd><DataView of={value} /></dd></>)}</dl>
  if (!Array.isArray(of)) return typeof of === "string" ? of : JSON.stringify(of)
  return <ListView of={of} />
}

function ListView({ of }: { of: unknown[] }) {
  const { shown, more } = useShowMore(of, elementsShown)
  return <><ul class="data">{shown.map(element => <li><DataView of={element} /></li>)}</ul>{more}</>
}
