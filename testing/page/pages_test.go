package page_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

// axe is a script that checks accessibility. `make ui` installs it.
const axe = "../../node/web/ui/node_modules/axe-core/axe.min.js"

// longName is the name of a function that is wider than a phone.
const longName = "Colours of the terminal, on letters and on grounds, as old programs print them"

// coloursCode prints letters and grounds in all colours of a terminal, and more lines than the page shows at once.
const coloursCode = `def execute(current_user, **kwargs):
    print(*(f"\033[{n}mcolour {n}\033[0m" for n in [*range(1, 10), *range(30, 38), *range(40, 48), *range(90, 98), *range(100, 108)]))
    for n in range(1001):
        print("row", n)
`

// coversMarks tells whether marks of runs that have ended, or of those that are due, lie on each other.
const coversMarks = `[...document.querySelectorAll(".tl svg")].some(row => {
	const marks = [...row.querySelectorAll("rect:not(.live, .failed)")].map(mark => ({ x: mark.x.baseVal.value, end: mark.x.baseVal.value + mark.width.baseVal.value }))
	return marks.sort((a, b) => a.x - b.x).some((mark, n) => n && mark.x < marks[n - 1].end - 0.1)
})`

// Every page passes the accessibility checks in light and dark colours and on a phone, and never scrolls
// sideways. Each mark of the timeline can be seen.
func TestEveryPageIsAccessible(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	must(c.Functions().Update(patient(t), api.FunctionInput{ID: "greets", Timeout: new("2h")}))(t) // a busy machine outlasts the default
	trigger := must(c.Triggers().Create(patient(t), api.TriggerInput{Name: new("Every second"), CronSchedule: new("* * * * * *"), Function: &api.RefInput{IDOrName: "greets"}}))(t)
	item := must(c.Items().Create(patient(t), api.ItemInput{Name: new("Fails"), Function: &api.RefInput{IDOrName: "greets"}, Data: []byte(`{"name": "bad"}`), RunDateTime: new("2020-01-01T00:00:00Z"), Wait: longest}))(t)
	deleted := must(c.Triggers().Create(patient(t), api.TriggerInput{Name: new("Yesterday's"), CronSchedule: new("0 0 1 1 *"), Function: &api.RefInput{IDOrName: "greets"}}))(t)
	must(c.Triggers().Delete(patient(t), api.Delete{ID: deleted.ID}))(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new(longName), Code: new(coloursCode)}))(t)
	colours := must(c.RunFunction(patient(t), api.Call{ID: longName, Wait: longest}))(t)
	must(c.RunFunction(patient(t), api.Call{ID: "greets", Data: []byte(`{"name": "while others wait", "takes": 3600}`)}))(t)
	rule := createRule(t, c, `{"name": "Follow up", "subject": "crm.lead.created", "key": "lead/{{ event.id }}", "after": "1d", "function": "greets", "cancel_on": [{"subject": "crm.lead.closed"}]}`)
	send(t, c, "crm.lead.created", `{"id": 42}`)
	send(t, c, "crm.lead.created", `{}`)
	drip := createAutomation(t, c, `{"name": "Drip", "steps": [{"name": "hello", "function": "greets", "each": "data.missing", "continue_on_error": true}, {"name": "reply", "wait": {"signal": ["replied"]}}]}`)
	waits := must(c.RunAutomation(patient(t), api.Call{ID: drip.ID}))(t)
	sendChord(t, c, 13)
	checker, err := os.ReadFile(axe)
	if err != nil {
		cluster.Missing(t, err)
	}
	u := visit(t, p, "/")
	for path, shows := range map[string]string{
		"/": "hello while others wait", "/schedules": "Every second", "/schedules/" + trigger.ID: "Last runs", "/schedules?new=1": "Next 5 runs", "/schedules?deleted=1": "Yesterday's",
		"/items": "Fails", "/items/" + item.ID: "this name is taken", "/items?new=1": "What runs", "/items?import=1": "CSV or Excel file", "/runs": "Completed", "/runs/" + item.Run: "hello bad", "/runs/" + colours.ID: "more lines",
		"/functions": "greets", "/functions/" + item.Function.ID: "Test run", "/functions?new=1": "Create", "/audit?entity=item": "Fails", "/cluster": "local", "/users": "superuser",
		"/executors": "Stored functions", "/executors/local": "hello while others wait",
		"/queues": "Backlog", "/queues/default": "Backlog",
		"/rules": "Last error", "/rules/" + rule.ID: "lead/42", "/rules?new=failures": "Slack…",
		"/runs/" + waits.ID: "Skip the wait…", "/runs/" + chordID: "10 more", "/automations/" + drip.ID + "?edit=1": "for each of data.missing",
	} {
		for _, scheme := range []string{"light", "dark", "phone"} {
			width := int64(1280)
			if scheme == "phone" {
				width = 390
			}
			u.resize(width, 900, false)
			u.setColorScheme(strings.Replace(scheme, "phone", "light", 1))
			u.run(chromedp.Navigate("http://" + p.HTTP + path))
			u.sees(shows)
			wait.Until(t, path+" is loaded", func() bool { return !u.shows("text", "Loading…") })
			u.screenshot(scheme + strings.NewReplacer("/", "-", "?", "-").Replace(strings.Split(path, "_")[0]))
			u.run(chromedp.Evaluate[chromedp.Void](string(checker)))
			violations := u.get(chromedp.Evaluate[[]string](
				`axe.run().then(found => found.violations.map(v => v.id + ": " + v.help + ": " + v.nodes.map(n => n.html).slice(0, 3).join(" ")))`,
				chromedp.EvalAwaitPromise))
			for _, violation := range violations {
				t.Errorf("%s, %s: %s", path, scheme, violation)
			}
			wider := u.get(chromedp.Evaluate[bool](`document.documentElement.scrollWidth > innerWidth`))
			covered := u.get(chromedp.Evaluate[bool](coversMarks))
			if wider {
				t.Errorf("%s, %s: the page scrolls sideways", path, scheme)
			}
			if covered {
				t.Errorf("%s, %s: a mark of the timeline covers another one", path, scheme)
			}
		}
	}
}

// The page shows times in the time zone of the browser. Yesterday lasts from midnight to midnight there.
func TestTimesAreInTheZoneOfTheBrowser(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	must(c.Triggers().Create(patient(t), api.TriggerInput{Name: new("Noon in Berlin"), CronSchedule: new("0 11 1 1 *"), StartsAt: new("2100-01-01T00:00:00Z"), Function: &api.RefInput{IDOrName: "greets"}}))(t)
	u := visit(t, p, "/schedules")
	u.sees("1 Jan 2100, 12:00")
	u.setZone("America/New_York")
	u.run(chromedp.Reload())
	u.sees("1 Jan 2100, 06:00", "Times in America/New York")
	u.click("Runs")
	u.evaluate(`window.fetch = (fetch => (url, init) => { if (url.endsWith("/run/list")) window.asked = JSON.parse(init.body); return fetch(url, init) })(fetch)`, nil)
	u.choose("Time", "Yesterday")
	u.until("the page asks for the runs of yesterday", `(({ due_after: since, due_before: until }) => until && Date.now() - new Date(until) < 90000000 && new Date(until).getHours() === 0 &&
		+new Date(since) === new Date(until).setDate(new Date(until).getDate() - 1))(window.asked ?? {})`)
}

// A page of another site in the same browser cannot read or change data of Belfry.
func TestOtherSitesCannotReadOrChangeData(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	attack := fmt.Sprintf(`<!doctype html><title>…</title><form id="f" method="post" enctype="text/plain" action="http://%[1]s/api/user/create" target="i"><input name='{"id":"form","x":"' value='"}'></form><iframe name="i"></iframe>
<script>
const body = id => JSON.stringify({id})
const at = "http://%[1]s/api/user/create"
document.getElementById("f").submit()
Promise.allSettled([
  fetch(at, {method: "POST", mode: "no-cors", body: body("plain")}),
  fetch(at, {method: "POST", body: body("cors"), headers: {"Content-Type": "application/json"}}),
  fetch("http://%[1]s/status").then(r => r.text()).then(text => { document.title = "read " + text }),
  new Promise(done => { const s = new EventSource("http://%[1]s/api/changes"); s.onmessage = () => { document.title = "read events"; done() }; s.onerror = done }),
]).then(() => { document.body.insertAdjacentHTML("beforeend", "<p>attacked</p>") })
</script>`, p.HTTP)
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(attack)) }))
	t.Cleanup(site.Close)
	u := visit(t, p, "/")
	u.run(chromedp.Navigate(site.URL))
	u.sees("attacked")
	title := u.get(chromedp.Title())
	if title != "…" {
		t.Errorf("the other site %s", title)
	}
	for _, id := range []string{"form", "plain", "cors"} {
		refused := new(api.Error)
		if _, err := c.Users().Get(t.Context(), id); !errors.As(err, &refused) || refused.Code != api.NotFound {
			t.Errorf("the request of the other site for user %q: got %v, want no such user", id, err)
		}
	}
	wait.Until(t, "the node still serves its own page", func() bool {
		answer, err := http.Get("http://" + p.HTTP)
		return err == nil && answer.Body.Close() == nil && answer.StatusCode == http.StatusOK
	})
}
