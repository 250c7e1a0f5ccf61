package page_test

import (
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestTheRunOfAnAutomationShowsItsWarnings(t *testing.T) {
	n := startClosed(t)
	n.ask("function.create", `{"name": "export", "code": "def execute(current_user, **data): return 'x' * 200_000"}`)
	n.ask("automation.create", `{"name": "Load", "steps": [{"name": "all", "function": "export", "each": "1..2"}]}`)
	run := n.ask("automation.run", `{"id": "Load", "wait": "1m"}`).ID

	u := visit(t, n.Process, "/runs/"+run)
	u.logIn(api.Admin, n.token)
	u.sees("the results of the last step are too large")
}
