// The tour of README.md, with a client that openapi-typescript has generated from /api/openapi.json.

import assert from "node:assert/strict"
import createClient from "openapi-fetch"
import type { components, paths } from "./belfry.js"

const { POST, GET } = createClient<paths>({
  baseUrl: process.env.BELFRY_URL,
  headers: { Authorization: `Bearer ${process.env.BELFRY_TOKEN}` },
})

/** Returns the response of a request, or throws its error. */
async function ok<T>(request: Promise<{ data?: T; error?: components["schemas"]["ErrorBody"] }>): Promise<T> {
  const { data, error } = await request
  if (data === undefined) throw new Error(`${error?.error.code}: ${error?.error.message}`)
  return data
}

const session = await ok(GET("/api/session"))
assert.equal(session.logged_in, true)

// Store a function.
const code = `from valstorm.models import User

def execute(current_user: User, **kwargs):
    print(f"{kwargs.get('report_type')} report for {current_user.name}")
    return {"status": "success"}
`
const report = await ok(POST("/api/function/create", { body: { name: "Report", code } }))

// Run it every Friday, and now.
const weekly = await ok(POST("/api/trigger/create", {
  body: { name: "Weekly Report", cron_schedule: "0 12 * * 5", function: "Report", data: { report_type: "summary" } },
}))
const run = await ok(POST("/api/trigger/run", { body: { id: "Weekly Report", overlap: "allow", wait: "1m" } }))
assert.deepEqual(run.logs.map(line => line.text), ["summary report for admin"])
assert.deepEqual(run.result, { status: "success" })

// Run it once. With a request id, a duplicate creates no second item.
const soon = await ok(POST("/api/item/create", {
  body: { name: "Soon", after: "2s", function: { id: report.id }, data: { report_type: "short" }, wait: "1m" },
}))
assert.equal(soon.status, "Completed")

const createTomorrow = () => ok(POST("/api/item/create", {
  params: { header: { "Belfry-Request-Id": "tomorrow" } },
  body: { name: "Tomorrow", after: "1d", function: "Report", data: { report_type: "long" } },
}))
assert.equal((await createTomorrow()).id, (await createTomorrow()).id)

// Change the code.
const changed = await ok(POST("/api/function/update", { body: { id: "Report", code: code + "# changed\n" } }))
assert.equal(changed.version, 2)

// Run it when something happens.
const rule = await ok(POST("/api/rule/create", {
  body: {
    name: "New lead", subject: "crm.lead.created", key: "lead/{{ event.id }}", after: "1d", function: "Report",
    cancel_on: [{ subject: "crm.lead.closed" }],
  },
}))
const sent = await ok(POST("/api/message/send", { body: { subject: "crm.lead.created", data: { id: 42, report_type: "lead" } } }))
assert.deepEqual(sent.created.map(effect => [effect.rule, effect.key]), [[rule.id, "lead/42"]])

// Deploy a project, as belfry apply does.
const applied = { project: "shop", file: "digest.py" }
await ok(POST("/api/function/create", {
  body: { name: "digest", code: 'def execute(current_user, **kwargs):\n    return {"sent": 3}\n', timeout: "90s", applied },
}))
const deployed = await ok(POST("/api/project/deploy", {
  body: {
    changes: [{
      kind: "trigger",
      create: { id: "sts_shopdigest000001", name: "digest", function: "digest", cron_schedule: "0 7 * * *", time_zone: "Europe/Berlin", applied },
    }],
  },
}))
assert.equal(deployed.results[0].record?.name, "digest")

// Look and change your mind.
const runs = await ok(POST("/api/run/list", { body: { trigger: "Weekly Report" } }))
assert.ok(runs.records.some(listed => listed.id === run.id))

const paused = await ok(POST("/api/trigger/pause", { body: { id: "Weekly Report", reason: "holidays" } }))
assert.equal(paused.active, false)

const canceled = await ok(POST("/api/item/cancel", { body: { id: "Tomorrow", reason: "not needed" } }))
assert.equal(canceled.status, "Canceled")

const audit = await ok(POST("/api/audit/events", { body: { entity: "trigger" } }))
assert.ok(audit.events.some(event => event.type === "belfry.trigger.paused" && event.subject === weekly.id))

// The compiler and the node refuse the same mistakes.
const mistakes = await Promise.all([
  // @ts-expect-error: the field is cron_schedule
  POST("/api/trigger/create", { body: { name: "Daily", cron: "@daily", function: "Report" } }),
  // @ts-expect-error: the status is Completed
  POST("/api/run/list", { body: { status: "Done" } }),
  // @ts-expect-error: the field is priority
  POST("/api/item/create", { body: { name: "Later", after: "1d", function: "Report", priorty: 1 } satisfies components["schemas"]["ItemCreateRequest"] }),
])
assert.deepEqual(mistakes.map(({ error }) => error?.error.code), ["invalid", "invalid", "invalid"])
