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
		"GET /api/changes", "GET /api/events", "GET /status", "GET /metrics", "POST /api/backup", "POST /api/import-preview", "POST /api/calendar-dates", "POST /api/import",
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

	// 4. It has no rights on NATS, and the CLI says so.
	if !d.violates(scoped, publishing("belfry.api.admin.item.cancel", `{"key":"k"}`)) || !d.violates(scoped, subscribing("belfry.feed.>")) {
		t.Error("the token works over NATS")
	}
	if out, _ := d.belfry(d.URL, scoped, "item", "list"); !strings.Contains(out, "HTTP address") {
		t.Errorf("got %q, want the advice to use HTTP", out)
	}
	d.mustBelfry("http://"+d.HTTP, scoped, "item", "list")
}
