package page_test

import (
	"encoding/json/jsontext"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestTheAuditLogFindsEachRecordAndSaysWhoActed(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	for _, request := range []string{
		`user.create {"id": "lee-2", "name": "Ann"}`, `user.delete {"id": "lee-2"}`,
		`secret.set {"name": "SHOP_KEY", "value": "` + firstKey + `"}`, `variable.set {"name": "SHOP_URL", "value": "a"}`,
		`limit.create {"name": "Shop API", "functions": ["greets"], "concurrency": 1}`,
		`trigger.create {"name": "Shop report", "cron_schedule": "@yearly", "function": "greets"}`, `trigger.delete {"id": "Shop report"}`,
		`rule.create {"name": "Thanks", "subject": "orders", "after": "1d", "function": "greets"}`,
		`function.update {"id": "greets", "code": "def execute(current_user, **kwargs):\n    return \"second\"\n"}`,
	} {
		operation, body, _ := strings.Cut(request, " ")
		entity, verb, _ := strings.Cut(operation, ".")
		must(c.Ask(patient(t), entity, verb, jsontext.Value(body)))(t)
	}
	hook := must(c.Hooks().Create(patient(t), api.HookInput{Name: new("Shop hook"), Subject: new("orders")}))(t)
	postToHook(t, hook.URL, `{"id": 1}`)

	u := visit(t, p, "/audit")
	u.sees("Shop hook")
	if u.shows("text", "made an item") {
		t.Error("By people lists the delivery to a webhook")
	}
	u.choose("By", "By anybody")
	u.sees("webhook Shop hook as admin")
	u.choose("By", "lee-2 (deleted)")
	u.choose("By", "By people")
	u.choose("Kind", "Variables")
	u.sees("SHOP_URL")

	u.fill("Name or id of a record", "lee-2")
	u.sees("Ann deleted user lee-2")
	u.fill("Name or id of a record", "shop")
	for _, found := range []string{"Shop hook webhook", "SHOP_KEY secret", "SHOP_URL variable", "Shop API limit"} {
		u.find("control", found)
	}
	u.click("Shop report deleted schedule")
	u.sees("everything that happened to it", "created: @yearly")

	u.click("All records")
	u.fill("Name or id of a record", "greets")
	u.click("greets function")
	u.find("control", "Open version 1")
	u.click("Details")
	u.until("the code has its lines", `[...document.querySelectorAll("pre")].some(pre => pre.textContent.includes(':\n    return "second"'))`)
	u.click("Open version 1")
	u.until("the page shows that version", `location.pathname.startsWith("/functions/") && location.search === "?version=1"`)
}
