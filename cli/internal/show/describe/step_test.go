package describe_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/show/describe"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func TestStepsSayThatAMessageHasAnswered(t *testing.T) {
	for want, rule := range map[string]eventlog.Ref{
		"yes from a message through rule replies 7": {ID: "rul_1", Name: "replies"},
		"yes from a message through rule rul_1 7":   {ID: "rul_1"},
		"yes from a message 7":                      {},
	} {
		step := eventlog.RunStep{Kind: eventlog.StepWaitFor, Signal: "yes", FromRule: rule, Result: []byte(`{"user":"belfry","data":7}`)}

		got := describe.Steps(api.Run{Steps: []api.RunStep{{Status: api.Completed, RunStep: step}}})
		if !strings.Contains(got, want) {
			t.Errorf("got\n%s\nwant %q", got, want)
		}
	}
}
