package page_test

import (
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
)

// A person limits a function, learns why an item waits, and pauses its group. Deleting the limit frees the item.
func TestALimitSaysWhyRunsWait(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	const shop = "<b>Ann's</b>"
	create := func(name string, in api.ItemInput) string {
		in.Name, in.Function, in.After = &name, &api.RefInput{IDOrName: "greets"}, new("0s")
		in.Data = []byte(`{"name": "` + shop + `"}`)
		return must(c.Items().Create(patient(t), in))(t).ID
	}

	u := visit(t, p, "/functions")
	u.click("greets")
	u.click("Set a limit")
	u.fill("Name", "Shop API")
	u.click("For each customer")
	u.fill("Starts per period in a group", "1")
	u.fill("Period in a group", "1h")
	u.click("Create")
	u.sees("a limit for groups needs “Group by”")
	u.fill("Group by", "data.name")
	u.screenshots("form")
	u.click("Create")
	u.sees("For each data.name, at most 1 start every hour")

	create("First", api.ItemInput{Wait: longest})
	create("Second", api.ItemInput{})
	late := create("Late", api.ItemInput{StartWithin: new("1s")})
	u.sees(shop, "rate limit of its group reached", "The last one starts")
	u.click("Pause the group " + shop)
	u.fill("Reason", "their maintenance")
	u.fillTime("until", "2100-01-01T09:00")
	u.click("Pause")
	u.sees("Paused groups", "paused the group “"+shop+"” until 1 Jan 2100, 09:00: their maintenance")
	u.screenshots("limit")

	u.click("Scheduled items")
	u.sees("Shop API: paused until 1 Jan 2100")
	u.screenshots("items")
	u.click("Second")
	u.sees("It is blocked because the limit Shop API is paused for the group “" + shop + "”")
	u.screenshots("item")
	u.click("Shop API")
	u.click("Resume the group")
	u.click("Resume")
	u.hears("The group is resumed")
	u.click("Pause a group…")
	u.fill("Group", " a\u202eb ")
	u.click("Pause")
	u.sees("paused the group “␣a‹U+202E›b␣”")
	u.click("Change")
	u.fill("Runs at once", "2")
	u.click("Save")
	u.sees("At most 2 runs at once", "0 of 2", "runs at once: none → 2")
	u.click("All limits")
	u.sees("1 limit")
	u.screenshots("list")

	u.run(chromedp.Navigate("http://" + p.HTTP + "/items/" + late))
	u.sees("it did not start in time")
	u.click("Functions")
	u.click("Limits")
	u.click("Shop API")
	u.click("Delete…")
	u.sees("Its 1 waiting run will start")
	u.click("Delete")
	u.hears("Shop API is deleted")
}
