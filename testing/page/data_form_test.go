package page_test

import (
	"testing"

	"github.com/chromedp/chromedp/kb"

	"github.com/belfryhq/belfry/node/api"
)

const invoiceCode = `from typing import Literal

def execute(current_user, customer: str, amount: int, plan: Literal["free", "pro"] = "free", urgent=False, **kwargs):
    print(kwargs.get("target_email"), kwargs.get("cc"))
`

func TestDataIsAFormThatLosesNothing(t *testing.T) {
	p, c := startNode(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("invoice"), Code: new(invoiceCode)}))(t)
	u := visit(t, p, "/schedules?new=1")
	u.fill("Name", "Billing")
	u.choose("What runs", "invoice")
	u.sees("target_email (optional)", "Runs fail without “customer”, “amount”")

	const others = `"id":12345678901234567891,"agent":"007","cc":null,"blank":"","__proto__":{"rate":20.0}`
	u.fill("Data", "{"+others+`,"gone":1}`)
	u.click("Form")
	u.fill("customer", "42")
	u.choose("plan", "pro")
	u.choose("urgent", "no")
	u.fill("gone", "x")
	u.fill("gone", "")
	u.fill("Another field", "zip")
	u.click("Include it")
	u.hasFocus("[data-name=zip] textarea", "")
	u.write("01067")
	u.screenshot("form")
	u.click("JSON")
	u.click("Form")
	u.click("Create")
	u.sees("The function invoice needs “amount”")
	u.screenshot("warning")

	u.click("Change")
	u.phone()
	u.fill("amount", "1,5")
	u.click("Save")
	u.sees("this is not a number")
	u.screenshot("phone")
	u.fill("amount", "98765432109876543210")
	u.click("Save")
	u.hears("Saved")

	want := "{" + others + `,"customer":"42","plan":"pro","urgent":false,"zip":"01067","amount":98765432109876543210}`
	if got := must(c.Triggers().Get(patient(t), "Billing"))(t).Data; string(got) != want {
		t.Errorf("got the data\n%s, want\n%s", got, want)
	}

	u.desktop()
	u.click("Change")
	for _, c := range []struct{ typed, message string }{
		{`{'a': 1}`, `write a straight " in place of '`},
		{"{\n\"a\": 1,\n}", "line 3: remove the comma before }"},
		{`{"a": True}`, "write true in place of True"},
		{`{"a": 007}`, `such as "007"`},
		{`{"a": ann@example.com}`, `such as "ann@example.com"`},
		{`{"a": 1, "a": 2}`, `"a" is there twice`},
		{`{"a": "C:\x"}`, `write \\ for each`},
		{`{"a": [1`, "it ends too early, add a comma or ]"},
		{`[1]`, "data is an object"},
		{`{"a”: "b"}`, `in place of ”`},
		{`{“pasted”: “Ann”}`, `in place of “`},
	} {
		u.fill("Data", c.typed)
		u.click("Form")
		u.sees(c.message)
	}
	u.click("Replace the curly quotes")
	u.click("Form")
	u.find("field", "pasted")
}

func TestTheFormExplainsListsAndPrices(t *testing.T) {
	const code = "def logged(f):\n    return f\n\n@logged\ndef execute(current_user, emails: list[str], price, **kwargs):\n    print(emails[1], price * 2)\n"
	p, c := startNode(t)
	f := must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("offer"), Code: new(code)}))(t)

	u := visit(t, p, "/functions/"+f.ID)
	u.fill("emails", "ann, bo")
	u.sees(`write a list, such as ["a", "b"]`)
	u.fill("emails", `["ann", "bo"]`)

	u.fill("price", "19.50")
	u.sees("To calculate with it, choose “number”")
	u.choose("Type of price", "number")
	u.click("Run Ctrl")
	u.sees("bo 39.0")
}

func TestADraftIsTriedWithoutGoingLive(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	u := visit(t, p, "/functions")
	u.click("greets")
	u.fill("Code of greets", "def execute(current_user, **kwargs):\n    print('mail to', kwargs.get('target_email'))\n")
	u.fill("target_email", "ann@example.com")
	u.click("Run the draft")
	u.sees("Completed", "mail to ann@example.com", "Not saved yet")
	u.screenshot("editor")

	u.click("Open the run")
	u.sees("an unsaved draft")
	u.until("the page shows the draft", `document.querySelector(".code")?.shadowRoot?.textContent.includes("target_email")`)
	u.screenshot("run")
	if f := must(c.Functions().Get(patient(t), "greets"))(t); f.Version != 1 || f.Code != greetsCode {
		t.Errorf("got version %d with the code %q, want the saved one", f.Version, f.Code)
	}
}

func TestEnterInADataFieldBeginsALine(t *testing.T) {
	const code = "def execute(current_user, to: str, text: str, footer: str, kept: str, **kwargs):\n    pass\n"
	p, c := startNode(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("mail"), Code: new(code)}))(t)
	item := must(c.Items().Create(patient(t), api.ItemInput{
		Name: new("Offer"), Function: &api.RefInput{IDOrName: "mail"}, After: new("3d"), Data: []byte(`{"footer":"Bo\n","kept":"as it is\n"}`),
	}))(t)

	u := visit(t, p, "/items/"+item.ID+"?edit=1")
	u.until("the form has the name of the item, not of a copy", `document.querySelector("[name=name]")?.value === "Offer"`)
	u.clickOn("field", "to")
	u.typeText("ann@example.com\n")
	u.clickOn("field", "text")
	u.typeText("Dear Ann,\n\nhello.\n")
	u.clickOn("field", "footer")
	u.press("Ctrl " + kb.Home)
	u.typeText("Yours, ")
	u.screenshot("form")
	u.press("Ctrl s")
	u.hears("Saved")

	const want = `{"footer":"Yours, Bo\n","kept":"as it is\n","to":"ann@example.com","text":"Dear Ann,\n\nhello.\n"}`
	if got := must(c.Items().Get(patient(t), item.ID))(t).Data; string(got) != want {
		t.Errorf("got the data\n%s, want\n%s", got, want)
	}
}
