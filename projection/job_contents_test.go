package projection

import (
	"reflect"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

// oneRow returns the same row for each key.
type oneRow struct {
	Reader
	value []byte
}

func (r oneRow) Get([]byte) ([]byte, error) { return r.value, nil }

func TestContentsFollowTheTagsOfARow(t *testing.T) {
	contents := Job{ID: "run_1", Counts: &Counts{Before: []uint64{7}}, Live: &LiveJob{
		ItemSpec:     eventlog.ItemSpec{Description: strings.Repeat("ü", 40_000), Data: []byte(`{"a":1}`)},
		CancelReason: "late", Modified: 1 << 41, Progress: &Progress{Steps: 2},
		Run: &Execution{
			Attempt: 300, UnstartedClaims: 24, Executor: "x1", Incarnation: "i1", Open: true, Error: &eventlog.Error{Type: "OSError"}, Result: []byte("5"),
			Ended: eventlog.Ended{Logs: []eventlog.LogLine{{Text: "one"}, {}}, LogsTruncated: true, Sandbox: eventlog.SandboxRestricted},
		},
	}}

	whole := contents.Copy()
	whole.Live.Priority = -500
	whole.Live.MessagePosition = 9
	whole.Live.LedBy = []string{"data", "run"}
	whole.Live.Run.Lateness = new(0.1)
	whole.Live.Run.Ended.ColdStart = &eventlog.ColdStart{Reason: "first"}

	empty := &Job{ID: "run_1", Live: new(LiveJob)}
	for stored, want := range map[*Job]*Job{&whole: &contents, empty: empty} {
		encoded, err := encoding.Marshal(stored)
		if err != nil {
			t.Fatal(err)
		}

		const stated = 1
		got := NewSnapshot(oneRow{value: append([]byte{stated}, encoded...)}).Contents(&Entry{Job: Job{ID: "run_1"}})
		if !reflect.DeepEqual(got, want) {
			t.Errorf("got %+.50v with %+v, want %+.50v with %+v", got.Live, got.Live.Run, want.Live, want.Live.Run)
		}
	}
}
