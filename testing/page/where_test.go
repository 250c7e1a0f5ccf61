package page_test

import (
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

// A user finds the item and the run of a person by a field of their data. The page does not offer to change all that match.
func TestSearchByAFieldOfTheData(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	for _, name := range []string{"Ann", "Bob"} {
		must(c.Items().Create(patient(t), api.ItemInput{
			Name: new("Mail to " + name), Function: &api.RefInput{IDOrName: "greets"}, After: new("1ms"), Data: []byte(`{"name": "` + name + `"}`), Wait: longest,
		}))(t)
	}
	u := visit(t, p, "/items")
	u.sees("Mail to Ann", "Mail to Bob", "Cancel all that match")
	u.fill("Name or any text", "name=Ann")
	u.sees("1 found in 2 searched", "Mail to Ann")
	if u.shows("control", "Cancel all that match…") {
		t.Error("the page offers to cancel all that match")
	}
	u.screenshot("items")
	u = visit(t, p, "/runs?name=name%3DBob")
	u.sees("1 found in 2 searched", "Mail to Bob")
	u.fill("Name or any text", "name=Eve")
	u.sees("0 found in 2 searched", "No run matches.")
}
