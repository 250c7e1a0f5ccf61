// The page: the navigation, and one of the pages beside it.
import { render, type ComponentType } from "preact"
import { useEffect } from "preact/hooks"
import { resolving } from "./api"
import { Find } from "./find"
import { SkipLink, useFocusOnNavigation } from "./focus"
import { keys, overlay } from "./keys"
import { connect, isLive, lostSince, now, onChange, refresh, useAnswer } from "./live"
import { runStatusOptions } from "./list"
import { ManualLink } from "./manual"
import { onDemand } from "./on-demand"
import { Action, AskedFirst, Dialog, heading, said } from "./parts"
import { chosenProject, forms } from "./project"
import { ProjectNote, ProjectSwitcher } from "./project-switcher"
import type { ClusterStatus } from "./records"
import { comeBack, decoded, place } from "./route"
import { loadSession, loggedOut, may, session } from "./session"
import { age, timeOfDay } from "./time"
import { shownZone, showsUTC, toggleUTC, zone } from "./zones"
import { OnHold, useCluster } from "./pages/cluster-status"
import { Login, LoginAgain, logOut, NextTime } from "./pages/login"
import { NoAccess } from "./pages/no-access"

const Audit = onDemand(async () => (await import("./pages/audit")).Audit)
const AutomationPage = onDemand(async () => (await import("./pages/automation")).AutomationPage)
const Automations = onDemand(async () => (await import("./pages/automations")).Automations)
const CalendarPage = onDemand(async () => (await import("./pages/calendar")).CalendarPage)
const Calendars = onDemand(async () => (await import("./pages/calendars")).Calendars)
const Cluster = onDemand(async () => (await import("./pages/cluster")).Cluster)
const ExecutorPage = onDemand(async () => (await import("./pages/executor")).ExecutorPage)
const Executors = onDemand(async () => (await import("./pages/executors")).Executors)
const FunctionPage = onDemand(async () => (await import("./pages/function")).FunctionPage)
const Functions = onDemand(async () => (await import("./pages/functions")).Functions)
const HookPage = onDemand(async () => (await import("./pages/hook")).HookPage)
const Hooks = onDemand(async () => (await import("./pages/hook")).Hooks) // with HookPage, which shows a new hook's URL only once
const ItemPage = onDemand(async () => (await import("./pages/item")).ItemPage)
const Items = onDemand(async () => (await import("./pages/items")).Items)
const LimitPage = onDemand(async () => (await import("./pages/limit")).LimitPage)
const Limits = onDemand(async () => (await import("./pages/limits")).Limits)
const QueuePage = onDemand(async () => (await import("./pages/queue")).QueuePage)
const Queues = onDemand(async () => (await import("./pages/queues")).Queues)
const RulePage = onDemand(async () => (await import("./pages/rule")).RulePage)
const Rules = onDemand(async () => (await import("./pages/rules")).Rules)
const RunPage = onDemand(async () => (await import("./pages/run")).RunPage)
const Runs = onDemand(async () => (await import("./pages/runs")).Runs)
const SchedulePage = onDemand(async () => (await import("./pages/schedule")).SchedulePage)
const Schedules = onDemand(async () => (await import("./pages/schedules")).Schedules)
const Secrets = onDemand(async () => (await import("./pages/secrets")).Secrets)
const Timeline = onDemand(async () => (await import("./pages/timeline")).Timeline)
const UserPage = onDemand(async () => (await import("./pages/user")).UserPage)
const Users = onDemand(async () => (await import("./pages/users")).Users)

/** The groups of the navigation, in their order. */
const groups = ["Monitor", "Start work", "Code", "Manage"] as const

interface Entry {
  title: string
  group?: typeof groups[number]
  list: ComponentType
  record?: ComponentType<{ id: string }>
  count?: string
  /** The page that links to it, and stands for it in the navigation. */
  under?: string
  /** The requests that a user must be allowed to see the page, and to see its forms. */
  reads: string
  writes?: string
}

/** The pages by the first part of their address. */
const pages: Record<string, Entry> = {
  "": { title: "Timeline", group: "Monitor", list: Timeline, reads: "run.timeline" },
  queues: { title: "Queues", group: "Monitor", list: Queues, record: QueuePage, reads: "run.queues" },
  executors: { title: "Executors", group: "Monitor", list: Executors, record: ExecutorPage, reads: "cluster.executors" },
  runs: { title: "Runs", group: "Monitor", list: Runs, record: RunPage, reads: "run.list" },
  schedules: { title: "Schedules", group: "Start work", list: Schedules, record: SchedulePage, count: "trigger", reads: "trigger.list", writes: "trigger.create" },
  calendars: { title: "Calendars", list: Calendars, record: CalendarPage, under: "schedules", reads: "calendar.list", writes: "calendar.create" },
  items: { title: "Scheduled items", group: "Start work", list: Items, record: ItemPage, count: "item", reads: "item.list", writes: "item.create" },
  rules: { title: "Rules", group: "Start work", list: Rules, record: RulePage, reads: "rule.list", writes: "rule.create" },
  hooks: { title: "Webhooks", group: "Start work", list: Hooks, record: HookPage, reads: "hook.list", writes: "hook.create" },
  functions: { title: "Functions", group: "Code", list: Functions, record: FunctionPage, reads: "function.list", writes: "function.create" },
  limits: { title: "Limits", list: Limits, record: LimitPage, under: "functions", reads: "limit.list", writes: "limit.create" },
  automations: { title: "Automations", group: "Code", list: Automations, record: AutomationPage, reads: "automation.list", writes: "automation.create" },
  secrets: { title: "Secrets", group: "Code", list: Secrets, reads: "secret.list" },
  audit: { title: "Audit log", group: "Manage", list: Audit, reads: "audit.events" },
  users: { title: "Users", group: "Manage", list: Users, record: UserPage, reads: "user.roles" },
  cluster: { title: "Cluster", group: "Manage", list: Cluster, reads: "cluster.status" },
}

function Content({ page, id }: { page?: Entry; id: string }) {
  if (!page || id && !page.record) return <><h1>Page not found</h1><p>The address may be wrong. <a class="text" href="/">Go to the timeline</a></p></>
  const anyRole = id && (page.record === RunPage || page.record === UserPage) // for approvals, and one's own tokens
  const needs = page.writes && forms.some(name => place.value.query.has(name)) ? page.writes : page.reads
  if (!anyRole && !may(needs)) return <NoAccess />
  return id && page.record ? <page.record key={id} id={decoded(id)} /> : <page.list key={chosenProject.value} />
}

/** Who is logged in. */
function Me() {
  const { logged_in, user, role } = session.value!
  return user ? <div class="me"><a href={"/users/" + user}>{user} <small>{role}</small></a>{logged_in && <Action act={logOut}>Log out</Action>}</div> : null
}

function Nav({ current, cluster }: { current: string; cluster?: ClusterStatus }) {
  return <nav aria-label="Main">
    <SkipLink />
    <a class="brand" href="/"><img src="/icon.svg" width="18" height="18" alt="" />Belfry</a>
    <ProjectSwitcher />
    {groups.map(group => <NavGroup key={group} group={group} current={current} />)}
    <ManualLink />
    <Me />
    <footer>{may("cluster.status") && <><Nodes status={cluster} /><br /></>}<ZoneChoice /><br /><button class="link" type="button" onClick={() => { overlay.value = "keys" }}>Keyboard shortcuts <kbd>?</kbd></button></footer>
  </nav>
}

/** The pages of a group that the user may see. */
function NavGroup({ group, current }: { group: string; current: string }) {
  const shown = Object.entries(pages).filter(([, page]) => page.group === group && may(page.reads))
  if (!shown.length) return null

  return <div class="group" role="group" aria-label={group}>
    <span aria-hidden="true">{group}</span>
    {shown.map(([path, page]) =>
      <a key={path} href={"/" + path} aria-current={path === current ? "page" : undefined}>{page.title}{page.count && <Total of={page.count} />}</a>)}
  </div>
}

function ZoneChoice() {
  return <>
    Times in {shownZone().replaceAll("_", " ")}
    {(zone !== "UTC" || showsUTC.value) && <><br /><button class="link text" type="button" onClick={toggleUTC}>Switch to {showsUTC.value ? "local time" : "UTC"}</button></>}
  </>
}

function Total({ of }: { of: string }) {
  const filters = of === "item" ? { status: "Queued", without_built_in: true } : {}
  const answer = useAnswer<{ count: number }>(of + ".count", { ...filters, project: chosenProject.value || undefined }, [of])
  return <span class="count">{answer.value?.count.toLocaleString("en")}</span>
}

function Nodes({ status }: { status?: ClusterStatus }) {
  if (lostSince.value) return <span>no connection</span>
  if (!status) return <span>…</span>
  if (status.insecure) return <a class="bad" href="/cluster"><span aria-hidden="true">✕</span> insecure: authentication is off</a>
  const alive = status.nodes.filter(node => node.alive).length
  const well = alive === status.nodes.length && !status.problems?.length
  return <a href="/cluster"><span class={well ? "ok" : "bad"} aria-hidden="true">{well ? "✓" : "✕"}</span> {status.nodes.length === 1 ? (well ? "the node is up" : "the node needs attention") : `${alive} of ${status.nodes.length} nodes`}</a>
}

/** Says that the connection is lost, once that lasts. */
function Lost() {
  const since = lostSince.value
  if (!since || now.value - since < 1000) return null
  return <p class="lost" role="alert">No connection to Belfry since {timeOfDay(since, true)} ({age(now.value - since)}). This page shows the last known state, and reconnects automatically.</p>
}

function App() {
  const [first = "", id = ""] = place.value.path.split("/").slice(1)
  const page = pages[first]
  const cluster = useCluster().value
  const { name, status = "" } = Object.fromEntries(place.value.query)
  const title = [heading.value || [status && runStatusOptions[status], name].filter(Boolean).join(" "), page?.title, "Belfry"].filter(Boolean).join(" · ")
  useEffect(() => { document.title = title }, [title])
  useEffect(() => {
    document.querySelector("nav [aria-current]")?.scrollIntoView({ block: "nearest", inline: "center" }) // it may be out of sight on a narrow screen
  }, [first])
  useFocusOnNavigation()
  return <>
    <Nav current={page?.under ?? first} cluster={cluster} />
    <main id="content">
      <Lost />
      {cluster?.hold && <OnHold hold={cluster.hold} />}
      <NextTime />
      <ProjectNote />
      <Content page={page} id={id} />
      <p class="clocks soft"><ZoneChoice /></p>
    </main>
    <p class="said" role="status" aria-live="polite">{resolving.value ? "Resolving the packages, which may take minutes. Keep this tab open." : said}</p>
    {overlay.value === "keys" && <Dialog title="Keyboard shortcuts" close={() => { overlay.value = "" }}>
      <dl>{keys.map(([key, does]) => <><dt><kbd>{key}</kbd></dt><dd>{does}</dd></>)}</dl>
    </Dialog>}
    <AskedFirst />
    {overlay.value === "find" && <Find close={() => { overlay.value = "" }} />}
  </>
}

const lookAgain = 5000 // ms

/** The login, or the page for the user who is logged in. */
function Root() {
  const known = session.value, out = loggedOut.value, live = isLive(), user = known?.user
  useEffect(connect, [live])
  useEffect(() => { if (!out) refresh() }, [out]) // requests have failed meanwhile
  useEffect(() => user ? onChange([user], () => void loadSession()) : undefined, [user]) // the role may have changed
  useEffect(() => { // without a stream, no change tells of a new role, an approval, or a login in another tab
    if (live) return undefined
    const timer = setInterval(() => { if (!document.hidden) void loadSession().then(() => loggedOut.peek() || refresh()) }, lookAgain)
    return () => clearInterval(timer)
  }, [live])
  if (!known) return <main class="alone"><p class="soft">Waiting for Belfry…</p></main>
  if (place.value.path === "/login" || out && !user) return <Login />
  // The key drops what another role has loaded.
  return <><App key={known.role} />{out && <LoginAgain />}</>
}

void loadSession()
document.getElementById("loading")?.remove()
render(<Root />, document.getElementById("app")!)
comeBack()
