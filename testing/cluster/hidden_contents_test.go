package cluster_test

import (
	"bufio"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// secretMarker stands in all contents of a markedNode.
const secretMarker = "xyzzy"

const markedCode = `import valstorm

def execute(current_user, do="", xyzzy=None, **kwargs):
    print("xyzzy")
    if do == "fail":
        raise type("xyzzy", (Exception,), {})("xyzzy")
    if do == "fail otherwise":
        raise KeyError("xyzzy")
    if do == "wait":
        valstorm.step("xyzzy step", lambda: "xyzzy")
        valstorm.call("marked", {"xyzzy": "xyzzy"}, name="xyzzy call")
        valstorm.wait_for("xyzzy signal", name="xyzzy wait")
    if do == "schedule":
        valstorm.schedule("marked", after="0s", key="xyzzy/failed", data={"do": "fail"})
        valstorm.schedule("marked", after="0s", key="xyzzy/running", data={"do": "sleep"})
        valstorm.schedule("marked", after="1d", key="xyzzy/" + "long" * 49)
    if do == "sleep":
        import time
        time.sleep(600)
    return "xyzzy"
`

// markedNode is a node with secretMarker in each kind of content. It has a user for each role, named after it.
type markedNode struct {
	*cluster.Process
	t       *testing.T
	clients map[string]*client.Client
	ids     *strings.Replacer // of $item and the like in requests
}

func (n *markedNode) ask(user, verb, body string) (string, error) {
	if n.clients[user] == nil {
		n.clients[user] = n.Client(user)
	}
	entity, action, _ := strings.Cut(verb, ".")
	answer, err := n.clients[user].Ask(wait.Context(n.t), entity, action, jsontext.Value(n.ids.Replace(body)))
	return string(answer), err
}

// must asks as admin, and returns the id in the answer.
func (n *markedNode) must(verb, body string) string {
	n.t.Helper()
	answer, err := n.ask(api.Admin, verb, body)
	var record api.Deleted
	if err != nil || json.Unmarshal([]byte(answer), &record) != nil {
		n.t.Fatalf("%s %s: %s, %v", verb, body, answer, err)
	}
	return record.ID
}

// until waits for an answer that has a text.
func (n *markedNode) until(verb, body, text string) {
	n.t.Helper()
	wait.Until(n.t, verb+" "+body+" has "+text, func() bool {
		answer, _ := n.ask(api.Admin, verb, body)
		return strings.Contains(answer, text)
	})
}

func (n *markedNode) addDefinitions() {
	for _, role := range []string{"none", "viewer", "sender", "auditor", "operator", "editor", "maintainer"} {
		n.must("user.create", `{"id":"`+role+`","email":"xyzzy","permissions":["xyzzy"],"xyzzy":1,"hidden":"xyzzy"}`)
		n.must("user.set_role", `{"id":"`+role+`","role":"`+role+`"}`)
	}
	n.must("function.update", `{"id":"`+create(n.t, n.Client(api.Admin), "marked", markedCode).ID+`","files":{"xyzzy.py":"# xyzzy"}}`)
	n.must("automation.create", `{"name":"flow","steps":[
		{"name":"first","function":"marked","data":{"a":"xyzzy"},"when":"data.xyzzy == 1","each":"data.xyzzy"},
		{"name":"second","wait":{"signal":["xyzzy"]}}, {"name":"third","wait":{"until":"{{ data.xyzzy }}"}}]}`)
	n.must("rule.create", `{"name":"later","subject":"lead","when":"event.a != 'xyzzy'","key":"xyzzy/{{ event.id }}","after":"1d",
		"function":"marked","data":{"a":"xyzzy"},"cancel_on":[{"subject":"gone","when":"event.a != 'xyzzy'","key":"xyzzy/{{ event.id }}"}]}`)
	n.must("hook.create", `{"name":"shop","subject":"xyzzy","subject_from":"body.xyzzy"}`)
	n.must("rule.create", `{"name":"broken","subject":"lead","key":"{{ event.xyzzy }}","again":"replace","function":"marked"}`)
}

func (n *markedNode) addRuns() {
	trigger := n.must("trigger.create", `{"name":"yearly","cron_schedule":"@yearly","function":"marked","data":{"a":"xyzzy"}}`)
	n.must("trigger.run", `{"id":"yearly","wait":"20s"}`)
	n.must("trigger.pause", `{"id":"yearly","reason":"xyzzy"}`)
	item := n.must("item.create", `{"name":"done","description":"xyzzy","after":"0s","function":"marked","key":"xyzzy/done","data":{"do":"schedule"},"wait":"20s"}`)
	n.must("item.create", `{"name":"canceled","after":"1d","function":"marked"}`)
	n.must("item.cancel", `{"id":"canceled","reason":"xyzzy"}`)
	n.until("run.get", `{"key":"xyzzy/failed"}`, `"status":"Failed"`)
	failed := n.must("run.retry", `{"key":"xyzzy/failed","wait":"20s"}`) // it has the name of the item, too
	n.must("run.resolve", `{"id":"`+n.must("function.run", `{"id":"marked","data":{"do":"fail otherwise"},"wait":"20s"}`)+`"}`)
	waiting := n.must("function.run", `{"id":"marked","key":"xyzzy/waits","data":{"do":"wait"}}`)
	n.until("run.get", `{"key":"xyzzy/waits"}`, `"signals":["xyzzy signal"]`)
	n.until("run.get", `{"key":"xyzzy/running"}`, `"status":"Processing"`)
	n.until("cluster.executors", `{}`, `"runs":[{`) // it lists a run only after the executor's next heartbeat
	n.must("run.signal", `{"key":"xyzzy/waits","name":"xyzzy kept","data":"xyzzy"}`)
	n.must("message.send", `{"subject":"lead","data":{"id":1,"a":1,"b":"xyzzy"}}`)
	n.must("message.send", `{"subject":"xyzzy"}`)
	n.ids = strings.NewReplacer("$trigger", trigger, "$item", item, "$failed", failed, "$waiting", waiting)
}

// addLimits leaves an item and a run held in a paused group.
func (n *markedNode) addLimits() {
	create(n.t, n.Client(api.Admin), "limited", markedCode)
	n.must("calendar.create", `{"name":"bank","closed":["sun"]}`)
	n.must("limit.create", `{"name":"shops","functions":["limited"],"group_by":"data.shop","group_rate":"1/1h"}`)
	n.must("limit.pause", `{"id":"shops","reason":"xyzzy"}`)
	n.must("limit.pause", `{"id":"shops","group":"xyzzy","reason":"xyzzy"}`)
	n.must("item.create", `{"name":"held","after":"0s","function":"limited","data":{"shop":"xyzzy"}}`)
	n.must("function.run", `{"id":"limited","data":{"shop":"xyzzy"}}`)
	n.until("limit.get", `{"name":"shops"}`, `"group":"xyzzy","running":0,"waiting":2`)
}

// markedRead is a request, and what the answer to a sender has. A viewer gets the same, or forbidden.
type markedRead struct {
	verb, body string
	want       string
	marked     bool // an editor finds the marker in the answer
}

func markedReads() []markedRead {
	const forbidden, marked, plain = "forbidden:", true, false
	return []markedRead{
		{"function.get", `{"name":"marked"}`, `"hidden":["code","files","parameters","data_fields"]`, marked},
		{"function.list", `{}`, `"name":"marked"`, marked},
		{"function.count", `{}`, `"count":2`, plain},
		{"function.versions", `{"name":"marked"}`, forbidden, marked},
		{"function.lock", `{"code":"x"}`, forbidden, plain},
		{"function.callers", `{}`, `"callers":[`, plain},
		{"function.parameters", `{"code":"x"}`, forbidden, plain},
		{"function.templates", `{}`, forbidden, plain},
		{"automation.get", `{"name":"flow"}`, `"name":"second"`, marked},
		{"automation.list", `{}`, `"steps.wait.signal"`, marked},
		{"automation.count", `{}`, `"count":1`, plain},
		{"trigger.get", `{"name":"yearly"}`, `"cron_schedule":"@yearly"`, marked},
		{"trigger.list", `{}`, `"hidden":["data","pause_reason"]`, marked},
		{"trigger.count", `{}`, `"count":1`, plain},
		{"trigger.ledger", `{"id":"yearly","from":"2020-01-01"}`, `"totals":{`, marked},
		{"trigger.preview", `{"id":"yearly"}`, `"times":["`, plain},
		{"rule.get", `{"name":"broken"}`, `"last_error"]`, marked},
		{"rule.list", `{}`, `"subject":"lead"`, marked},
		{"rule.count", `{}`, `"count":2`, plain},
		{"rule.test", `{"id":"later","event":{"id":2,"a":1}}`, forbidden, marked},
		{"rule.messages", `{"id":"later"}`, forbidden, marked},
		{"hook.get", `{"name":"shop"}`, `"hidden":["subject","subject_from"`, marked},
		{"hook.list", `{}`, `"name":"shop"`, marked},
		{"hook.count", `{}`, `"count":1`, plain},
		{"hook.deliveries", `{"id":"shop"}`, forbidden, plain},
		{"limit.get", `{"name":"shops"}`, `"hidden":["paused.reason","paused_groups.group","paused_groups.reason","use.longest.group","use.longest.held.group"]`, marked},
		{"limit.list", `{}`, `"waiting":2`, marked},
		{"limit.count", `{}`, `"count":1`, plain},
		{"calendar.get", `{"name":"bank"}`, `"closed":["sun"]`, plain},
		{"calendar.list", `{}`, `"name":"bank"`, plain},
		{"calendar.count", `{}`, `"count":1`, plain},
		{"item.get", `{"name":"held"}`, `"held.group"`, marked},
		{"item.list", `{"function":"limited"}`, `"held":{"reason":"paused"`, marked},
		{"run.get", `{"name":"limited"}`, `"held.group"`, marked},
		{"run.list", `{"function":"limited"}`, `"held":{"reason":"paused"`, marked},
		{"message.unmatched", `{}`, forbidden, marked},
		{"user.get", `{"id":"editor"}`, `"hidden":["email"`, marked},
		{"user.list", `{}`, `"id":"viewer"`, marked},
		{"user.count", `{}`, `"count":8`, plain},
		{"user.roles", `{}`, `"viewer":"viewer"`, plain},
		{"user.token_list", `{}`, `"tokens":[]`, plain},
		{"user.identity_list", `{}`, forbidden, plain},
		{"item.get", `{"id":"$item"}`, `"hidden":["description","data","key","result"]`, marked},
		{"item.get", `{"id":"$item","wait":"1s"}`, `"status":"Completed"`, marked},
		{"item.get", `{"key":"xyzzy/done"}`, forbidden, marked},
		{"item.list", `{}`, `"name":"canceled"`, marked},
		{"item.list", `{"order":"due"}`, `"name":"marked"`, marked},
		{"item.list", `{"key":"xy*"}`, forbidden, marked},
		{"item.list", `{"name":"xyz"}`, `"records":[]`, marked},
		{"item.search", `{"text":"xyz"}`, forbidden, marked},
		{"item.count", `{"key":"xy*"}`, forbidden, plain},
		{"item.count", `{"name":"done"}`, `"count":1`, plain},
		{"run.get", `{"id":"$failed"}`, `"status":"Failed"`, marked},
		{"run.get", `{"id":"$waiting"}`, `"kind":"wait_for"`, marked},
		{"run.get", `{"key":"xyzzy/waits"}`, forbidden, marked},
		{"run.list", `{"data":true}`, `"about"`, marked},
		{"run.list", `{"top_level":true}`, `"called":{"runs":1`, marked},
		{"run.list", `{"failure":"$failed"}`, `"retry_of"`, marked},
		{"run.list", `{"name":"xyz"}`, `"records":[]`, marked},
		{"run.search", `{"text":"xyz"}`, forbidden, marked},
		{"run.count", `{"key":"xy*"}`, forbidden, plain},
		{"run.logs", `{"id":"$failed"}`, forbidden, marked},
		{"run.files", `{"id":"$failed"}`, forbidden, plain},
		{"run.read_file", `{"file":"fil_1_00000000000000000000000000000000"}`, forbidden, plain},
		{"run.failures", `{}`, `"name":"marked"`, marked},
		{"run.family", `{"id":"$failed"}`, `"asked":true`, marked},
		{"run.timeline", `{}`, `"running":[{`, marked},
		{"run.recent", `{"triggers":["$trigger"]}`, `"status":"Completed"`, plain},
		{"run.queues", `{"pool":"default"}`, `"queues"`, plain},
		{"run.queue_history", `{}`, `"delay_ms"`, plain},
		{"run.stats", `{}`, `"slowest_run"`, plain},
		{"function.health", `{}`, `"p95_ms"`, plain},
		{"audit.events", `{}`, forbidden, marked},
		{"audit.at", `{"id":"$item","seq":9999}`, forbidden, marked},
		{"audit.records", `{}`, forbidden, plain},
		{"audit.seal", `{}`, forbidden, plain},
		{"audit.verify", `{}`, forbidden, plain},
		{"cluster.status", `{}`, `"alive":true`, plain},
		{"cluster.executors", `{}`, `"runs":[{`, marked},
		{"cluster.backup", `{}`, forbidden, plain},
		{"message.send", `{"subject":"lead","data":{"id":2,"a":1}}`, `"other.error"]`, marked},
		{"message.send_many", `{"messages":[{"subject":"gone","data":{"id":2,"a":1}},{}]}`, `"code":"invalid"`, marked},
		{"run.signal", `{"key":"xyzzy/waits","name":"other"}`, `"waiting.step"`, marked},
		{"run.signal", `{"id":"$waiting","name":"other","step":"another"}`, "illegal_transition:", marked},
	}
}

func (n *markedNode) get(path string) io.Reader {
	n.t.Helper()
	r, _ := http.NewRequestWithContext(wait.Context(n.t), http.MethodGet, "http://"+n.HTTP+path, nil)
	r.Header.Set("Belfry-User", "viewer")
	answer, err := http.DefaultClient.Do(r)
	if err != nil || answer.StatusCode != http.StatusOK {
		n.t.Fatalf("GET %s: %v, %v", path, answer, err)
	}
	n.t.Cleanup(func() { _ = answer.Body.Close() })
	return answer.Body
}

func (n *markedNode) checkRead(r markedRead) {
	for _, role := range []string{"none", "viewer", "sender", "auditor", "operator", "editor", "maintainer"} {
		got, err := n.ask(role, r.verb, r.body)
		if err != nil {
			got = err.Error()
		}

		onlyReads := role == "auditor" || role == "operator"
		sees := role == "editor" || role == "maintainer" || onlyReads && api.OperationOf(r.verb).Has(api.TraitRead)
		if want := sees && r.marked; strings.Contains(got, secretMarker) != want {
			n.t.Errorf("%s %s as %s: the marker is there: %v, want %v, in %s", r.verb, r.body, role, !want, want, got)
		}
		if (role == "sender" || role == "viewer" && api.OperationOf(r.verb).Has(api.TraitRead)) && !strings.Contains(got, r.want) {
			n.t.Errorf("%s %s as %s answers %s, want %s", r.verb, r.body, role, got, r.want)
		}
	}
}

// Viewers and senders see names, schedules, states and times, and no contents. Higher roles find the contents in the same answers.
func TestOnlyEditorsSeeContents(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := &markedNode{Process: cluster.New(t, "--slots", "3"), t: t, clients: map[string]*client.Client{}, ids: strings.NewReplacer()}
	n.Start()
	n.addDefinitions()
	changes := bufio.NewScanner(n.get("/api/changes"))
	for changes.Scan() && !strings.Contains(changes.Text(), `"seq"`) { // from its first message on, it misses nothing
	}
	n.addRuns()
	n.addLimits()

	asked := map[string]bool{}
	for _, r := range markedReads() {
		asked[r.verb] = true
		n.checkRead(r)
	}
	for _, operation := range api.Operations() {
		if operation.Has(api.TraitRead) && !asked[operation.Name] {
			n.must(operation.Name, `{}`) // a read that needs fields needs a case in markedReads
			whole, _ := n.ask("editor", operation.Name, `{}`)
			n.checkRead(markedRead{verb: operation.Name, body: `{}`, marked: strings.Contains(whole, secretMarker)})
		}
	}
	if _, err := n.ask("viewer", "item.get", `{"name":"xyzzy/failed"}`); !api.Is(err, api.NotFound) {
		t.Errorf("a search for a name that is a key: got %v, want %s", err, api.NotFound)
	}

	for _, path := range []string{"/metrics", "/status"} {
		if got, err := io.ReadAll(n.get(path)); err != nil || strings.Contains(string(got), secretMarker) {
			t.Errorf("%s has the marker, or fails: %s, %v", path, got, err)
		}
	}
	n.must("user.create", `{"id":"the-last-change"}`)
	for line := ""; !strings.Contains(line, "the-last-change"); {
		if !changes.Scan() {
			t.Fatalf("/api/changes has ended: %v", changes.Err())
		}
		if line = changes.Text(); strings.Contains(line, secretMarker) {
			t.Errorf("/api/changes has the marker: %s", line)
		}
	}
}
