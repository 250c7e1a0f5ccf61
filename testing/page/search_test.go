package page_test

import (
	"encoding/json/jsontext"
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

const searchedCode = `def execute(current_user, customer, number, **kwargs):
    for row in range(400):
        print("checking row", row)
    print(f"sent <b>INV-{number}</b>")
    if number == 151:
        raise ConnectionError("erp refused")
`

// slowFind lets the first request of each search of Ctrl K find nothing, and holds the second one until the test says so.
const slowFind = `{
	const send = fetch, held = new Promise(resolve => { window.continueSearch = resolve })
	window.fetch = async (url, request) => {
		if (!url.endsWith("/api/run/search")) return send(url, request)

		const { cursor, ...first } = JSON.parse(request.body)
		if (!cursor) return Response.json({ records: [], next: "older", searched: 3000 })
		await held
		return send(url, { ...request, body: JSON.stringify(first) })
	}
}`

// endlessSearch gives each search a second part, which never responds.
const endlessSearch = `{
	const original = window.fetch
	window.fetch = async (url, options) => {
		if (!String(url).endsWith("search")) return original(url, options)
		if (JSON.parse(options.body).cursor) return new Promise((_, reject) => options.signal.addEventListener("abort", () => reject(options.signal.reason)))

		const response = await original(url, options)
		return Response.json({ ...await response.json(), next: "more", incomplete: "some output is missing" })
	}
	true
}`

func TestAnAddressFindsItsRun(t *testing.T) {
	p, c := startNode(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("invoice"), Code: new(searchedCode)}))(t)
	for name, data := range map[string]string{
		"March invoice": `{"customer": "ann@example.com", "number": 150}`,
		"April invoice": `{"customer": "bob@example.com", "number": 151}`,
	} {
		must(c.Items().Create(patient(t), api.ItemInput{Name: &name, Function: &api.RefInput{IDOrName: "invoice"}, After: new("1ms"), Data: []byte(data), Wait: longest}))(t)
	}

	const field = "Name or any text"
	u := visit(t, p, "/runs")
	u.sees("customer: ann@example.com, number: 150", "Rerun all failed")
	u.until("the hints fit their fields", `[...document.querySelectorAll("main [type=search]")].every(field => {
		field.value = field.placeholder
		const fits = field.scrollWidth <= field.clientWidth
		field.value = ""
		return fits
	})`)
	u.screenshot("list")

	u.fill(field, "erp refused")
	u.sees("1 found in 2 searched", "Found in error: ConnectionError: erp refused")
	if u.shows("control", "Rerun all failed…") {
		t.Error("the page offers to rerun all failed runs, whatever their text")
	}

	u.fill(field, "inv-150")
	u.sees("Found in output of attempt 1: sent <b>INV-150</b>")

	u.fill(field, "Ann@Example.com")
	u.sees("1 found in 2 searched", "Found in data.customer: ann@example.com")
	u.screenshot("address")
	u.click("March invoice")
	u.sees("checking row")

	u.click("Scheduled items")
	u.sees("2 items")
	u.evaluate(endlessSearch, new(bool))
	u.phone()
	u.fill(field, "bob@")
	u.sees("1 found in 2 searched…")
	u.screenshot("phone")
	u.click("Stop searching")
	u.sees("Stopped before the end", "April invoice", "This list is incomplete", "Next page")
}

const chargeCode = `def execute(current_user, order, card, **kwargs):
    if card != "valid":
        raise ValueError("declined")
`

func TestOneSearchFindsAllJobsOfAnOrder(t *testing.T) {
	p, c := startNode(t)
	u := visit(t, p, "/")
	u.click("Search")
	u.fill("A name, a key", "connection refused") // words of the manual
	u.click("Runs with connection refused")
	u.sees("0 found in 0 searched")

	ask := func(entity, verb, body string) { must(c.Ask(patient(t), entity, verb, jsontext.Value(body)))(t) }
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("charge"), Code: new(chargeCode)}))(t)
	ask("function", "create", `{"name":"belfry.aborted.shop","task":{"name":"belfry.aborted.shop"}}`)
	ask("function", "create", `{"name":"mail","task":{"name":"shop.mail","on_abort":"belfry.aborted.shop"}}`)
	ask("item", "create", `{"name":"Survey","function":"mail","after":"3d","data":{"order":4711}}`)
	ask("item", "create", `{"name":"Dunning","function":"mail","after":"3d","data":{"order":4711}}`)
	ask("item", "cancel", `{"id":"Dunning"}`)
	ask("item", "create", `{"name":"Payment","function":"charge","after":"0s","data":{"order":4711,"card":"old"},"wait":"1m"}`)

	first := must(c.Items().Get(patient(t), "Payment"))(t).Run
	second := must(c.RetryRun(patient(t), api.Call{ID: first, Wait: longest}))(t)
	must(c.RetryRun(patient(t), api.Call{ID: second.ID, Data: []byte(`{"order":4711,"card":"valid"}`), Wait: longest}))(t)

	const rerun = "✕Failed,? ?[Rr]erun: ✓Completed"
	showsAll := func(rows string) {
		t.Helper()
		u.until("the five jobs are listed, and no abort report", fmt.Sprintf(`/^%s$/.test([...document.querySelectorAll(%q)].map(row => row.textContent).join("|"))`,
			`[^|]*✓Completed\|[^|]*`+rerun+`\|[^|]*`+rerun+`\|[^|]*⊘Canceled\|[^|]*○Queued`, rows))
	}

	u.fill("Name or any text", "4711")
	showsAll("tbody td:nth-child(2)")
	u.screenshot("runs")
	u.click("Show built-in tasks")
	u.sees("6 found", "Abort report of")

	u.click("Scheduled items")
	u.sees("3 items", "Rerun: ✓Completed")
	u.click("Payment")
	u.sees("Latest rerun: ✓Completed")

	u.press("Ctrl k")
	u.write("4711")
	showsAll("#found small:has(.st)")
	u.screenshot("find")

	createCopies(t, c, 20, `{"name":"Offer","function":"mail","after":"3d","data":{"order":4711}}`)
	u.fill("A name, a key", "Offer")
	u.sees("Not all are shown", "All runs with Offer in their name")

	u.evaluate(slowFind, nil)
	u.fill("A name, a key", "4711")
	u.sees("Runs with 4711", "Searching older jobs: 3,000 so far")
	u.screenshot("find-older")
	u.evaluate("continueSearch()", nil)
	u.click("All runs with the argument 4711")
	u.sees("25 found")

	out, _, _ := p.Belfry("run", "search", "4711", "--argument")
	if lines := strings.Count(out, "\n"); lines != 26 || !strings.Contains(out, "RERUN") || !strings.Contains(out, "Dunning") {
		t.Errorf("belfry run search prints\n%s\nwant a header with RERUN, and the same 25 jobs", out)
	}
}
