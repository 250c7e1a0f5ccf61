package page_test

import (
	"encoding/json/jsontext"
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/belfryhq/belfry/node/api"
)

// A new user writes over the example code, runs the function, and copies the link of the run, in a browser that offers no
// clipboard, as over plain HTTP. The browser reports no breach of the Content-Security-Policy. While no answer has come,
// the search says that it looks, and a form that functions are loading. The timeline leaves little room for the time before the first run, and the audit begins
// with what the user did.
func TestAFirstFunctionOverPlainHTTP(t *testing.T) {
	p, _ := startNode(t)
	u := visit(t, p, "/functions?new=1")
	u.listen(func(event any) {
		if added, ok := event.(*log.EventEntryAdded); ok && strings.Contains(added.Entry.Text, "Content Security Policy") {
			t.Error(added.Entry.Text)
		}
	})
	u.send(log.Enable, cdp.Empty{})
	u.fill("Name", "hello")
	u.until("the editor is loaded", `document.querySelector(".code").shadowRoot`)
	u.fill("Code", "def execute(current_user, town, **kwargs):\n    return 'Hello ' + town\n")
	u.fill("town", "Ulm")
	u.screenshots("new function")
	u.click("Create and run")
	u.sees("Completed", "Hello Ulm")
	u.click("Open the run")
	u.evaluate(`delete Navigator.prototype.clipboard`, nil)
	u.click("Copy link")
	u.hears("The link is copied")
	u.evaluate(`window.fetch = (fetch => { window.answerAgain = () => { window.fetch = fetch }; return (url, init) => url.includes("/api/") ? new Promise(() => {}) : fetch(url, init) })(fetch)`, nil)
	u.press("Ctrl k")
	u.find("field", "A name, a key, an id")
	u.send(input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: kb.KeyDown, Key: "v", Modifiers: int64(kb.ModifierCtrl), Commands: []string{"paste"}})
	u.until("the link is pasted", `document.querySelector("dialog input").value === location.href`)
	u.sees("Looking…")
	u.press("Escape")
	u.click("Schedules")
	u.click("New schedule")
	u.until("the form says that functions are loading", `document.querySelector("[name=function]")?.selectedOptions[0].text === "Loading…"`)
	u.evaluate(`answerAgain()`, nil)
	u.click("Timeline")
	u.sees("0 failed", "1 run began")
	u.until("the past takes less than a third of the timeline", `(axis => document.querySelector(".tl .now")?.offsetLeft < axis?.offsetLeft + axis?.offsetWidth / 3)(document.querySelector(".tl .axis"))`)
	u.screenshot("timeline")
	u.click("Audit log")
	u.sees("hello", "created")
	if u.shows("text", "an attempt started") {
		t.Error("the audit begins with what Belfry did by itself")
	}
}

// People keep the password that a proxy asks for in the address of the page.
func TestAPasswordInTheAddress(t *testing.T) {
	p, _ := startNode(t)
	u := visit(t, p, "/")
	u.run(chromedp.Navigate("http://ann:secret@" + p.HTTP))
	u.sees("Welcome to Belfry")
}

// A user selects an item on the first page of the list and another one on the second, and cancels both.
func TestSelectItemsOnTwoPages(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	inputs := make([]jsontext.Value, 101) // one more than a page shows
	for n := range inputs {
		inputs[n] = fmt.Appendf(nil, `{"name": "Mail %d", "function": "greets", "run_date_time": "2100-01-01T%02d:%02d:00Z"}`, n, n/60, n%60)
	}
	must(c.CreateItems(patient(t), api.ItemsInput{Items: inputs}))(t)
	u := visit(t, p, "/items")
	u.click("Select Mail 7")
	u.sees("1 selected")
	u.click("Next page")
	u.click("Select Mail 100")
	u.sees("2 selected, 1 on other pages")
	u.screenshot("selected")
	u.click("First page")
	u.sees("2 selected, 1 on other pages")
	u.click("Cancel…")
	u.click("Cancel 2 items")
	u.hears("2 items are canceled")
	for _, name := range []string{"Mail 7", "Mail 100"} {
		if item := must(c.Items().Get(patient(t), name))(t); item.Status != api.Canceled {
			t.Errorf("%s is %s, want it canceled", name, item.Status)
		}
	}
}
