package eventlog_test

import (
	"testing"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

func TestCancelOnPruneWaitsForTheUpgrade(t *testing.T) {
	lastRelease := eventlog.Type("belfry.run.work_copied").Level()
	created := &eventlog.RuleCreated{Spec: eventlog.RuleSpec{CancelOnPrune: true}}
	updated := &eventlog.Updated{Changes: jsontext.Value(`{"cancel_on_prune":true}`)}

	for _, p := range []payloadOf{{eventlog.EntityRule, created}, {eventlog.EntityRule, updated}} {
		if e := sample(0, p); e.Level() <= lastRelease {
			t.Errorf("%+v: got level %d, want more than %d", e.Data, e.Level(), lastRelease)
		}
	}
}
