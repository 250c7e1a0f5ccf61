// What the tests add to each page that they open.
window.user = (() => {
  const kinds = {
    control: "button, a[href], [role=option], [role=switch], summary, label:has(input[type=checkbox]), input[type=checkbox]",
    field: "input, textarea, select, [contenteditable=true]",
    text: "body *:not(option)",
    mark: ".tl svg a", // of the timeline
  }
  const plain = text => (text ?? "").replace(/\s+/g, " ").trim()

  /** Returns the control, field or text with these words, or undefined. An open dialog hides all other elements. */
  const find = (kind, words) => {
    const all = []
    const walk = root => {
      for (const element of root.querySelectorAll("*")) {
        if (element.matches(kinds[kind])) all.push(element)
        if (element.shadowRoot) walk(element.shadowRoot)
      }
    }
    const dialogs = [...document.querySelectorAll("dialog[open]")]
    walk(dialogs.at(-1) ?? document.body ?? document) // a page that has just begun to load has no body
    const nameOf = element => {
      const label = element.getAttribute("aria-label")
      if (label) return plain(label)
      if (kind !== "field") return plain(element.textContent)
      const copy = element.closest("label")?.cloneNode(true)
      copy?.querySelectorAll("select, textarea, .code").forEach(inner => inner.remove())
      return plain(copy?.textContent || element.placeholder)
    }
    const seen = all.filter(element => element.getClientRects().length && getComputedStyle(element).visibility !== "hidden")
    const named = seen.map(element => [element, nameOf(element)])
    const [found] = named.find(([, name]) => name === words) ?? named.find(([, name]) => name.startsWith(words)) ?? named.find(([, name]) => name.includes(words)) ?? []
    return found
  }

  /** Scrolls to an element and returns its centre in pixels, and what it is; null if the page does not show it. */
  const locate = (kind, words) => {
    const found = find(kind, words)
    if (!found) return null
    found.scrollIntoView({ block: "center", inline: "center" })
    const box = found.getClientRects()[0]
    return { x: box.x + box.width / 2, y: box.y + box.height / 2, disabled: !!found.disabled || found.ariaBusy === "true", tag: found.tagName }
  }

  // A page may move or replace an element just before the click on it. So only a click that hits the element reaches the page.
  let target, hit = true // a click that loads the page again has hit
  const aim = (kind, words) => {
    target = find(kind, words)
    hit = false
    return locate(kind, words)
  }
  for (const type of ["pointerdown", "mousedown", "pointerup", "mouseup", "click"]) {
    addEventListener(type, event => {
      if (!target) return
      if (!event.composedPath().includes(target)) {
        event.preventDefault()
        event.stopImmediatePropagation()
      } else if (type === "click") {
        hit = true
      }
    }, true)
  }
  /** Returns whether the click has hit. */
  const hasHit = () => {
    target = undefined
    return hit
  }

  /** Chooses the option of a list that begins with a text. */
  const choose = (label, text) => {
    const list = find("field", label)
    const option = [...list?.options ?? []].find(option => option.text.startsWith(text))
    if (!option || list.disabled) return false
    list.value = option.value
    list.dispatchEvent(new Event("input", { bubbles: true }))
    list.dispatchEvent(new Event("change", { bubbles: true }))
    return true
  }

  /** Switches the forms of data to JSON, and returns whether the field "Data" is shown. */
  const showJSON = () => {
    for (const button of document.querySelectorAll(".data-editor button")) if (button.textContent === "JSON") button.click()
    return !!find("field", "Data")
  }

  /** Sets a field by its name. */
  const set = (name, value) => {
    const field = document.querySelector(`[name=${name}]`)
    if (!field) return false
    field.value = value
    field.dispatchEvent(new Event("input", { bubbles: true }))
    return field.dispatchEvent(new Event("change", { bubbles: true }))
  }

  // Messages in the corner of the page vanish after some seconds, so they are kept until a test has heard them.
  // Only a change of the corner counts: a message that is still shown must not answer for the next action.
  const messages = []
  let shown
  new MutationObserver(() => {
    const message = document.querySelector(".said")?.textContent
    if (message && message !== shown) messages.push(message)
    shown = message
  }).observe(document, { childList: true, characterData: true, subtree: true })
  /** Returns whether the page has said something, and forgets what it had said until then. */
  const heard = text => {
    const at = messages.findIndex(message => message.includes(text))
    messages.splice(0, at + 1)
    return at >= 0
  }

  let pending = 0
  /** Counts the requests of the page from now on, for isIdle. */
  const watchRequests = () => {
    const { fetch } = window
    window.fetch = (...request) => {
      if (String(request[0]).endsWith("/run/logs")) return fetch(...request) // it waits for as long as its run does

      pending++
      return fetch(...request).finally(() => pending--)
    }
  }
  const isIdle = () => pending === 0 && !/Loading…|Counting…/.test(document.body.innerText) && !document.querySelector("[aria-busy=true]")

  /** Closes all dialogs, and opens an address without loading the web UI again. Returns whether the page shows a text. */
  const open = (address, text) => {
    for (const dialog of document.querySelectorAll("dialog")) dialog.close()

    if (location.pathname + location.search !== address) {
      history.replaceState(null, "", address)
      dispatchEvent(new Event("popstate"))
      return false
    }
    return !document.querySelector("dialog") && isIdle() && document.querySelector("main").innerText.includes(text)
  }

  /** The single keys that press a button within a selector. */
  const shortcuts = within => [...new Set([...document.querySelectorAll(within + " button[data-key]")].map(button => button.dataset.key))].filter(key => key.length === 1)

  return { watchRequests, isIdle, open, shortcuts, locate, aim, hasHit, choose, showJSON, set, heard }
})()
