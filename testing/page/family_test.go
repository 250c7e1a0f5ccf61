package page_test

import (
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

const chordID = "5d1f0c1e-7a52-4a0b-9f43-2c8e6b1d7a90"

// sendChord stores the members of a chord, as Celery would. They stay queued, and have the keys part-N/1.
func sendChord(t *testing.T, c *client.Client, size int) {
	t.Helper()
	task := eventlog.Task{Name: "shop.part", Module: "shop"}
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: &task.Name, Task: &task}))(t)

	for n := range size {
		id := fmt.Sprint("part-", n)
		data := fmt.Sprintf(`{"row":%d,"_celery":{"id":%q,"headers":{"group":%q,"group_index":%[1]d},
			"canvas":{"chord":{"task":"shop.total","options":{"task_id":"total"}}}}}`, n, id, chordID)

		must(c.Items().Create(patient(t), api.ItemInput{
			Name: &id, Key: new(id + "/1"), After: new("1h"), Function: &api.RefInput{IDOrName: task.Name}, Data: jsontext.Value(data),
		}))(t)
	}
}

func TestAChordIsFoundByItsIDAndEachMemberCanBeReached(t *testing.T) {
	p, c := startNode(t)
	sendChord(t, c, api.LineagePageSize+10)

	u := visit(t, p, "/runs?text="+chordID)
	u.click("A chord of 60")
	u.sees("60 queued", "To come", "shop.total")

	u.click("57 more")
	u.sees("Page 1 of 2", "shop.part(row=52)")
	u.click("Next page")
	u.sees("Page 2 of 2", "shop.part(row=59)")
	u.fitsAPhone("chord")

	must(c.CancelItem(patient(t), api.Cancel{Key: "part-30/1"}))(t)
	u.sees("1 canceled, 59 queued", "Will not run")

	u.click("shop.part(row=59)")
	u.sees("this item", "Chord of 60")

	u.press("Ctrl k")
	u.write(chordID)
	u.sees("A chord of 60")
}

func TestTheIDOfAnEndedItemLeadsToItsRun(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	in := api.ItemInput{Name: new("Offer"), After: new("0s"), Function: &api.RefInput{IDOrName: "greets"}}
	item := must(c.Items().Create(patient(t), in))(t)

	u := visit(t, p, "/runs?status=Completed")
	u.lists(1)

	u.run(chromedp.Navigate("http://" + p.HTTP + "/runs/" + item.ID))
	u.sees("hello nobody")
}

func TestAChordThatPollsIsFoldedAndFinishedByItsMember(t *testing.T) {
	p, c := startNode(t)
	if err := exec.Command(celeryPython, "-c", "import celery, sqlalchemy").Run(); err != nil {
		cluster.Missing(t, fmt.Errorf("%s cannot import Celery and SQLAlchemy: %w", celeryPython, err))
	}

	dir := t.TempDir()
	settings := filepath.Join(dir, "settings.env")
	write := func(name, text string) error { return os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600) }
	err := errors.Join(os.CopyFS(dir, os.DirFS("testdata/polled")), write("settings.env", "PYTHONPATH="+dir), write("broker", strings.Replace(p.URL, "nats:", "belfry:", 1)))
	if err != nil {
		t.Fatal(err)
	}

	if _, errs, status := p.Belfry("apply", dir, "--python", celeryPython); status != 0 {
		t.Fatal(errs)
	}
	p.AppExecutor("shop", "shop", "--python", celeryPython, "--env-file", settings).Start()

	must(c.RunFunction(patient(t), api.Call{ID: "shop.begin", Data: []byte(`{"number": 4711}`), Wait: longest}))(t)
	wait.Until(t, "the chord has polled twice", func() bool {
		polls := api.RunList{Function: &api.RefInput{IDOrName: "celery.chord_unlock"}, Status: api.Completed}
		return must(c.CountRuns(patient(t), polls))(t).Count >= 2
	})

	u := visit(t, p, "/runs")
	u.lists(2)
	u.fill("Name or any text", "4711")
	u.sees("3 found")
	u.click("Scheduled items")
	u.sees("2 items, 1 queued")
	u.click("Timeline")
	u.sees("Nothing needs attention.")

	u.click("Scheduled items")
	u.click(`shop.pack(order=4711, part="lamp")`)
	u.sees("Chord of 2", " polls", "To come")
	u.screenshot("family")
	u.click("Run now…")
	u.click("Run now")
	u.sees("no lamp in stock", "Will not run")

	u.click("Timeline")
	u.click(`Rerun… shop.pack(order=4711, part="lamp")`)
	u.sees(`Rerun shop.pack(order=4711, part="lamp")`) // and not its task id
	u.press("Escape")
	if err := write("in stock", ""); err != nil {
		t.Fatal(err)
	}

	u.find("control", "Rerun its members… Unsent chord body shop.ship(order=4711)")
	u.screenshot("attention")
	u.click("Unsent chord body")
	u.click("Rerun its members…")
	u.sees("Rerun 1 failed run?", "the failed members are rerun")
	u.click("Rerun")
	u.click("Close")

	u.click("Runs")
	u.choose("Function", "shop.ship")
	u.sees("shipped desk and lamp")
	u.click("Timeline")
	u.sees("Nothing needs attention.")
	u.run(chromedp.Navigate("http://" + p.HTTP + "/runs?text=4711"))
	u.until("the member and the chord show their outcome", `document.querySelector("tbody")?.textContent.match(/FailedRerun: ✓Completed/g)?.length === 2`)
	u.screenshot("search")
}
