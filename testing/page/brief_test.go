package page_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestListsShowAllRowsOfLargeRecords(t *testing.T) {
	p, c := startNode(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("echo"), Code: new("def execute(current_user, text, **kwargs): return text")}))(t)
	for n := range 6 {
		data := api.JSON(map[string]string{"text": fmt.Sprintf("report %d %s", n, strings.Repeat("x", 200_000))})
		must(c.Items().Create(patient(t), api.ItemInput{
			Name: new(fmt.Sprint("large ", n)), Function: &api.RefInput{IDOrName: "echo"}, After: new("1ms"), Data: data, Wait: longest,
		}))(t)
	}

	u := visit(t, p, "/runs")
	u.sees("large 0", "large 5", `"report 0 xxx`)
	u.click("Scheduled items")
	u.sees("Cancel all that match", "large 0", "large 5", `"report 0 xxx`)

	u.fill("Name or any text", "report 3")
	u.sees("1 found in 6 searched")
}
