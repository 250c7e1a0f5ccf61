package eventlog_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

func TestTheKeyOfAScheduleWaitsForTheUpgrade(t *testing.T) {
	for key, waits := range map[string]bool{"": false, "customer/42": true} {
		e := eventlog.Event{Entity: eventlog.EntityTrigger, Data: &eventlog.TriggerCreated{TriggerSpec: eventlog.TriggerSpec{Key: key}}}
		if got := e.Level() == eventlog.LevelSafeDefaults; got != waits {
			t.Errorf("a schedule with the key %q has the level %d", key, e.Level())
		}
	}
}
