package page_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
)

// The pages of a function and of a schedule tell how often their runs succeed and how long they take, also before the
// first run. A try and a repetition do not count.
func TestPagesTellHowOftenRunsSucceed(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	trigger := must(c.Triggers().Create(patient(t), api.TriggerInput{
		Name: new("Rarely"), CronSchedule: new("0 0 1 1 *"), Function: &api.RefInput{IDOrName: "greets"},
		StartsAt: new("2100-01-01T00:00:00Z"), // else it adds a run at New Year
	}))(t)
	u := visit(t, p, "/schedules/"+trigger.ID)
	u.sees("No run ended in this period.")
	must(c.RunTrigger(patient(t), api.TriggerRun{ID: trigger.ID, Wait: longest}))(t)
	u.sees("1 run succeeded. It took")
	u.screenshot("schedule")
	var failed api.Run
	for _, in := range []api.Call{{}, {Data: []byte(`{"name": "bad"}`), Try: true}, {Data: []byte(`{"name": "bad"}`)}} {
		in.ID, in.Wait = "greets", longest
		failed = must(c.RunFunction(patient(t), in))(t)
	}
	must(c.RetryRun(patient(t), api.Call{ID: failed.ID, Wait: longest}))(t)
	must(c.Items().Create(patient(t), api.ItemInput{Name: new("Later"), Function: &api.RefInput{IDOrName: "greets"}, RunDateTime: new(time.Now().Add(time.Hour).Format(time.RFC3339))}))(t)
	function := "/functions/" + trigger.Function.ID
	u.run(chromedp.Navigate("http://" + p.HTTP + function))
	u.sees("67 % of 3 runs succeeded, 1 failed. A run typically takes")
	u.screenshot("function")
	u.setColorScheme("dark")
	u.screenshot("dark")

	// Each number is a link to as many records.
	for _, number := range []struct{ path, link, lists string }{
		{function, "1 failed", "1 run"},
		{function, "3 runs", "3 runs"},
		{function, "1 schedule", "1 schedule, next runs in Berlin time"},
		{"/", "3 failed", "3 runs"},
		{"/", "5 runs", "5 runs"},
		{"/", "1 item", "1 item"},
		{"/functions", "1 queued item", "1 item"},
	} {
		u.run(chromedp.Navigate("http://" + p.HTTP + number.path))
		u.click(number.link)
		u.until(fmt.Sprintf("%q of %s opens %s", number.link, number.path, number.lists), fmt.Sprintf(`document.querySelector("main h1 + .soft")?.textContent === %q`, number.lists))
		u.screenshot(number.link)
	}
}
