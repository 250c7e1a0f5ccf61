package page_test

import (
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestPauseAFunctionAndResumeItFromABlockedItem(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)

	u := visit(t, p, "/functions")
	u.click("greets")
	u.click("Pause…")
	u.fill("Reason", "the bank is down")
	u.screenshots("question")
	u.press("Enter")
	u.sees("Paused by admin", "the bank is down")
	u.screenshots("function")

	item := must(c.Items().Create(patient(t), api.ItemInput{
		Name: new("Reminder"), After: new("0s"), TimeZone: new("America/Chicago"), Function: &api.RefInput{IDOrName: "greets"},
	}))(t)
	u.inNewTab("/items/"+item.ID, func(tab *user) {
		tab.sees("its function is paused", "America/Chicago")
		tab.screenshots("item")

		tab.click("Move…")
		tab.choose("Time zone", "Tokyo")
		tab.click("Move")
		tab.sees("Asia/Tokyo")

		tab.click("Resume the function…")
		tab.click("Resume")
		tab.hears("greets is resumed")
	})
}
