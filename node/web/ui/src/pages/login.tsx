// The three ways to log in: name and token, a link, and OpenID Connect.
import { signal } from "@preact/signals"
import type { ComponentChildren } from "preact"
import { useEffect, useLayoutEffect, useRef } from "preact/hooks"
import { ApiError, errorOf, failure } from "../api"
import { ManualLink } from "../manual"
import { Action, type Fields, Form, InputField } from "../parts"
import type { Session } from "../records"
import { go, place, replace } from "../route"
import { loggedOut, session, setSession } from "../session"
import { userIdOf } from "../user-id"

/** The secret of the link that was opened. It lives in memory only. */
const link = signal("")
/** Whether the user has just come in by a link, which will not work again. */
const cameByLink = signal(false)

function takeLink(): void {
  if (location.pathname !== "/login" || !location.hash) return
  link.value = location.hash.slice(1)
  replace("/login")
}
takeLink()
addEventListener("hashchange", takeLink)

// A link opens in another tab, and a provider sends its failures to /login. So the browser keeps the page that asked for the login.
const wantedKey = "page before the login"
const wantedFor = 24 * 3_600_000 // ms, as long as a link lasts

function wanted(): string {
  if (location.pathname !== "/login") return location.pathname + location.search
  const { to, at } = JSON.parse(localStorage.getItem(wantedKey) ?? "{}") as { to?: string; at?: number }
  return to && Date.now() - at! < wantedFor ? to : "/"
}

async function askSession(method: "POST" | "DELETE", input?: object): Promise<Response> {
  const response = await fetch(location.origin + "/api/session", { method, headers: { "Content-Type": "application/json" }, body: JSON.stringify(input) })
    .catch(() => { throw new ApiError("offline", "Belfry does not respond: is the node running?") })
  if (!response.ok) throw errorOf(response.status, await response.text())
  return response
}

async function logIn(input: { user: string; token: string } | { link: string }): Promise<void> {
  const next = await (await askSession("POST", input)).json() as Session
  if (location.pathname === "/login") replace(wanted())
  localStorage.removeItem(wantedKey)
  link.value = ""
  cameByLink.value = "link" in input
  setSession(next)
}

/** Ends the session. Loading the page again drops all that it has shown. */
export async function logOut(): Promise<void> {
  await askSession("DELETE")
  sessionStorage.clear()
  location.assign("/")
}

const failures: Record<string, string> = {
  denied: "Your organization’s login has refused you. Ask its administrator for access to Belfry.",
  invalid: "The login took too long, or its response was not valid. Try again.",
  taken: "Another user of this Belfry has your e-mail address. If that user is you, ask a superuser to link your identity to it, then log in again.",
  restricted: "Your account is not in a domain or group that may use this Belfry. Log in with another account, or ask a superuser: the node’s log has the reason.",
  deleted: "Your user in this Belfry was deleted. Ask a superuser if you still need access.",
  setup: "Your organization’s login is not set up correctly for this Belfry. Ask a superuser: the node’s log has the reason.",
  provider: "Your organization’s login does not respond. Try again later, or use a token.",
}

function TokenLogin() {
  const { oidc, user, identity, refusal } = session.value!, reason = place.value.query.get("failed") ?? ""
  const failed = Object.hasOwn(failures, reason) && failures[reason]
  useEffect(() => {
    if (wanted() !== "/") localStorage.setItem(wantedKey, JSON.stringify({ to: wanted(), at: Date.now() }))
  }, [])
  const send = (fields: Fields) => logIn({ user: userIdOf(fields.user!) || fields.user!, token: fields.token!.trim() })
  return <>
    {user && loggedOut.value && <p role="alert">Your session has ended. Log in again to continue. The page keeps your input if you log in with a token, or {oidc ? "log in" : "open a login link"} in another tab.</p>}
    {refusal && <p role="alert">Belfry has refused this browser: {refusal}.</p>}
    {failed && <p class="error" role="alert">{failed}</p>}
    {reason === "taken" && identity && <p>Your identity is <code>{identity}</code>.</p>}
    {oidc && <p><Action main act={() => location.assign("/oidc/login?next=" + encodeURIComponent(wanted()))}>Log in with your organization</Action></p>}
    <Form manual="authentication#log-in" send={send} submit="Log in">{error => <>
      <InputField label="Name" name="user" error={error} autocomplete="username" autocapitalize="none" spellcheck={false} required autofocus={!oidc} defaultValue={user} />
      <InputField label="Token" name="token" error={error} type="password" autocomplete="current-password" required />
    </>}</Form>
    <p class="soft">No token? Ask a superuser for a login link. On the node’s machine, <code>belfry user link NAME --data DIR</code> makes one.</p>
  </>
}

/** Waits for a click: chat apps open links to preview them, and a link works once. */
function LinkLogin() {
  const invited = /^belfry_(.+)_/.exec(link.value)?.[1], current = !loggedOut.value && session.value!.logged_in && session.value!.user
  const send = () => logIn({ link: link.value }).catch(error => {
    if (!["unauthorized", "invalid"].includes(failure(error).code)) throw error
    throw new ApiError("unauthorized", "This link was used already, is older than 24 hours, or is incomplete. Ask a superuser for a new one, or log in with your token.")
  })
  return <Form manual="authentication#log-in" send={send} submit={invited ? `Log in as ${invited}` : "Log in"} keep="Use a token" close={() => { link.value = "" }}>{() =>
    <p>This link works once, and logs in this browser. Open it in the browser that you want to use.{current && <> You are logged in as <b>{current}</b> now.</>}</p>}
  </Form>
}

function Door({ children }: { children: ComponentChildren }) {
  return <div class="door">
    <h1><img src="/icon.svg" width="22" height="22" alt="" /> Log in to Belfry</h1>
    {children}
    <p><ManualLink /></p>
  </div>
}

export function Login() {
  useEffect(() => { document.title = "Log in · Belfry" }, [])
  const needless = !link.value && !loggedOut.value
  useEffect(() => { if (needless && location.pathname === "/login") replace(wanted()) }, [needless])
  return <main class="alone"><Door>{link.value ? <LinkLogin key={link.value} /> : !needless && <TokenLogin />}</Door></main>
}

/** Covers the page and its dialogs when the session has ended. They stay as they are below it. */
export function LoginAgain() {
  const element = useRef<HTMLDialogElement>(null)
  useLayoutEffect(() => {
    const dialog = element.current!
    dialog.showModal()
    return () => dialog.close()
  }, [])
  return <dialog ref={element} class="cover" aria-label="Log in" onClose={() => element.current?.showModal()}><Door><TokenLogin /></Door></dialog>
}

/** Stands above each page after a login by a link. */
export function NextTime() {
  if (!cameByLink.value) return null
  const close = () => { cameByLink.value = false }
  return <div class="sheet pad before warning">
    <p class="first">This browser stays logged in for 30 days. The link does not work again: to log in later or elsewhere, make a token and keep it in your password manager.</p>
    <div class="buttons"><Action act={() => { close(); go("/users/" + session.value!.user) }}>Go to my tokens</Action><Action act={close}>Later</Action></div>
  </div>
}
