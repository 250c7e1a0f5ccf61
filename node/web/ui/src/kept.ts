// What somebody typed. It stays in this tab when the page is left or loaded again.
import { useRef, useState } from "preact/hooks"
import { parseJSON } from "./api"

/** A value that is undefined until it is set, and again when it is set to undefined. */
export function useKept<T>(key: string): [T | undefined, (value: T | undefined) => void] {
  const [value, setValue] = useState<T | undefined>(() => {
    const text = sessionStorage.getItem(key)
    return text === null ? undefined : parseJSON(text) as T
  })
  const set = useRef((next: T | undefined) => {
    setValue(next)
    if (next === undefined) sessionStorage.removeItem(key)
    else sessionStorage.setItem(key, JSON.stringify(next))
  })
  return [value, set.current]
}

/**
 * Keeps what is typed into a form, and puts back what was typed before. Options of a select may come
 * later. The answer ends it.
 */
export function keepForm(form: HTMLFormElement, key: string): () => void {
  const missing = new Map<string, string>(JSON.parse(sessionStorage.getItem(key) ?? "[]"))
  const fill = () => missing.forEach((value, name) => {
    const field = form.elements.namedItem(name) as HTMLInputElement | null
    if (!field) return
    if (field.value === value) return void missing.delete(name)
    field.value = value
    if (field.value !== value) return
    missing.delete(name)
    field.dispatchEvent(new Event("input", { bubbles: true }))
  })
  const keep = () => sessionStorage.setItem(key, JSON.stringify([...new FormData(form), ...missing]))
  const later = new MutationObserver(fill)
  fill()
  later.observe(form, { childList: true, subtree: true })
  form.addEventListener("input", keep)
  return () => { later.disconnect(); form.removeEventListener("input", keep) }
}
