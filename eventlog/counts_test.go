package eventlog_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

// Readers leap over such events, so an item with a full list of origins keeps a short history.
func TestWhichUpdatesOnlyCount(t *testing.T) {
	for changes, want := range map[string]bool{
		`{"count":2}`:                                         true,
		`{"count":2,"origins_left_out":1}`:                    true,
		`{"count":2,"origins":["schedule a"]}`:                false,
		`{"count":2,"led_by":["rul_1"],"origins_left_out":1}`: false,
	} {
		e := eventlog.Event{Data: &eventlog.Updated{Changes: []byte(changes)}}
		if got := e.OnlyCounts(); got != want {
			t.Errorf("%s: got %v, want %v", changes, got, want)
		}
	}
}
