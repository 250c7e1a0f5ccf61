package service

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

type exampleRequest struct{ name, verb, id, body string }

// exampleRequests has each operation that needs fields. $x is the id of the record that the request named x
// has returned.
var exampleRequests = []exampleRequest{
	{"user", "user.create", "", `{"id":"ann","name":"Ann"}`},
	{"", "user.update", "", `{"id":"ann","name":"Anne"}`},
	{"", "user.get", "", `{"id":"ann"}`},
	{"", "user.set_role", "", `{"id":"ann","role":"editor"}`},
	{"", "user.roles", "", `{}`},
	{"key", "user.token_create", "", `{"id":"ann","expires":"2100-01-01T00:00:00Z"}`},
	{"", "user.token_list", "", `{"id":"ann"}`},
	{"", "user.token_delete", "", `{"id":"ann","token":"$key"}`},
	{"", "user.link", "", `{"id":"ann"}`},
	{"", "user.identity_link", "", `{"id":"ann","identity":"k3j4h5g6f7d2s7a2"}`},
	{"", "user.identity_list", "", `{"id":"ann"}`},
	{"", "user.identity_unlink", "", `{"id":"ann","identity":"k3j4h5g6f7d2s7a2"}`},
	{"f", "function.create", "f1", `{"name":"hello","code":"pass"}`},
	{"", "function.create", "f1", `{"name":"hello","code":"pass"}`},
	{"", "function.create", "", `{"name":"hello","code":"pass"}`},
	{"", "function.create", "", `{"name":""}`},
	{"", "function.update", "", `{"id":"$f","code":"pass # 2"}`},
	{"", "function.update", "", `{"id":"$f","if_revision":9,"code":"x"}`},
	{"", "function.versions", "", `{"id":"$f"}`},
	{"", "function.pause", "", `{"id":"$f"}`},
	{"", "function.resume", "", `{"id":"$f"}`},
	{"", "function.get", "", `{"name":"hello"}`},
	{"", "function.list", "", `{}`},
	{"", "function.count", "", `{}`},
	{"au", "automation.create", "", `{"name":"both","steps":[{"name":"first","wait":{"signal":["yes"]}},{"name":"one","function":"hello"}]}`},
	{"", "automation.update", "", `{"id":"$au","description":"d"}`},
	{"", "automation.get", "", `{"id":"$au"}`},
	{"ar", "automation.run", "", `{"id":"both","key":"both","wait":"1s"}`}, // until it waits for the signal
	{"", "run.signal", "", `{"key":"both","name":"other"}`},
	{"", "run.skip", "", `{"key":"both","step":"one"}`},
	{"i", "item.create", "i1", `{"name":"i",` + inAnHour + `}`},
	{"", "item.create", "i1", `{"name":"i",` + inAnHour + `}`},
	{"", "item.create", "", `{"id":"sci_00000000000000000000000001","name":"own",` + inAnHour + `}`},
	{"", "item.create", "", `{"id":"sci_00000000000000000000000001","name":"own",` + inAnHour + `}`},
	{"", "item.create", "", `{"id":"sci_00000000000000000000000001","name":"other",` + inAnHour + `}`},
	{"j", "item.create", "", `{"name":"j",` + inAnHour + `}`},
	{"", "item.create", "", `{"name":"k","run_date_time":"2000-01-01T01:00:00Z","function":"none"}`},
	{"", "item.create_many", "m1", `{"items":[{"name":"m",` + inAnHour + `},{"name":"bad"},{"id":"sci_00000000000000000000000002","name":"n",` + inAnHour + `}]}`},
	{"", "item.create_many", "m1", `{"items":[{"name":"m",` + inAnHour + `},{"name":"bad"},{"id":"sci_00000000000000000000000002","name":"n",` + inAnHour + `}]}`},
	{"", "item.create_many", "", `{"items":[{"name":"p",` + inAnHour + `},{"id":"sci_00000000000000000000000001","name":"other",` + inAnHour + `}]}`},
	{"", "item.create_many", "", `{"items":[]}`},
	{"", "item.replace_many", "m2", `{"items":[{"name":"q",` + inAnHour + `}],"replaces":["sci_00000000000000000000000002"]}`},
	{"", "item.replace_many", "m2", `{"items":[{"name":"q",` + inAnHour + `}],"replaces":["sci_00000000000000000000000002"]}`},
	{"", "item.upload", "", `{"function":"hello"}`},
	{"", "item.update", "", `{"id":"$i","priority":3}`},
	{"", "item.update", "", `{"id":"sci_00000000000000000000000009","priority":3}`},
	{"", "item.cancel", "c1", `{"id":"$i"}`},
	{"", "item.cancel", "c1", `{"id":"$i"}`},
	{"", "item.cancel", "", `{"id":"$i"}`},
	{"z", "item.create", "", `{"name":"started",` + inAnHour + `}`},
	{"", "item.start", "", `{"id":"$z"}`},
	{"", "item.update", "", `{"id":"$i","priority":4}`},
	{"", "item.get", "", `{"id":"$i"}`},
	{"", "item.list", "", `{}`},
	{"", "item.search", "", `{"text":"hello"}`},
	{"", "item.count", "", `{}`},
	{"", "item.list", "", `{"name":"OW"}`},
	{"", "item.cancel_many", "", `{"name":"OW","dry_run":true}`},
	{"", "item.update_many", "", `{"function":"hello","set":{"by":"1d"},"dry_run":true}`},
	{"", "item.update_many", "um", `{"function":"hello","set":{"by":"1d"}}`},
	{"", "item.update_many", "um", `{"function":"hello","set":{"by":"1d"}}`},
	{"", "item.cancel_many", "cm", `{"function":"hello","reason":"r"}`},
	{"", "item.cancel_many", "cm", `{"function":"hello","reason":"r"}`},
	{"", "item.cancel_many", "cm", `{"function":"hello"}`},
	{"", "item.cancel_many", "", `{"function":"hello"}`},
	{"", "item.cancel_many", "", `{}`},
	{"t", "trigger.create", "", `{"name":"t","cron_schedule":"0 0 1 1 *","function":"hello"}`},
	{"", "trigger.update", "", `{"id":"$t","cron_schedule":"0 0 2 1 *"}`},
	{"", "trigger.pause", "p1", `{"id":"$t","reason":"r"}`},
	{"", "trigger.pause", "p1", `{"id":"$t","reason":"r"}`},
	{"", "trigger.resume", "", `{"id":"$t"}`},
	{"tr", "trigger.run", "r1", `{"id":"$t"}`},
	{"", "trigger.run", "r1", `{"id":"$t"}`},
	{"", "trigger.ledger", "", `{"id":"$t","from":"1999-01-01","to":"1999-01-31"}`},
	{"", "trigger.preview", "", `{"id":"$t","count":2}`},
	{"", "trigger.get", "", `{"id":"$t"}`},
	{"", "trigger.list", "", `{}`},
	{"", "trigger.count", "", `{}`},
	{"r", "function.run", "", `{"id":"hello"}`},
	{"w", "function.run", "w1", `{"id":"hello","wait":"5s"}`},
	{"", "function.run", "w1", `{"id":"hello","wait":"5s"}`},
	{"", "function.run_draft", "", `{"id":"hello","code":"x"}`},
	{"", "run.get", "", `{"id":"$r"}`},
	{"", "run.cancel", "", `{"id":"$r","reason":"no"}`},
	{"", "run.cancel", "", `{"id":"$r"}`},
	{"again", "run.retry", "a1", `{"id":"$r","data":{"n":1}}`},
	{"", "run.retry", "a1", `{"id":"$r","data":{"n":1}}`},
	{"", "run.retry", "", `{"id":"$again"}`},
	{"", "run.retry_many", "", `{"status":"Canceled","dry_run":true}`},
	{"", "run.retry_many", "rm", `{"status":"Canceled","function":"hello"}`},
	{"", "run.retry_many", "rm", `{"status":"Canceled","function":"hello"}`},
	{"", "run.retry_many", "rm", `{"status":"Canceled"}`},
	{"", "run.retry_many", "", `{}`},
	{"", "run.cancel_many", "", `{"function":"hello","dry_run":true}`},
	{"", "run.cancel_many", "cm", `{"key":"none/*"}`},
	{"", "run.cancel", "", `{"id":"run_00000000000000000000000009"}`},
	{"", "run.logs", "", `{"id":"$r"}`},
	{"", "run.family", "", `{"id":"$r"}`},
	{"", "run.files", "", `{"id":"$r"}`},
	{"", "run.read_file", "", `{"file":"fil_1"}`},
	{"", "run.list", "", `{}`},
	{"", "run.search", "", `{"text":"hello"}`},
	{"", "run.count", "", `{}`},
	{"", "run.timeline", "", `{"function":"hello"}`},
	{"", "run.recent", "", `{"triggers":["$t"]}`},
	{"", "run.queues", "", `{}`},
	{"", "run.queue_history", "", `{}`},
	{"", "run.stats", "", `{"function":"hello"}`},
	{"", "run.failures", "", `{}`},
	{"", "run.resolve", "", `{"id":"$r"}`},
	{"", "run.reopen", "", `{"id":"$r"}`},
	{"ru", "rule.create", "", `{"name":"follow up","subject":"lead.created","key":"lead/{{ event.id }}","after":"1d","function":"hello"}`},
	{"", "message.send", "m1", `{"subject":"lead.created","data":{"id":1}}`},
	{"", "message.send", "m1", `{"subject":"lead.created","data":{"id":1}}`},
	{"", "message.send_many", "", `{"messages":[{"subject":"lead.created","data":{"id":1}},{"subject":"lead.*"}]}`},
	{"", "rule.messages", "", `{"id":"$ru"}`},
	{"", "message.unmatched", "", `{}`},
	{"", "rule.test", "", `{"id":"$ru","event":{"id":1}}`},
	{"", "rule.update", "", `{"id":"$ru","after":"2d"}`},
	{"", "rule.pause", "", `{"id":"$ru"}`},
	{"", "rule.resume", "", `{"id":"follow up"}`},
	{"", "rule.get", "", `{"id":"$ru"}`},
	{"", "rule.list", "", `{}`},
	{"", "rule.count", "", `{}`},
	{"", "rule.delete", "", `{"id":"$ru"}`},
	{"ho", "hook.create", "h1", `{"name":"shop","subject":"shop"}`},
	{"", "hook.create", "h1", `{"name":"shop","subject":"shop"}`},
	{"", "hook.update", "", `{"id":"shop","id_from":"body.id"}`},
	{"", "hook.renew", "", `{"id":"shop"}`},
	{"", "hook.deliveries", "", `{"id":"shop"}`},
	{"", "hook.get", "", `{"id":"$ho"}`},
	{"", "hook.list", "", `{}`},
	{"", "hook.count", "", `{}`},
	{"", "hook.delete", "", `{"id":"$ho"}`},
	{"li", "limit.create", "l1", `{"name":"shops","functions":["hello"],"rate":"10/s","group_by":"data.shop"}`},
	{"", "limit.create", "l1", `{"name":"shops","functions":["hello"],"rate":"10/s","group_by":"data.shop"}`},
	{"", "limit.create", "", `{"name":"second","functions":["hello"]}`},
	{"", "limit.update", "", `{"id":"shops","group_concurrency":2}`},
	{"", "limit.pause", "l2", `{"id":"shops","group":"acme","reason":"r"}`},
	{"", "limit.pause", "l2", `{"id":"shops","group":"acme","reason":"r"}`},
	{"", "limit.get", "", `{"id":"$li"}`},
	{"", "limit.resume", "", `{"id":"$li","group":"acme"}`},
	{"", "limit.list", "", `{}`},
	{"", "limit.count", "", `{}`},
	{"", "limit.delete", "", `{"id":"$li"}`},
	{"ca", "calendar.create", "", `{"name":"bank","closed":["sun"]}`},
	{"", "calendar.update", "", `{"id":"bank","dates":["2000-12-25"]}`},
	{"", "calendar.get", "", `{"id":"$ca"}`},
	{"", "calendar.list", "", `{}`},
	{"", "calendar.count", "", `{}`},
	{"", "calendar.delete", "", `{"id":"$ca"}`},
	{"", "trigger.backfill", "", `{"id":"$t","from":"1997-01-01","dry_run":true}`},
	{"", "trigger.backfill", "bf", `{"id":"$t","from":"1997-01-01"}`},
	{"", "trigger.backfill", "bf", `{"id":"$t","from":"1997-01-01"}`},
	{"", "trigger.backfill", "", `{"id":"$t","cancel":true}`},
	{"", "trigger.settle", "", `{"id":"$t","time":"1997-01-01","undo":true}`},
	{"", "trigger.create", "", `{"key":"c/1","function":"hello","cron_schedule":"@yearly"}`},
	{"", "trigger.create", "", `{"key":"c/1","again":"replace","function":"hello","cron_schedule":"0 0 1 2 *"}`},
	{"", "trigger.pause_many", "pm", `{"key":"c/*"}`},
	{"", "trigger.pause_many", "pm", `{"key":"c/*"}`},
	{"", "trigger.resume_many", "", `{"key":"c/*"}`},
	{"", "trigger.delete_many", "", `{"key":"c/*"}`},
	{"", "function.lock", "", `{"code":"x"}`},
	{"", "function.callers", "", `{}`},
	{"", "function.health", "", `{}`},
	{"", "function.parameters", "", `{"code":"x"}`},
	{"", "function.templates", "", `{}`},
	{"", "function.delete", "", `{"id":"$f"}`},
	{"", "trigger.delete", "", `{"id":"$t"}`},
	{"", "automation.delete", "d1", `{"id":"$au"}`},
	{"", "automation.delete", "d1", `{"id":"$au"}`},
	{"", "automation.list", "", `{}`},
	{"", "automation.count", "", `{}`},
	{"", "user.delete", "", `{"id":"ann"}`},
	{"", "user.list", "", `{}`},
	{"", "user.count", "", `{}`},
	{"", "cluster.status", "", `{}`},
	{"", "cluster.executors", "", `{}`},
	{"", "cluster.remove", "", `{"name":"c"}`},
	{"", "cluster.remove", "", `{"node":"c"}`},
	{"", "cluster.transfer", "", `{"to":"b"}`},
	{"", "cluster.resume", "", `{"overdue":"run"}`},
	{"", "cluster.drain", "", `{"name":"nowhere"}`},
	{"", "cluster.drain", "", `{"undo":true}`},
	{"", "cluster.drains", "", `{}`},
	{"", "project.list", "", `{}`},
	{"", "project.deploy", "", `{"changes":[{"kind":"calendar","create":{"id":"cal_deployed000000001","name":"Deployed"}}]}`},
	{"", "secret.set", "se", `{"name":"API_KEY","value":"one"}`},
	{"", "secret.set", "se", `{"name":"API_KEY","value":"one"}`},
	{"", "secret.set", "se", `{"name":"API_KEY","value":"two"}`},
	{"", "secret.list", "", `{}`},
	{"", "secret.rekey", "", `{}`},
	{"", "secret.check", "", `{}`},
	{"", "secret.delete", "", `{"name":"API_KEY"}`},
	{"", "variable.set", "va", `{"name":"SHOP_URL","value":"one"}`},
	{"", "variable.set", "va", `{"name":"SHOP_URL","value":"one"}`},
	{"", "variable.list", "", `{}`},
	{"", "variable.delete", "", `{"name":"SHOP_URL"}`},
	{"", "cluster.settings", "", `{}`},
	{"", "cluster.reload", "", `{}`},
	{"", "cluster.record_backup", "b1", `{"seq":1,"bytes":9}`},
	{"", "cluster.backup", "", `{"stream":"none"}`},
	{"", "audit.events", "", `{"limit":3}`},
	{"", "audit.records", "", `{"text":"hello"}`},
	{"", "audit.at", "", `{"id":"$t","seq":1}`},
	{"", "audit.seal", "", `{}`},
	{"", "audit.verify", "", `{"wait":"1m"}`},
	{"", "history.set", "", `{"keep":"90d","dry_run":true}`},
	{"", "history.set", "", `{"keep":"1s"}`},
	{"", "history.set", "", `{"keep_bytes":"50GiB"}`},
	{"", "history.cut", "hc", `{}`},
	{"", "history.cut", "hc", `{}`},
}

var (
	sizes = regexp.MustCompile(`"(disk_)?bytes":[0-9]+`)
	ulids = regexp.MustCompile(`[0-9A-HJKMNP-TV-Z]{26}`)
	// tokenRandoms are tokens and their ids.
	tokenRandoms = regexp.MustCompile(`belfry_ann_\w+|_INBOX_ann\.[0-9a-f]{12}|"id":"[0-9a-f]{12}"`)
	// hookRandoms are the random parts of the URLs of hooks.
	hookRandoms = regexp.MustCompile(`("/hooks/hok_[^_"]+_)\w+`)
)

// allExampleRequests adds an empty request for each operation without an example. Such a request must succeed.
func allExampleRequests() []exampleRequest {
	all := slices.Clone(exampleRequests)
	for _, operation := range api.Operations() {
		if !slices.ContainsFunc(all, func(e exampleRequest) bool { return e.verb == operation.Name }) {
			all = append(all, exampleRequest{name: operation.Name, verb: operation.Name, body: `{}`})
		}
	}
	return all
}

// answersOf sends the example requests to one node of a new cluster. It returns the answers, with a number for
// each id, so that they can be compared with those of another cluster.
func answersOf(t *testing.T, node string) (answers []string) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b", "c")
		defer c.stop()
		ids, numbers := map[string]string{}, map[string]string{}
		for _, example := range allExampleRequests() {
			body := example.body
			for name, id := range ids {
				body = strings.ReplaceAll(body, `"$`+name+`"`, `"`+id+`"`)
			}
			shortPause() // so that each request has its own time, forwarded or not
			c.heartbeat()
			synctest.Wait() // until the nodes have heard it: a queued run says whether its pool has an executor
			answer, err := c.ask(node, example.verb, example.id, body)
			text := string(answer)
			if err != nil {
				text = err.Error()
			}
			if example.name != "" {
				if err != nil {
					t.Fatalf("%s at %s: %v", example.verb, node, err)
				}
				ids[example.name] = field(t, answer, "id")
			}
			text = sizes.ReplaceAllString(strings.ReplaceAll(text, "~~", "~"), "") // the ids of forwarded requests are longer
			text = hookRandoms.ReplaceAllString(text, "$1")
			text = sealHashes.ReplaceAllString(text, "") // the two logs have other ids
			text = batches.ReplaceAllString(text, `"batch"`)
			text = tokenRandoms.ReplaceAllString(text, "")
			text = ulids.ReplaceAllStringFunc(text, func(id string) string {
				if numbers[id] == "" {
					numbers[id] = fmt.Sprint("#", len(numbers))
				}
				return numbers[id]
			})
			answers = append(answers, example.verb+" "+text)
		}
		c.checkLog()
	})
	return answers
}

var (
	sealHashes = regexp.MustCompile(`:[0-9a-f]{64}`)
	batches    = regexp.MustCompile(`"batch":"\w+"`) // hashes of random request ids
)

// A standby gives the same answer as the leader, for every verb.
func TestAnyNodeGivesTheSameAnswer(t *testing.T) {
	ofLeader, ofStandby := answersOf(t, "a"), answersOf(t, "b")
	for n := range ofLeader {
		if n < len(ofStandby) && ofLeader[n] != ofStandby[n] {
			t.Errorf("the leader answers:\n  %s\na standby answers:\n  %s", ofLeader[n], ofStandby[n])
		}
	}
}

// A node whose scheduler has ended answers at once, so that the caller asks another one.
func TestANodeThatHasEndedAnswersAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		c.createFunction()
		c.kill("a")
		synctest.Wait()
		began := time.Now()
		if _, err := c.ask("a", "item.create", "", `{"name":"one",`+inAnHour+`}`); !api.Is(err, api.Unavailable) || time.Since(began) > 0 {
			t.Errorf("error %v after %v, want %s at once", err, time.Since(began), api.Unavailable)
		}
	})
}

// The leader changes again and again, while callers send changes to every node. No change fails, and each is carried out
// once.
func TestChangesSucceedWhileTheLeaderChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b", "c")
		defer c.stop()
		c.createFunction()
		names := []string{"a", "b", "c"}
		var requests sync.WaitGroup
		done := make(chan struct{})
		go func() {
			for n := 1; ; n++ {
				select {
				case <-done:
					return
				case <-time.After(7 * time.Millisecond):
				}
				c.elect(names[n%3])
			}
		}()
		for k := range 60 {
			requests.Go(func() {
				time.Sleep(time.Duration(k) * 3 * time.Millisecond)
				node, requestID := names[k%3], ""
				if k%2 == 0 {
					requestID = fmt.Sprint("request-", k)
				}
				id := c.must(node, "item.create", requestID, fmt.Sprintf(`{"name":"item-%d",%s}`, k, inAnHour))
				c.must(names[(k+1)%3], "item.update", "", fmt.Sprintf(`{"id":%q,"priority":2}`, id))
			})
		}
		requests.Wait()
		close(done)
		shortPause()
		all := c.countByName("b", "item")
		for k := range 60 {
			if n := all[fmt.Sprint("item-", k)]; n != 1 {
				t.Errorf("item %d was created %d times, want once", k, n)
			}
		}
		c.checkLog()
	})
}

// Three nodes get a request with the same id at the same time. It is carried out once.
func TestTheSameRequestAtAllNodesIsCarriedOutOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b", "c")
		defer c.stop()
		c.createFunction()
		for k := range 10 {
			ids := make([]string, 3)
			var requests sync.WaitGroup
			for n, node := range []string{"a", "b", "c"} {
				requests.Go(func() {
					ids[n] = c.must(node, "item.create", fmt.Sprint("same-", k), fmt.Sprintf(`{"name":"same-%d",%s}`, k, inAnHour))
				})
			}
			requests.Wait()
			if ids[0] != ids[1] || ids[1] != ids[2] {
				t.Errorf("the nodes answer with the items %v, want the same item", ids)
			}
		}
		if all := c.countByName("b", "item"); len(all) != 10 {
			t.Errorf("the items are %v, want 10", all)
		}
	})
}
