// The key facts of a record, as labelled fields below its heading.
import type { ComponentChildren } from "preact"

export function Facts({ children }: { children: ComponentChildren }) {
  return <dl class="facts sheet pad">{children}</dl>
}

/** One field, or nothing if its value is empty. A wide one takes a whole line. */
export function Fact({ label, wide, children }: { label: string; wide?: boolean; children: ComponentChildren }) {
  return children ? <div class={wide ? "wide" : undefined}><dt>{label}</dt> <dd>{children}</dd></div> : null
}
