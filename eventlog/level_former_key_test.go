package eventlog_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

func TestFormerKeysWaitForTheUpgrade(t *testing.T) {
	for changes, waits := range map[string]bool{`{"key":"b"}`: false, `{"key":"b","former_keys":[{"key":"a"}]}`: true} {
		e := eventlog.Event{Entity: eventlog.EntityRule, Data: &eventlog.Updated{Changes: []byte(changes)}}
		if got := e.Level() == eventlog.LevelSafeDefaults; got != waits {
			t.Errorf("%s has the level %d", changes, e.Level())
		}
	}
}
