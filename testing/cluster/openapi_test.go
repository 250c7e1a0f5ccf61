package cluster_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// A new operation needs no line here if it accepts {} or {"id": …}.
func TestOpenAPIDescribesTheTrafficOfEveryOperation(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	p.Start()
	c := newSchemaCaller(t, p)

	c.createRecords()
	c.startRuns()
	c.sendMessages()
	c.changeRecords()
	c.readAll()
	c.changeMany()
	c.deleteRecords()
	c.administer()
	c.changeMembers()

	c.node = p
	for _, op := range api.Operations() {
		if !c.succeeded[op.Name] {
			c.trySimpleRequests(api.Admin, op)
		}
		if !c.succeeded[op.Name] {
			t.Errorf("%s has had no successful response: add a request to this test", op.Name)
		}
	}
}

// Each request ends with an unknown field, so the node decodes the field before it and then does nothing.
func TestOpenAPIHasOnlyFieldsThatTheNodeDecodes(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t, "--no-exec")
	p.Start()
	c := newSchemaCaller(t, p)

	for _, op := range api.Operations() {
		for name, property := range c.schema.request(op.Name).Properties {
			for _, sample := range samplesOf(property) {
				body := fmt.Sprintf(`{%q:%s,"zzz":1}`, name, sample)
				response, _ := c.try(api.Admin, op.Name, body)

				if strings.Contains(response, `no field \"`+name) || strings.Contains(response, name+" must be") {
					t.Errorf("%s %s: %s", op.Name, body, response)
				}
			}
		}
	}
}

func TestOpenAPIRefusesWrongJSON(t *testing.T) {
	t.Parallel()
	s := newAPISchema(t, string(readFile(t, "../../node/web/openapi.json")))

	for _, body := range []string{`{"name":5}`, `{"name":"x","priorty":1}`, `{"name":"x","retry":3}`, `{"name":"x","again":"add"}`, `{"name":"x","data":[]}`} {
		if validateJSON(s.request("item.create"), body) == nil {
			t.Errorf("the request %s is valid", body)
		}
	}
	for _, body := range []string{`{}`, `{"count":"1"}`, `{"count":1,"undescribed":1}`, `{"count":1,"history_since":"today"}`} {
		if validateJSON(s.response("item.count"), body) == nil {
			t.Errorf("the response %s is valid", body)
		}
	}
}

func TestOpenAPIRefusesRequestsThatCannotSucceed(t *testing.T) {
	t.Parallel()
	s := newAPISchema(t, string(readFile(t, "../../node/web/openapi.json")))

	for operation, body := range map[string]string{
		"run.recent":  `{}`,
		"item.update": `{"id":"x","rule":"another"}`,
	} {
		if validateJSON(s.request(operation), body) == nil {
			t.Errorf("the request %s %s is valid", operation, body)
		}
	}
}

func (c *schemaCaller) trySimpleRequests(user string, op api.Operation) {
	c.try(user, op.Name, `{}`)
	c.try(user, op.Name, fmt.Sprintf(`{"id":%q}`, c.ids[op.Entity()]))
}

func (c *schemaCaller) readAll() {
	for _, op := range api.Operations() {
		if op.Has(api.TraitRead) {
			c.trySimpleRequests(api.Admin, op)
			c.trySimpleRequests("viewer", op)
		}
	}
}

const schemaTestCode = `def execute(current_user, fail=False, **kwargs):
    print("working")
    import valstorm
    valstorm.attach("a.txt", b"a")
    if fail:
        raise ValueError("told to fail")
    return [1, None]
`

func (c *schemaCaller) createRecords() {
	for _, role := range []string{"viewer", "sender"} {
		c.call("user.create", `{"id":%q,"email":"a@example.com","team":{"size":3}}`, role)
		c.call("user.set_role", `{"id":%q,"role":%[1]q}`, role)
	}

	c.call("function.create", `{"name":"f","code":%q,"files":{"a.txt":"a"},"timeout":"90s","applied":{"project":"p","file":"f.py"}}`, schemaTestCode)
	c.call("calendar.create", `{"name":"c","closed":["sun"],"dates":["2020-12-25"]}`)
	c.call("trigger.create", `{"name":"t","cron_schedule":"0 9 1 1 *","function":"f","calendar":"c","on_closed":"next","overlap":"allow","data":{"a":1}}`)
	c.call("item.create", `{"name":"i","after":"1d","key":"i","function":{"id":%q},"retry":{"max_attempts":2,"backoff":null}}`, c.ids["function"])
	c.call("rule.create", `{"name":"r","subject":["a.b","a.c"],"key":"r/{{ event.id }}","after":"1d","function":"f","cancel_on":[{"subject":"a.d","holds":"1m"}]}`)
	c.call("limit.create", `{"name":"l","functions":["f"],"concurrency":5,"group_by":"data.shop","group_rate":"100/1s"}`)
	c.call("automation.create", `{"name":"a","steps":[{"name":"call","function":"f"},{"name":"ask","wait":{"signal":["yes"]}},{"name":"rest","wait":{"for":"1d"}}]}`)
}

func (c *schemaCaller) startRuns() {
	failed := c.call("function.run", `{"id":"f","data":{"fail":true},"wait":"1m"}`)["id"]
	c.call("run.resolve", `{"id":%q}`, failed)
	c.call("run.failures", `{}`)
	c.call("run.reopen", `{"id":%q}`, failed)
	c.call("run.retry", `{"id":%q,"wait":"1m"}`, failed)
	c.ids["run"] = failed.(string)

	file := c.call("run.files", `{"id":%q}`, failed)["files"].([]any)[0].(map[string]any)
	c.call("run.read_file", `{"file":%q}`, file["belfry_file"])
	c.call("item.upload", `{"function":"f","size":1,"sha256":"6b86b273ff34fce19d6b804eff5a3f5747ada4eaa22f1d49c01e52ddb7875b4b","data":"MQ=="}`)

	c.call("trigger.run", `{"id":"t","wait":"1m"}`)
	c.call("trigger.ledger", `{"id":"t"}`)
	c.call("trigger.backfill", `{"id":"t","from":"2020-01-01","to":"2020-01-02"}`)
	wait.Until(c.t, "the backfill has a run", func() bool {
		return strings.Contains(fmt.Sprint(c.call("trigger.ledger", `{"id":"t","from":"2020-01-01","to":"2020-01-01"}`)["rows"]), "run_")
	})
	c.call("trigger.settle", `{"id":"t","time":"2020-01-01","undo":true}`)
	c.call("trigger.create", `{"key":"customer/1","again":"replace","cron_schedule":"@yearly","function":%q}`, c.ids["function"])
	c.call("trigger.pause_many", `{"key":"customer/*"}`)
	c.call("trigger.resume_many", `{"key":"customer/*"}`)
	c.call("trigger.delete_many", `{"key":"customer/*"}`)
	c.call("run.queues", `{}`)
	c.call("run.queue_history", `{}`)
	c.call("run.family", `{"id":%q}`, c.ids["run"])
	c.call("run.recent", `{"triggers":[%q]}`, c.ids["trigger"])
	c.call("item.create", `{"name":"now","run_date_time":"2020-01-01 10:00","function":"f","wait":"1m"}`)

	waiting := c.call("automation.run", `{"id":"a","key":"a"}`)["id"]
	wait.Until(c.t, "the run waits for its signal", func() bool {
		step, _ := c.call("run.get", `{"id":%q}`, waiting)["waiting"].(map[string]any)
		return step["kind"] == "wait_for"
	})
	c.call("run.signal", `{"key":"a","name":"other","data":5}`)
	c.try("sender", "run.signal", `{"key":"a","name":"other"}`)
	c.call("run.skip", `{"key":"a"}`)

	c.call("automation.run", `{"id":"a","key":"b"}`)
	c.call("run.cancel", `{"key":"b","reason":"enough"}`)
	c.call("run.list", `{"top_level":true,"data":true,"cursor":null}`)
	c.call("item.search", `{"text":"e"}`)
	c.call("run.search", `{"text":"e"}`)
	c.call("run.count", `{"where":{"fail":true}}`)
}

func (c *schemaCaller) sendMessages() {
	const many = `{"messages":[{"subject":"a.d","data":{"id":1}},{"subject":"a.b"},{"subject":"unmatched"},{"subject":"*"}]}`
	c.call("message.send", `{"subject":"a.b","data":{"id":1},"id":7}`)
	c.call("message.send_many", many)
	c.try("sender", "message.send_many", many)
	c.call("rule.test", `{"id":"r","event":{"id":2}}`)

	url := c.call("hook.create", `{"name":"h","subject":"a.b"}`)["url"].(string)
	c.post("", url, `{"id":3}`)
	c.post("", url, `not JSON`)
}

func (c *schemaCaller) changeRecords() {
	c.call("function.update", `{"id":"f","timeout":null,"sandbox":"","version":1}`)
	c.call("function.lock", `{"code":%q}`, schemaTestCode)
	c.call("function.callers", `{}`)
	c.call("function.health", `{}`)
	c.call("function.parameters", `{"code":%q}`, schemaTestCode)
	c.call("function.run_draft", `{"id":"f","code":%q,"wait":"1m"}`, schemaTestCode)
	c.call("trigger.pause", `{"id":"t","reason":"holidays"}`)
	c.call("rule.pause", `{"id":"r","keep_messages":true}`)
	c.call("limit.pause", `{"id":"l","group":"x"}`)
	c.call("item.create", `{"name":"blocked","after":"0s","function":"f","data":{"shop":"x"}}`)
	c.call("project.deploy", `{"changes":[{"kind":"calendar","create":{"id":"cal_0000000000000001","name":"d"}},{"kind":"limit","update":{"id":%q,"concurrency":2}}]}`, c.ids["limit"])
	c.call("project.list", `{}`)
	c.call("project.deploy", `{"changes":[{"kind":"calendar","prune":{"id":"cal_0000000000000002"}}],"dry_run":true}`)

	for _, kind := range api.Kinds() {
		entity := string(kind.Entity)
		if kind.Input != nil {
			c.call(entity+".update", `{"id":%q,"description":"changed"}`, c.ids[entity])
		}

		record := c.call(entity+".get", `{"id":%q}`, c.ids[entity])
		c.call("audit.at", `{"entity":%q,"id":%q,"seq":%v}`, entity, record["id"], record["seq"])
	}
}

func (c *schemaCaller) changeMany() {
	c.call("item.create_many", `{"items":[{"name":"many","key":"m","after":"1d","function":"f"},{"name":"wrong"}]}`)
	c.call("item.replace_many", `{"items":[{"name":"next","after":"1d","function":"f"}],"replaces":[""]}`)
	c.call("item.update_many", `{"name":"many","set":{"by":"1h"}}`)
	c.call("item.cancel", `{"key":"m"}`)
	c.call("item.create", `{"name":"early","after":"1d","function":"f"}`)
	c.call("item.start", `{"id":"early"}`)

	large := fmt.Sprintf(`{"name":"many","after":"1d","function":"f","data":{"text":%q}}`, strings.Repeat("x", 800))
	if c.call("item.create_many", `{"items":[%s%s]}`, strings.Repeat(large+",", api.ManyMax-1), large)["partial"] != true {
		c.t.Error("the response has whole items, want shortened ones")
	}

	c.call("item.cancel_many", `{"name":"many"}`)
	c.call("run.retry_many", `{"status":"Failed","keep_steps":true}`)
	c.call("run.cancel_many", `{"name":"blocked"}`)
}

// deleteRecords leaves the first record of each kind to the simple requests.
func (c *schemaCaller) deleteRecords() {
	c.call("function.create", `{"name":"x","code":%q}`, schemaTestCode)
	for _, kind := range api.Kinds() {
		entity := string(kind.Entity)
		if entity != "function" && api.OperationOf(entity+".delete").Name != "" {
			c.call(entity+".create", "%s", strings.Replace(kind.Create, "@daily", "@every 30d", 1)) // not due at midnight
			c.call(entity+".delete", `{"id":"x"}`)
		}
	}
	c.call("function.pause", `{"id":"x","reason":"r"}`)
	c.call("function.resume", `{"id":"x"}`) // the first function is in a limit
	c.call("function.delete", `{"id":"x"}`)
}

func (c *schemaCaller) administer() {
	token := c.call("user.token_create", `{"name":"ci","expires":"1d"}`)["id"]
	c.call("user.token_list", `{}`)
	c.call("user.token_delete", `{"token":%q}`, token)

	c.call("user.identity_link", `{"id":"admin","identity":"k3j4h5g6f7d2s7a2"}`)
	c.call("user.identity_list", `{}`)
	c.call("user.identity_unlink", `{"id":"admin","identity":"k3j4h5g6f7d2s7a2"}`)

	c.call("secret.set", `{"name":"API_KEY","value":"one"}`)
	c.call("secret.list", `{}`)
	c.call("secret.check", `{"names":["MISSING"]}`)
	c.call("secret.rekey", `{}`)
	c.call("secret.delete", `{"name":"API_KEY","force":true}`)
	c.call("variable.set", `{"name":"SHOP_URL","value":"one"}`)
	c.call("variable.list", `{}`)
	c.call("variable.delete", `{"name":"SHOP_URL"}`)

	c.call("audit.verify", `{"wait":"1m"}`)
	c.call("history.set", `{"keep":"90d","keep_bytes":"50GiB"}`)
	c.call("cluster.backup", `{"stream":"events","to":"_INBOX.schema"}`)
	c.call("cluster.record_backup", `{"seq":1,"bytes":1}`)
	c.call("cluster.drain", `{"name":"local"}`)
	c.call("cluster.drains", `{}`)
	c.call("cluster.executors", `{}`)
	c.call("cluster.drain", `{"name":"local","undo":true}`)

	_, session := fetch(c.t, c.node, "/api/session")
	c.validate("the session", c.schema.body("/paths/~1api~1session/get/responses/200"), session)

	if err := c.node.Stop(); err != nil {
		c.t.Fatal(err)
	}
	c.node.Args = append(c.node.Args, "--hold")
	c.node.Start()
	c.call("cluster.status", `{}`)
	c.call("cluster.resume", `{"overdue":"run"}`)
}

func (c *schemaCaller) changeMembers() {
	members := cluster.NewMembers(c.t, 3, "--no-exec")
	members.Start()
	members.StartOf(members.AddTo())
	c.node = members.Nodes[0]

	// A cluster refuses these until its members have caught up.
	for _, request := range [][2]string{{"cluster.transfer", `{}`}, {"cluster.remove", `{"name":"n4"}`}, {"cluster.status", `{}`}} {
		wait.Until(c.t, request[0]+" succeeds", func() bool {
			_, accepted := c.try(api.Admin, request[0], request[1])
			return accepted
		})
	}
}
