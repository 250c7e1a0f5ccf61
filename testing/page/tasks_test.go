package page_test

import (
	"context"
	"encoding/json/jsontext"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync/atomic"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// greetsCode is the function "greets": it prints a greeting, and fails for the name "bad".
const greetsCode = `import time

def execute(current_user, **kwargs):
    print("hello", kwargs.get("name", "nobody"))
    time.sleep(kwargs.get("takes", 0))
    if kwargs.get("name") == "bad":
        raise ValueError("this name is taken")
    return {"greeted": kwargs.get("name", "nobody")}
`

// longest is how long a request may wait for the end of a run. On a loaded machine, the first start of Python takes long.
const longest = "10m"

// startNode starts a node with further flags. It makes the test a long one that runs beside the others.
func startNode(t *testing.T, flags ...string) (*cluster.Process, *client.Client) {
	t.Helper()
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t, flags...)
	p.Start()
	return p, p.Client(api.Admin)
}

// must returns a function that fails the test if err is not nil, and else returns v.
func must[V any](v V, err error) func(*testing.T) V {
	return func(t *testing.T) V {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

// patient returns a context with a deadline. With one, a client repeats requests that a loaded node, or a cluster that
// elects a leader, does not answer in time.
func patient(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	t.Cleanup(cancel)
	return ctx
}

func createGreets(t *testing.T, c *client.Client) {
	t.Helper()
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("greets"), Code: new(greetsCode)}))(t)
}

// A new user writes a function, tries it, and schedules it. The form shows the times in the zone of the user.
func TestWriteAFunctionAndScheduleIt(t *testing.T) {
	p, _ := startNode(t)
	u := visit(t, p, "/")
	u.click("Write a function")
	u.find("field", "Name")
	u.write("Report") // the field has the focus
	u.click("Create")
	u.sees("What uses it") // the form of a new function has a test run, too
	u.fill("Data", `{"report_type": "summary"}`)
	u.click("Run Ctrl")
	u.sees("Completed", `"status": "success"`)
	u.screenshot("function")
	u.fill("Data", "summary")
	u.click("Run Ctrl")
	u.sees("this is not JSON")
	if u.shows("text", "Completed") {
		t.Error("the page shows the result of the first try, although the second one was refused")
	}
	u.screenshot("refused")

	u.click("Schedules")
	u.click("New schedule")
	u.fill("Name", "Weekday report")
	u.fill("When", "0 9 * * 1-5")
	u.choose("What runs", "Report")
	u.sees("At 09:00 Berlin time")
	u.screenshot("schedule form")
	u.click("Create")
	u.sees("Weekday report")
	u.screenshot("schedules")
}

// A user finds out why a run failed, and repeats it with other data. Then the timeline no longer lists the failure.
func TestFindOutWhyARunFailedAndRunItAgain(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	must(c.Items().Create(patient(t), api.ItemInput{Name: new("Nightly greeting"), Function: &api.RefInput{IDOrName: "greets"}, RunDateTime: new("2020-01-01T00:00:00Z"), Data: []byte(`{"name": "bad"}`), Wait: longest}))(t)
	u := visit(t, p, "/")
	u.sees("Needs attention", "this name is taken")
	u.screenshot("timeline")
	u.click("Nightly greeting")
	u.sees("ValueError: this name is taken", "hello bad")
	u.screenshot("failed run")
	u.click("Rerun")
	u.fill("Data", `{"name": "Ada", "order": 12345678901234567890}`)
	u.press("Ctrl s")
	u.sees("hello Ada", "Completed", `"greeted": "Ada"`, `"order": 12345678901234567890`)
	u.click("an earlier run")
	u.sees("this name is taken", "Latest rerun: ✓Completed")
	u.screenshot("repeated run")
	u.click("Timeline")
	u.sees("1 failed", "2 runs began", "Nothing needs attention.")
}

// A try gets the data of a real run only when the user takes it. If the try fails, it needs no attention.
func TestAFailedTryNeedsNoAttention(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	must(c.RunFunction(patient(t), api.Call{ID: "greets", Data: []byte(`{"name": "a customer"}`), Wait: longest}))(t)
	u := visit(t, p, "/functions/"+must(c.Functions().Get(patient(t), "greets"))(t).ID)
	u.sees("The effects are real", "Use the data of the last run")
	u.until("the field has no data", `[...document.querySelectorAll("textarea")].some(field => field.value === "{}")`)
	u.screenshot("offered")
	u.click("Use the data of the last run")
	u.sees("This is the data of a real run: greets")
	u.until("the field has the data", `[...document.querySelectorAll("textarea")].some(field => field.value.includes("a customer"))`)
	u.fill("Data", `{"name": "bad"}`)
	u.click("Run Ctrl")
	u.sees("this name is taken")
	u.click("Timeline")
	u.sees("1 failed", "2 runs began", "Nothing needs attention.")
}

// A user cancels the 500 items of a name and a day at once. The other items stay queued.
func TestCancelManyItems(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	inputs := make([]jsontext.Value, 500, 502)
	for n := range inputs {
		inputs[n] = fmt.Appendf(nil, `{"name": "Wrong campaign %d", "function": "greets", "run_date_time": "2100-01-01T12:00:00Z"}`, n)
	}
	inputs = append(inputs, jsontext.Value(`{"name": "Keep me", "function": "greets", "run_date_time": "2100-01-01T12:00:00Z"}`),
		jsontext.Value(`{"name": "Wrong campaign, next day", "function": "greets", "run_date_time": "2100-01-02T12:00:00Z"}`))
	must(c.CreateItems(patient(t), api.ItemsInput{Items: inputs}))(t)
	u := visit(t, p, "/items")
	u.sees("502 items")
	u.fill("Name", "Wrong campaign")
	u.click("Search only names")
	u.sees("501 items")
	u.choose("Due", "Between")
	u.fillTime("due_after", "2100-01-01")
	u.fillTime("due_before", "2100-01-01")
	u.sees("500 items")
	u.click("Cancel all that match")
	u.sees("500")
	u.screenshot("cancel many")
	u.fill("Reason", "wrong campaign")
	u.click("Cancel 500 items")
	wait.Until(t, "\"Keep me\" and the item of the next day are the only queued ones", func() bool {
		left, err := c.Items().List(t.Context(), api.ItemList{ItemFilter: api.ItemFilter{Status: api.Queued}, Order: "due"})
		return err == nil && len(left.Records) == 2 && left.Records[0].Name == "Keep me" && left.Records[1].Name == "Wrong campaign, next day"
	})
}

// A click on a mark of the timeline opens its runs, and none that is still in progress.
func TestOpenSeveralRunsOfTheTimeline(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	for n := range 5 { // they may fall into two marks
		must(c.Items().Create(patient(t), api.ItemInput{Name: new(fmt.Sprint("Greeting ", n)), Function: &api.RefInput{IDOrName: "greets"}, RunDateTime: new("2020-01-01T00:00:00Z"), Wait: longest}))(t)
	}
	must(c.Functions().Update(patient(t), api.FunctionInput{ID: "greets", Timeout: new("2h")}))(t)
	must(c.RunFunction(patient(t), api.Call{ID: "greets", Data: []byte(`{"takes": 3600}`)}))(t)

	u := visit(t, p, "/")
	u.sees("0 failed", "6 runs began")
	u.evaluate(`addEventListener("click", event => { window.mark = event.target.closest("a").ariaLabel }, true)`, nil)
	u.until("a mark has several runs", `[...document.querySelectorAll(".tl svg a[aria-label]")].some(mark => mark.ariaLabel.endsWith(" runs"))`)
	u.clickOn("mark", " runs")

	var marked int
	u.evaluate(`Number(/(\d+) runs$/.exec(window.mark)[1])`, &marked)
	u.lists(marked)
	u.find("field", "from")
}

// New runs do not move the list of runs. The page adds them when the user clicks a button.
func TestNewRunsWaitBehindAButton(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	u := visit(t, p, "/runs")
	u.sees("No runs")
	run := func(name string) {
		must(c.Items().Create(patient(t), api.ItemInput{Name: &name, Function: &api.RefInput{IDOrName: "greets"}, RunDateTime: new("2020-01-01T00:00:00Z"), Wait: longest}))(t)
	}
	run("first")
	u.sees("first")
	run("second")
	u.sees("1 new run")
	if u.shows("text", "second") {
		t.Error("the list shows the new run before the user asked for it")
	}
	u.press("j", "Enter")
	u.sees("hello nobody")
}

// The page shows that the connection to a killed node is lost, and reconnects by itself once the node runs again.
func TestThePageReconnectsToARestartedNode(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	u := visit(t, p, "/functions")
	u.sees("greets")
	p.Kill()
	u.sees("No connection to Belfry")
	u.screenshot("lost")
	p.Start()
	must(p.Client(api.Admin).Functions().Create(patient(t), api.FunctionInput{Name: new("later"), Code: new(greetsCode)}))(t)
	u.sees("later")
	wait.Until(t, "the warning is gone", func() bool { return !u.shows("text", "No connection to Belfry") })
}

// The connection breaks in the middle of an answer. The page asks again.
func TestThePageAsksAgainAfterHalfAnAnswer(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: p.HTTP})
	var broken atomic.Bool
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/api/run/timeline" && !broken.Swap(true) {
			w.Header().Set("Content-Length", "1000")
			_, _ = w.Write([]byte(`{"rows": [`)) // the server closes the connection, since the rest is missing
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(site.Close)
	u := visit(t, &cluster.Process{HTTP: site.Listener.Addr().String()}, "/")
	u.sees("Nothing ran, and nothing is due.")
	if !broken.Load() {
		t.Error("the page has not asked for the timeline")
	}
}

// A user pauses all schedules that use a function.
func TestPauseAllThatUsesAFunction(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	for _, name := range []string{"one", "two"} {
		must(c.Triggers().Create(patient(t), api.TriggerInput{Name: &name, CronSchedule: new("0 0 1 1 *"), Function: &api.RefInput{IDOrName: "greets"}}))(t)
	}
	u := visit(t, p, "/functions")
	u.click("greets")
	u.click("Pause all that use it")
	u.fill("Reason", "a new provider")
	u.click("Pause all")
	wait.Until(t, "both schedules are paused", func() bool {
		active, err := c.Triggers().List(t.Context(), api.TriggerList{Active: new(true)})
		return err == nil && len(active.Records) == 0
	})
	u.click("Timeline")
	u.sees("a new provider")
}

// A user finds, pauses and runs a schedule, and opens its run, with the keyboard.
func TestUseThePageWithTheKeyboard(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	trigger := must(c.Triggers().Create(patient(t), api.TriggerInput{Name: new("Yearly greeting"), CronSchedule: new("0 0 1 1 *"), Function: &api.RefInput{IDOrName: "greets"}}))(t)
	u := visit(t, p, "/")
	u.sees("Yearly greeting")
	u.press("/") // the timeline has no search field of its own
	u.find("field", "A name, a key")
	u.write("Yearly gr")
	u.sees("Yearly greeting")
	u.press("Enter")
	u.sees("Next 5 runs")
	u.press("p")
	u.sees("Reason")
	u.screenshot("pause")
	u.press("Tab")
	u.write("holidays")
	u.press("Enter")
	wait.Until(t, "the schedule is paused", func() bool {
		now, err := c.Triggers().Get(t.Context(), trigger.ID)
		return err == nil && !bool(now.Active)
	})
	u.click("Schedules")
	u.sees("Last 12 runs", "paused: holidays")
	u.press("j", "r")
	u.sees("Run Yearly greeting now?")
	u.press("Ctrl Enter")
	u.sees("1 run, 0 failed")
	u.press("Ctrl k")
	u.find("field", "A name, a key")
	u.write("Runs")
	u.press("Enter")
	u.sees(`{"greeted":"nobody"}`)
	u.press("j", "Enter")
	u.sees("hello nobody")
}

// The page of a node shows that another member was killed, and goes on to show new runs.
func TestThePageWorksWhileAMemberIsDown(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3)
	m.Start()
	c := m.Client(api.Admin)
	createGreets(t, c)
	u := visit(t, m.Nodes[0], "/cluster")
	u.sees("3 of 3 nodes", "n3")
	m.Nodes[2].Kill()
	u.sees("2 of 3 nodes")
	u.screenshot("member lost")
	must(c.Items().Create(patient(t), api.ItemInput{Name: new("after the loss"), Function: &api.RefInput{IDOrName: "greets"}, RunDateTime: new("2020-01-01T00:00:00Z"), Wait: longest}))(t)
	u.click("Runs")
	u.sees("after the loss", "Completed")
	m.Nodes[2].Start()
	u.sees("3 of 3 nodes")
}
