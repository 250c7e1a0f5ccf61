// Long lists show their beginning, and a button for the rest.
import { useState } from "preact/hooks"

/** Returns the entries to show, and a button while there are others. Each click adds up to step entries. */
export function useShowMore<T>(entries: T[], first: number, step = 1000) {
  const [length, setLength] = useState(first)
  const rest = entries.length - length

  const more = rest > 0 && <p>
    <button type="button" class="link text" onClick={() => setLength(length + step)}>
      Show {rest > step && `${step.toLocaleString("en")} of `}{rest.toLocaleString("en")} more
    </button>
  </p>

  return { shown: entries.slice(0, length), more }
}
