package page_test

import (
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestTheRunOfAnAutomationShowsItsWarnings(t *testing.T) {
	n := startClosed(t)
	n.ask("secret.set", `{"name": "TOKEN", "value": "tok_8f3k29dj47slq1"}`)
	n.ask("function.create", `{"name": "export", "env": ["TOKEN"], "code": "import os\ndef execute(current_user, **data): return {'url': os.environ['TOKEN']}"}`)
	n.ask("automation.create", `{"name": "Load", "steps": [
		{"name": "first", "function": "export"}, {"name": "next", "function": "export", "data": {"all": "{{ steps.first.result }}"}}]}`)
	run := n.ask("automation.run", `{"id": "Load", "wait": "1m"}`).ID

	u := visit(t, n.Process, "/runs/"+run)
	u.logIn(api.Admin, n.token)
	u.sees("passes on *** in steps.first.result.url")
}
