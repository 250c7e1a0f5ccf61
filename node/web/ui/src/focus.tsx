// The focus follows the navigation, so that Tab continues in the new page and screen readers announce it.
import { useLayoutEffect, useRef } from "preact/hooks"
import { place } from "./route"

const heading = () => document.querySelector<HTMLElement>("main h1")

/** Focuses the heading, or the whole content while the page is loading. */
function focusContent(): void {
  const target = heading() ?? document.querySelector("main")
  if (!target) return

  target.tabIndex = -1
  target.focus({ preventScroll: true })
  target.addEventListener("blur", () => target.removeAttribute("tabindex"), { once: true }) // else each click would focus it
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
    const isTyping = document.activeElement?.matches("main :is(input, select, textarea)")
    if (!isFirstPage.current && !isTyping) focusContent()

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
