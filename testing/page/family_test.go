package page_test

import (
	"encoding/json/jsontext"
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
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
	u.click("Open its run")
	u.sees("hello nobody")
}
