package command_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
)

// The service checks the code that Function returns.
func TestAnUpdateShowsTheCodeThatFollowsTheNameOfAHandler(t *testing.T) {
	body := command.ReadBody([]byte(`{"id":"fun_1","on_failure":"release","code":"new"}`))

	update, err := command.NewUpdate(command.By{}, eventlog.EntityFunction, body, "")

	if got := update.Function(eventlog.FunctionSpec{Code: "old"}).Code; err != nil || got != "new" {
		t.Errorf("got the code %q and %v, want new", got, err)
	}
}
