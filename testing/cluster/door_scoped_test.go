package cluster_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/web"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

func TestTokensDoNotReachOtherWorkAtAnyListener(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	d := startClosed(t)
	d.do("function.create", `{"name":"pay","code":"import time\ndef execute(current_user, **data): time.sleep(600)"}`)
	d.do("item.create", `{"name":"n","function":"pay","after":"1h","key":"k","data":{"account":"confidential"}}`)
	d.user("shop", "editor")
	full := d.do("user.token_create", `{"id":"shop"}`)

	// 1. A narrowed token reads nothing by writing, even if it names another token.
	const keeps = `{"name":"n","function":"pay","after":"1h","key":"k","again":"keep"}`
	narrowed := d.do("user.token_create", `{"id":"shop","only":["item.create"]}`)["token"]

	for token, reads := range map[string]bool{narrowed: false, full["token"]: true} {
		request := &nats.Msg{Subject: "belfry.api.shop.item.create", Data: []byte(keeps), Header: nats.Header{"Belfry-Token": {full["id"]}}}
		overNATS, err := d.ConnWith(token, nats.CustomInboxPrefix(api.TokenInboxPrefix(token))).RequestMsg(request, wait.Timeout)
		if err != nil {
			t.Fatal(err)
		}
		overHTTP := d.send("POST /api/item/create", keeps, append(bearer(token), "Belfry-Token", full["id"])...)

		for _, got := range []string{string(overNATS.Data), overHTTP.body} {
			if !strings.Contains(got, "Queued") || strings.Contains(got, "confidential") != reads {
				t.Errorf("got %s, want the data: %t", got, reads)
			}
		}
	}

	// 2. A token for other functions is refused on each route, and stops no run.
	scoped := d.mustBelfry(d.URL, d.admin, "user", "token", "create", "--functions", "shop.*")
	run := `{"id":"` + d.do("function.run", `{"id":"pay"}`)["id"] + `"}`
	wait.Until(t, "the run starts", func() bool { return d.do("run.get", run)["status"] == "Processing" })

	for _, route := range []string{
		"POST /api/run/cancel", "POST /api/result.csv", "POST /api/user/token_create", "POST /api/user/link", "POST /api/function/update",
		"GET /api/changes", "GET /api/events?function=pay", "GET /status", "GET /metrics", "POST /api/backup", "POST /api/import-preview", "POST /api/calendar-dates", "POST /api/import",
	} {
		if a := d.send(route, run, bearer(scoped)...); !a.refusedWith(api.Forbidden) {
			t.Errorf("%s: got %d %s, want forbidden", route, a.status, a.body)
		}
	}
	if a := d.send("POST /api/session", `{"token":"`+scoped+`"}`); !a.refusedWith(api.Forbidden) {
		t.Errorf("a login: got %d %s, want forbidden", a.status, a.body)
	}
	if status := d.do("run.get", run)["status"]; status != "Processing" {
		t.Errorf("the run is %s, want Processing", status)
	}

	forPay := d.do("user.token_create", `{"id":"shop","functions":["pay"]}`)["token"]
	d.send("POST /api/run/cancel", run, bearer(forPay)...) // on a busy machine, it responds before the run has ended
	wait.Until(t, "a token for its function has canceled the run", func() bool { return d.do("run.get", run)["status"] == "Canceled" })

	// 3. It does not share the cached responses of its user.
	d.send("POST /api/item/list", "{}", append(bearer(d.admin), web.HeaderSeq, "0")...)
	if a := d.send("POST /api/item/list", "{}", append(bearer(scoped), web.HeaderSeq, "0")...); a.status != http.StatusOK || strings.Contains(a.body, "confidential") {
		t.Errorf("a shared list: got %d %s, want no items", a.status, a.body)
	}
}

func TestAScopedTokenWorksOverNATSAndStaysInItsScope(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	d := startClosed(t, "--no-exec")
	d.do("function.create", `{"name":"pay","task":{"name":"pay"}}`)
	d.do("function.create", `{"name":"shop.mail","task":{"name":"shop.mail"}}`)
	other := d.do("item.create", `{"name":"n","function":"pay","after":"1h","key":"k"}`)["id"]
	full := d.do("user.token_create", `{}`)
	second := d.do("user.token_create", `{"functions":["pay"]}`)
	made := d.do("user.token_create", `{"functions":["shop.*"],"also":["trigger.*"]}`)
	token, own := made["token"], made["subject_prefix"]

	// 1. Any client can use the two prefixes, and a header cannot name another token.
	nc := d.ConnWith(token, nats.CustomInboxPrefix(made["inbox_prefix"]))
	for _, step := range [][3]string{
		{"item.create", `{"name":"n","function":"shop.mail","after":"1h"}`, "Queued"},
		{"item.create", `{"name":"n","function":"pay","after":"1h"}`, "forbidden"},
		{"trigger.create", `{"name":"n","function":"shop.mail","cron_schedule":"@yearly"}`, `"active":true`},
		{"item.count", `{}`, `"count":1`},
	} {
		reply, err := nc.RequestMsg(&nats.Msg{Subject: own + "." + step[0], Data: []byte(step[1]), Header: nats.Header{"Belfry-Token": {full["id"]}}}, wait.Timeout)
		if err != nil || !strings.Contains(string(reply.Data), step[2]) {
			t.Fatalf("%v: got %v, %v", step, reply, err)
		}
	}

	// 2. The CLI, and so the Go client, finds them by itself.
	for _, address := range []string{d.URL, "http://" + d.HTTP} {
		if out := d.mustBelfry(address, token, "item", "list"); !strings.Contains(out, "shop.mail") || strings.Contains(out, other) {
			t.Errorf("the items at %s are %q, want only those of shop.mail", address, out)
		}
	}

	ofProject := d.mustBelfry(d.URL, d.admin, "--project", "crm", "user", "token", "create", "-o", "json")
	if !strings.Contains(ofProject, `"crm"`) || !strings.Contains(ofProject, "SCOPED") {
		t.Errorf("got %s, want a token for the project crm", ofProject)
	}

	// 3. The node refuses a request for other work without a reply subject, and drops one with the inbox of another token.
	refusals := d.refusals(api.Forbidden)
	for _, reply := range []string{"", full["inbox_prefix"] + ".x", api.InboxPrefix(api.Admin) + ".x", api.LocalInboxPrefix + ".x"} {
		if err := nc.PublishMsg(&nats.Msg{Subject: own + ".item.cancel", Reply: reply, Data: []byte(`{"key":"k"}`)}); err != nil {
			t.Fatal(err)
		}
	}
	wait.Until(t, "the node has refused all four", func() bool { return d.refusals(api.Forbidden) >= refusals+4 })

	// 4. NATS refuses all other subjects.
	for name, do := range map[string]func(*nats.Conn) error{
		"the prefix of its user":      publishing("belfry.api.admin.item.cancel", `{"key":"k"}`),
		"the prefix of another token": publishing(second["subject_prefix"]+".item.cancel", `{"key":"k"}`),
		"another operation":           publishing(own+".function.update", `{}`),
		"a message of the log":        publishing("$JS.API.STREAM.MSG.GET.BELFRY_EVENTS", `{"seq":1}`),
		"the feed":                    subscribing("belfry.feed.>"),
		"the requests of others":      subscribing("belfry.api.>"),
		"the inbox of its user":       subscribing(api.InboxPrefix(api.Admin) + ".>"),
		"the inbox of another token":  subscribing(second["inbox_prefix"] + ".>"),
	} {
		if !d.violates(token, do) {
			t.Errorf("the token reaches %s", name)
		}
	}

	if status := d.do("item.get", `{"key":"k"}`)["status"]; status != "Queued" {
		t.Errorf("the item of the other function is %s, want Queued", status)
	}
}
