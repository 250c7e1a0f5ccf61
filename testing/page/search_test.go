package page_test

import (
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

func TestWordsOfTheManualCanBeSearchedInRuns(t *testing.T) {
	p, _ := startNode(t)

	u := visit(t, p, "/")
	u.click("Search")
	u.fill("A name, a key", "connection refused")
	u.click("Runs with connection refused")
	u.sees("0 found in 0 searched")
}
