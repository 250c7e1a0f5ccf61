// Data for people who do not read JSON.
import type { ComponentChildren } from "preact"

const elementsMax = 50 // of a list; the page of the run has all data as JSON

/** Whether it has fields. A number such as 20.0 is an object, too: see parseJSON. */
export const isObject = (value: unknown): value is Record<string, unknown> => JSON.stringify(value)?.[0] === "{"

/** An object as names and values, a list as lines, and a text without quotes. */
export function DataView({ of }: { of: unknown }): ComponentChildren {
  if (of === null || of === "" || typeof of === "object" && !Object.keys(of).length) return <span class="soft">–</span>
  if (isObject(of)) return <dl class="data">{Object.entries(of).map(([name, value]) => <><dt>{name}</dt><dd><DataView of={value} /></dd></>)}</dl>
  if (!Array.isArray(of)) return typeof of === "string" ? of : JSON.stringify(of)
  return <ul class="data">
    {of.slice(0, elementsMax).map(element => <li><DataView of={element} /></li>)}
    {of.length > elementsMax && <li class="soft">and {of.length - elementsMax} more</li>}
  </ul>
}
