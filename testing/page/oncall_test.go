package page_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// fails creates runs that fail with one error, each about another customer.
func fails(t *testing.T, c *client.Client, function, problem string, runs int) {
	t.Helper()
	code := fmt.Sprintf("def execute(current_user, **kwargs):\n    raise ValueError(f\"customer {kwargs['customer']} %s\")\n", problem)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: &function, Code: &code}))(t)
	for n := range runs {
		must(c.RunFunction(patient(t), api.Call{ID: function, Data: fmt.Appendf(nil, `{"customer": %d}`, n), Wait: longest}))(t)
	}
}

const screen = 844 // its height, in pixels

// The person on call sees at once what failed and why, drops what does not matter, and repeats the rest: five clicks, and
// no scrolling before the first.
func TestThePersonOnCall(t *testing.T) {
	p, c := startNode(t)
	for size, width := range map[string]int64{"wide": 1400, "phone": 390} {
		t.Run(size, func(t *testing.T) {
			bills, mail := "bills "+size, "mail "+size
			fails(t, c, bills, "has no address", 3)
			fails(t, c, mail, "has left", 2)
			u := visit(t, p, "/")
			u.resize(width, screen, size == "phone")
			u.sees("customer 2 has no address", "3 runs", "customer 1 has left", "2 runs")
			bottom := u.get(chromedp.Evaluate[float64](`Math.max(...[...document.querySelectorAll(".failure button")].map(b => b.getBoundingClientRect().bottom + scrollY))`))
			if bottom > screen {
				t.Errorf("the failures end at %g, so one has to scroll", bottom)
			}
			u.screenshot("first")
			u.setColorScheme("dark")
			u.screenshot("dark")

			u.click("Resolve: " + mail)
			u.sees("1 failure resolved")
			good := "def execute(current_user, **kwargs): pass"
			must(c.Functions().Update(patient(t), api.FunctionInput{ID: must(c.Functions().Get(patient(t), bills))(t).ID, Code: &good}))(t)
			u.click("Rerun… " + bills)
			u.sees("Rerun 3 failed runs?")
			u.click("Rerun")
			u.sees("3 reruns started")
			u.click("Close")
			u.sees("Nothing needs attention.")
			u.click("1 failure resolved")
			u.screenshot("done")
			u.click("Reopen")
			u.find("control", "Resolve: "+mail)
			u.click("2 runs")
			u.sees("With the same error")
			u.find("text", "2 runs")
			u.screenshot("runs")
			must(c.Functions().Delete(patient(t), api.Delete{ID: mail}))(t) // its failures need no attention any more
		})
	}
}

// skipToNoonAfter sets the page's clock to noon of the day after a time. Adding 24 hours would miss that day just after
// midnight, and around a change to or from summer time.
func (u *user) skipToNoonAfter(at time.Time) {
	u.t.Helper()
	u.evaluate(fmt.Sprintf(`{
		const at = new Date(%d)
		const now = Date.now
		const skipped = new Date(at.getFullYear(), at.getMonth(), at.getDate() + 1, 12) - now()
		Date.now = () => now() + skipped
	}`, at.UnixMilli()), nil)
}

// Each failure stays in its row while the page is open, also when a day ends. Otherwise a click on "Resolve" could hit
// the next failure.
func TestFailuresKeepTheirPlaces(t *testing.T) {
	p, c := startNode(t)
	fails(t, c, "mail", "has left", 2)
	fails(t, c, "bills", "has no address", 1)
	fails(t, c, "export", "has no orders", 2)
	u := visit(t, p, "/?hours=168")
	places := func() string {
		return u.get(chromedp.Evaluate[string](`[...document.querySelectorAll(".failure > a")].map(row => row.textContent + " " + (row.getBoundingClientRect().top + scrollY)).join(", ")`))
	}
	u.resize(390, screen, true)
	u.sees("5 failed") // it stands above the rows
	for _, name := range []string{"export", "bills", "mail"} {
		u.find("control", "Resolve: "+name)
	}
	before := places()
	u.skipToNoonAfter(must(c.Failures(patient(t), api.Failures{}))(t).Failures[0].First.Std())
	u.sees("2 runs since yesterday")
	if now := places(); now != before {
		t.Errorf("after midnight, the rows are at %s, want %s", now, before)
	}
	must(c.RunFunction(patient(t), api.Call{ID: "mail", Data: []byte(`{"customer": 7}`), Wait: longest}))(t)
	u.sees("customer 7 has left", "3 runs")
	if now := places(); now != before {
		t.Errorf("after mail has failed again, the rows are at %s, want %s", now, before)
	}
	at := u.click("Resolve: bills")
	u.until("resolved by admin", `document.body.innerText.includes("resolved by admin")`) // this does not scroll
	u.run(chromedp.MouseClickXY(at.X, at.Y))                                              // once more, out of impatience
	u.screenshot("done")
	if now := places(); now != before {
		t.Errorf("after somebody is done with bills, the rows are at %s, want %s", now, before)
	}
	u.click("Undo: resolve bills")
	u.find("control", "Resolve: bills")
	if left := must(c.Failures(patient(t), api.Failures{}))(t); len(left.Failures) != 3 {
		t.Errorf("the failures are %v, want all three", left.Failures)
	}
}

// Two people want to run the same failures again. The second one learns who has done it, and nothing runs a third time.
func TestTwoPeopleRunFailedRunsAgain(t *testing.T) {
	p, c := startNode(t)
	fails(t, c, "bills", "has no address", 2)
	u := visit(t, p, "/")
	u.click("Rerun… bills")
	u.sees("Rerun 2 failed runs?", "bills failed with ValueError: customer 1 has no address")
	u.screenshot("asked")
	must(c.Users().Create(patient(t), api.UserInput{ID: "ann"}))(t)
	must(p.Client("ann").RetryRuns(patient(t), api.RetryMany{RunList: api.RunList{Status: api.Failed}, RunAs: "ann"}))(t)
	untilFailed(t, c, 4) // the repetitions, too
	u.click("Rerun")
	u.sees("Nothing is left to rerun", "ann has already rerun them")
	u.screenshot("told")
	u.click("Show the new runs")
	u.sees("Reruns of one batch", "2 runs")
	if runs := must(c.CountRuns(patient(t), api.RunList{}))(t).Count; runs != 4 {
		t.Errorf("there are %d runs, want 4", runs)
	}
}
