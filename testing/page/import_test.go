package page_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
)

const remindCode = "def execute(current_user, email: str, first_name='', refund: bool = False, amount: float = 0, **kwargs):\n    pass\n"

// chooseFile gives the import a file with this content.
func (u *user) chooseFile(content string) {
	u.t.Helper()
	u.upload("CSV or Excel file", "reminders.csv", content)
}

// fitsAPhone checks that only tables scroll sideways.
func (u *user) fitsAPhone(name string) {
	u.t.Helper()
	u.screenshot(name)
	u.phone()
	u.until("the page is as wide as the phone", "document.documentElement.scrollWidth <= innerWidth")
	u.screenshot(name + "-phone")
	u.desktop()
}

// The file is that of a German Excel: Windows-1252, semicolons, decimal commas, FALSCH, and the day first.
func TestImportRemindersAsExcelSavesThem(t *testing.T) {
	p, c := startNode(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("remind"), Code: new(remindCode)}))(t)

	file := "Termin;E-Mail;Vorname;Refund;Amount;Status\r\n"
	for n := range 199 {
		file += fmt.Sprintf("01.03.2099 09:00;lead%d@example.com;Ren\xe9;FALSCH;1.234,50;offen\r\n", n)
	}
	file += "01.03.2099 09:00;last@example.com;Ren\xe9;vielleicht;1.234,50;offen\r\n;;;;;\r\n"

	u := visit(t, p, "/items")
	u.click("Import…")
	u.chooseFile(file)
	u.choose("Encoding", "Western (Excel on Windows)")
	u.choose("What runs", "remind")
	u.choose("Time zone", "UTC")
	u.choose("Column “Termin”", "Due time")
	u.choose("Column “Vorname”", "Argument first_name")
	u.sees("200 refused rows", "has an unclear date")

	u.choose("Order of day and month", "Day first")
	u.sees("1 refused row", `"vielleicht" for refund is not a bool`, "1 Mar 2099, 10:00")
	u.click("Import 199 items")
	u.sees("Imported 199 items. Refused 1 row.")
	u.fitsAPhone("import")

	u.chooseFile("\uFEFF" + strings.NewReplacer("vielleicht", "FALSCH", "\xe9", "é").Replace(file))
	u.sees("1 new, 199 unchanged.", "None of them resembles a stored item")
	u.clickOn("text", "Additions: keep all stored items")
	u.click("Import 1 item")
	u.sees("Imported 1 item. Other rows: 199 unchanged.")

	items := must(c.Items().List(patient(t), api.ItemList{List: api.List{Limit: new(1000)}}))(t).Records
	if len(items) != 200 {
		t.Fatalf("%d items are stored, want 200", len(items))
	}
	for _, item := range items {
		data := string(item.Data)
		if !strings.HasPrefix(data, `{"amount":1234.50,`) || !strings.HasSuffix(data, `"first_name":"René","refund":false}`) || item.RunDateTime.String() != "2099-03-01T09:00:00.000Z" {
			t.Fatalf("an item is due at %s with %s", item.RunDateTime, data)
		}
	}
}

func TestImportOfAppointmentsInTwoColumns(t *testing.T) {
	p, c := startNode(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("remind"), Code: new(remindCode)}))(t)

	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("confirm"), Code: new(remindCode)}))(t)
	must(c.Items().Create(patient(t), api.ItemInput{Function: &api.RefInput{IDOrName: "confirm"}, Key: new("visit/8"), After: new("1d")}))(t)

	u := visit(t, p, "/items?import=1")
	u.chooseFile("Nr;Date;Uhrzeit;E-Mail;Amount\n7;25.03.2099;9.30 Uhr;ann@example.com;1.200\n8;01.04.2099;16:15;bob@example.com;950\n")
	u.choose("What runs", "remind")
	u.choose("Time zone", "UTC")
	u.choose("Column “Date”", "Due time")
	u.sees("has no time of day")

	u.choose("Column “Uhrzeit”", "Due time")
	u.choose("Decimal mark", "Comma")
	u.fill("Offset", "1 day before")
	u.choose("Add a value", "Key")
	u.fill("Key", "visit/{{ Nr }}")
	u.choose("Add a value", "If the key is taken")
	u.fill("If the key is taken", "replace")
	u.choose("Add a value", "Argument refund")
	u.fill("Argument refund", "yes")
	u.sees("visit/7", "true", "are read day first")
	u.fitsAPhone("import-values")

	u.click("Import 2 items")
	u.sees("Imported 2 items.", `Line 3: a job of "confirm" had the key, and "remind" has replaced it`)
	u.screenshot("import-collision")

	var got []string
	for _, item := range must(c.Items().List(patient(t), api.ItemList{}))(t).Records {
		got = append(got, fmt.Sprint(item.Key, " ", item.RunDateTime, " ", item.Data))
	}

	want := `visit/7 2099-03-24T09:30:00.000Z {"amount":1200.0,"email":"ann@example.com","refund":true}`
	if !slices.Contains(got, want) {
		t.Errorf("the items are %q, want %s among them", got, want)
	}
}

// cutImportShort lets the node store only the first 250 rows of a pasted sheet, and loses the end of its response.
const cutImportShort = `{
	const send = window.workingFetch = fetch
	window.fetch = async (url, request) => {
		if (!String(url).endsWith("/api/import")) return send(url, request)

		const body = JSON.parse(request.body)
		body.file = btoa(atob(body.file).split("\n").slice(0, 251).join("\n"))
		const lines = await (await send(url, { ...request, body: JSON.stringify(body) })).text()
		return new Response(lines.slice(0, lines.indexOf("\n") + 1))
	}
}; true`

func TestImportOfPastedCellsContinuesWithoutDuplicates(t *testing.T) {
	p, c := startNode(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("remind"), Code: new(remindCode)}))(t)

	u := visit(t, p, "/items?import=1")
	u.choose("What runs", "remind")
	u.until("the cells are pasted", call("set", "cells", "Due\tEmail\n"+strings.Repeat("2099-03-01\tann@example.com\n", 600)))
	u.fillTime("time_of_day", "09:00")

	u.evaluate(cutImportShort, new(bool))
	u.click("Import 600 items")
	u.sees("has stopped before its end", "Imported 250 items.", "350 new, 250 unchanged.")

	u.until("the network works", "window.fetch = workingFetch")
	u.click("Import 350 items")
	u.sees("Imported 350 items. Other rows: 250 unchanged.")

	u.click("Show the items")
	u.sees("600 items")
}

// appointments returns a sheet of 30 rows, of which each two share a day, with some texts replaced.
func appointments(replacements ...string) string {
	sheet := "Date,Time,ID,Email,Status\n"
	for n := range 30 {
		sheet += fmt.Sprintf("2099-03-%02d,%d:00,%d,p%[3]d@example.com,open\n", 2+n/2, 10+n%2, n+1)
	}
	return strings.NewReplacer(replacements...).Replace(sheet)
}

func TestACorrectedSheetCorrectsItsItems(t *testing.T) {
	p, c := startNode(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("remind"), Code: new(remindCode)}))(t)

	queued := func(want int) []api.Item {
		t.Helper()
		items := must(c.Items().List(patient(t), api.ItemList{ItemFilter: api.ItemFilter{Status: api.Queued}, Order: api.OrderDue}))(t).Records
		if len(items) != want {
			t.Fatalf("%d items are queued, want %d", len(items), want)
		}
		return items
	}

	u := visit(t, p, "/items?import=1")
	u.chooseFile(appointments())
	u.choose("What runs", "remind")
	u.choose("Time zone", "UTC")
	u.fill("Offset", "1 day before")
	u.click("Import 30 items")
	u.sees("Imported 30 items.", "30 unchanged.")

	// Without an identity, the form asks.
	corrections := []string{"11:00,6,", "12:30,6,", "p9@", "nine@"}
	u.chooseFile(appointments(corrections...))
	u.sees("Are the new rows additions or corrections?", "First say what the new rows are.")
	u.clickOn("text", "Corrections: replace the items that they resemble")
	u.sees("2 changed, 28 unchanged.", `Argument email: "p9@example.com" → "nine@example.com"`)
	u.fitsAPhone("import-corrections")
	u.click("Change 2 items")
	u.sees("Imported 0 items. Changed 2 items.")
	queued(30)

	u.fill("List", "Appointments")
	u.choose("Leave out rows", "Status")
	u.fill("Leave out if “Status” is", "paid")
	u.click("Add 30 stored items to the list")
	u.sees("Other rows: 30 unchanged.")

	items := queued(30)
	must(c.StartItem(patient(t), api.ItemStart{ID: items[0].ID}))(t)
	must(c.WaitItem(patient(t), items[0].ID))(t)
	must(c.CancelItem(patient(t), api.Cancel{ID: items[1].ID}))(t)

	// A reload keeps the choices, among them the proposed ID. The sheet takes its corrections back.
	u.run(chromedp.Navigate("http://" + p.HTTP + "/items?import=1"))
	u.chooseFile(appointments("p1@", "one@", "p30@example.com,open", "p30@example.com,Paid"))
	u.sees("2 changed, 25 unchanged, 1 already run, 1 canceled, 1 left out, 1 no longer in the sheet.", "1 row changed after running")
	u.fitsAPhone("import-list")

	u.click("Schedule the canceled rows again")
	u.click("Cancel these items")
	u.click("Import 1 item, change 2 items, cancel 1 item")
	u.sees("Imported 0 items. Changed 2 items. Scheduled 1 row again. Canceled 1 item. Other rows: 25 unchanged, 1 already run.", "The import would change nothing.")
	queued(28)
}

func TestImportIsOneRowOfTheAuditLog(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	createItems(t, c, "Offer", 300, "2099-01-01T00:00:00Z")

	u := visit(t, p, "/audit")
	u.sees("created 300 items")
	u.until("the import is one row", `document.querySelectorAll("tbody tr").length < 5`)
	u.fitsAPhone("audit")

	u.click("Show each")
	u.click("Show 250 more")
	u.until("each item has a row", `document.querySelectorAll("tbody a[href*=sci_]").length === 300`)
}
