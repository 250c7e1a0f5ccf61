// The focus follows the navigation, so that Tab continues in the new page and screen readers announce it.
import { useLayoutEffect, useRef } from "preact/hooks"
import { place } from "./route"
import { mayBeStrayTyping } from "./stray-typing"

const heading = () => document.querySelector<HTMLElement>("main h1")

/** Focuses an element that is no control. Keys change nothing there, and Tab continues from it. */
export function focusInert(target?: HTMLElement | null): void {
  if (!target) return

  target.tabIndex = -1
  target.focus({ preventScroll: true })
  target.addEventListener("blur", () => target.removeAttribute("tabindex"), { once: true }) // else each click would focus it
}

/** Focuses the heading, or the whole content while the page is loading. */
const focusContent = () => focusInert(heading() ?? document.querySelector("main"))

/**
 * Gives a new form or dialog the focus. Its autofocus field gets it, or the box around that field if stray typing could fill
 * in the form and submit it. A confirmation has no such field, and focuses its data-safe button, which changes nothing.
 */
export function focusOpened(opened: HTMLElement): void {
  const field = opened.querySelector<HTMLElement>("[autofocus]")
  const dialog = opened.closest("dialog")

  if (!field) {
    const safe = dialog?.querySelector<HTMLElement>("[data-safe]") ?? dialog
    safe?.focus({ preventScroll: true })
  } else if (mayBeStrayTyping() && !field.matches("[data-safe]")) {
    focusInert(field.closest<HTMLElement>(".field") ?? opened)
  } else {
    field.focus()
  }
}

export function SkipLink() {
  const skip = (event: Event) => {
    event.preventDefault() // the fragment would add an entry to the history
    scrollTo(0, 0)
    focusContent()
  }

  return <a class="skip" href="#content" onClick={skip}>Skip to the content</a>
}

/** Moves the focus to each newly opened page, unless its form has taken it. A changed filter opens no page. */
export function useFocusOnNavigation(): void {
  const { path, kept } = place.value // each entry of the history has its own kept
  const isFirstPage = useRef(true)

  useLayoutEffect(() => {
    const isInForm = document.activeElement?.matches("main :is(input, select, textarea, .field)")
    if (!isFirstPage.current && !isInForm) focusContent()

    isFirstPage.current = false
  }, [path, kept])
}

let last: { element: Element; heading: Element | null; inDialog: boolean } | undefined

document.addEventListener("focusin", event => {
  const element = event.target as Element
  last = { element, heading: heading(), inDialog: !!element.closest("dialog") }
})

/** Whether the focus has vanished with its page, dialog or record. If only a button vanishes, Tab continues at its place. */
function isLost(): boolean {
  if (document.activeElement !== document.body || !last || last.element.isConnected) return false

  return last.inDialog || last.element.matches("[data-row]") || last.heading !== heading()
}

new MutationObserver(() => {
  const hasLoaded = document.activeElement?.matches("main") && heading()
  if (hasLoaded || isLost()) focusContent()
}).observe(document.getElementById("app")!, { childList: true, subtree: true })
