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

	u = visit(t, p, "/items/"+item.ID)
	u.sees("its function is paused", "America/Chicago")
	u.screenshots("item")

	u.click("Move…")
	u.choose("Time zone", "Tokyo")
	u.click("Move")
	u.click("Run it at once") // the same time of day has passed in Tokyo
	u.sees("Asia/Tokyo")

	u.click("Resume the function…")
	u.click("Resume")
	u.hears("greets is resumed")
}
