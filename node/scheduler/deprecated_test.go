package scheduler_test

import (
	"crypto/sha256"
	"encoding/binary"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

func TestAnswersNameStoredCommits(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.createFunction("hello", "code")
		var seen uint64
		request := h.once("request", "item")
		request.View = func(s *projection.State) { seen = s.Job(eventlog.PrefixItem + "item").Seq }

		first, err := h.Do(withTimeout(t), request)
		stored := h.LastSeq()
		if err != nil || first.Open.Seq(seen) != stored {
			t.Errorf("the view saw commit %d, %v, want %d", first.Open.Seq(seen), err, stored)
		}

		duplicate, err := h.Do(withTimeout(t), request)
		if err != nil || !slices.Equal(duplicate.Commits(), []uint64{stored}) {
			t.Errorf("the duplicate has the commits %v, %v, want %d", duplicate.Commits(), err, stored)
		}
	})
}

func TestPinnedVersionHasTheCodeOfItsTime(t *testing.T) {
	events := []eventlog.Event{
		{Entity: eventlog.EntityFunction, Revision: 1, Data: &eventlog.FunctionCreated{FunctionSpec: eventlog.FunctionSpec{Version: 1, Code: "one"}}},
		{Entity: eventlog.EntityFunction, Revision: 2, Data: &eventlog.Updated{Changes: []byte(`{"description":"d"}`)}},
		{Entity: eventlog.EntityFunction, Revision: 3, Data: &eventlog.Updated{Changes: []byte(`{"version":2,"code":"two"}`)}},
	}
	pinned := func(version int) (projection.Record, error) {
		job := &projection.Job{Live: &projection.LiveJob{Progress: &projection.Progress{Version: version}}}
		return scheduler.PinnedVersion(job, events, []uint64{1, 2, 3})
	}

	for version, want := range map[int]string{1: "one", 2: "two"} {
		if got, err := pinned(version); err != nil || got.(*projection.Function).Code != want {
			t.Errorf("version %d: got %+v, %v, want the code %q", version, got, err, want)
		}
	}
	if _, err := pinned(3); err == nil {
		t.Error("got a version that the function never had")
	}
}

func TestRememberedReadsOnlyAWholeSnapshotOfItsStream(t *testing.T) {
	whole, _ := cbor.Marshal(map[int]any{2: "stream"})
	for n, partition := range scheduler.Sections() {
		numbers, _ := binary.Append(nil, binary.BigEndian, []int64{int64(partition), int64(n)})
		section, _ := cbor.Marshal(map[int]any{1: partition, 2: n, 3: sha256.Sum256(numbers)})
		whole = append(whole, section...)
	}

	for name, test := range map[string]struct {
		content []byte
		stream  string
		want    uint64
	}{
		"whole":          {whole, "stream", 64},
		"truncated":      {whole[:len(whole)-1], "stream", 0},
		"another stream": {whole, "other", 0},
	} {
		file := filepath.Join(t.TempDir(), "snapshot")
		os.WriteFile(file, test.content, 0o600)
		if got := scheduler.Remembered(file, test.stream); got != test.want {
			t.Errorf("%s: got %d, want %d", name, got, test.want)
		}
	}
}
