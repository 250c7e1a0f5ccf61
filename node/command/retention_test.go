package command_test

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

const ninetyDays = eventlog.Duration(90 * 24 * time.Hour)

func onDay(day int) eventlog.Time {
	return eventlog.TimeOf(time.Date(2026, 1, 1+day, 0, 0, 0, 0, time.UTC))
}

// markedDaily returns a history of 1 GiB a day, which has a mark for each day from the first one on.
func markedDaily(first, last int) projection.History {
	h := projection.History{First: projection.Mark{Time: onDay(0)}, Bytes: int64(last) << 30}
	for day := first; day <= last; day++ {
		h.Marks = append(h.Marks, projection.Mark{Seq: uint64(day), Time: onDay(day), Bytes: int64(day) << 30, Ripe: true})
	}
	return h
}

func TestThePreviewSaysWhatALateLimitDeletes(t *testing.T) {
	bySize := eventlog.HistoryLimits{KeepBytes: 50 << 30}
	byAge := eventlog.HistoryLimits{Keep: ninetyDays}

	pruned := markedDaily(1, 93)
	pruned.Limits = byAge
	pruned.AgeCutDue = eventlog.Duration(6 * 24 * time.Hour)

	behind := markedDaily(1, 100)
	behind.Marks[50].Time = onDay(-3000)

	for _, test := range []struct {
		name    string
		history projection.History
		limits  eventlog.HistoryLimits
		want    api.NextCut
	}{
		{"a size takes only what is beyond it", markedDaily(1, 60), bySize, api.NextCut{Before: onDay(10), Bytes: 10 << 30, At: onDay(60), Soon: true}},
		{"so does an age", markedDaily(1, 100), byAge, api.NextCut{Before: onDay(10), Bytes: 10 << 30, At: onDay(100), Soon: true}},
		{"also after a clock that was behind", behind, byAge, api.NextCut{Before: onDay(10), Bytes: 10 << 30, At: onDay(100), Soon: true}},
		{"an age pauses after a cut", pruned, byAge, api.NextCut{Before: onDay(9), Bytes: 9 << 30, At: onDay(99)}},
		{"an older log loses more", markedDaily(58, 60), bySize, api.NextCut{Before: onDay(58), Bytes: 58 << 30, At: onDay(60), Soon: true, Excess: 48 << 30}},
		{"or does so later", markedDaily(45, 46), bySize, api.NextCut{Before: onDay(45), Bytes: 45 << 30, Excess: 45 << 30}},
	} {
		got := command.PreviewHistory(test.history, test.limits, test.history.LastMark().Time, 10*time.Minute).NextCut
		if got == nil || *got != test.want {
			t.Errorf("%s: got %+v, want %+v", test.name, got, test.want)
		}
	}
}

func TestDailyMarksDoNotDelayThePadding(t *testing.T) {
	paddings := 0
	for day := 1; day <= 90; day++ {
		h := markedDaily(1, day)
		h.Limits.Keep = ninetyDays
		if _, padded := (command.Retention{History: &h, Now: onDay(day + 1)}).MarkDue(); padded {
			paddings++
		}
	}

	if paddings != 4 {
		t.Errorf("90 days have %d padded marks, want 4", paddings)
	}
}

func TestABurstEndsASectionWithinItsDay(t *testing.T) {
	for bytes, want := range map[int64]bool{1 << 30: false, 3 << 30: true} {
		h := markedDaily(1, 30)
		h.Bytes += bytes

		r := command.Retention{History: &h, Now: eventlog.TimeOf(onDay(30).Std().Add(time.Hour))}
		if got := r.SectionEnds(0); got != want {
			t.Errorf("after 30 GiB, a section of %d bytes ends: %t, want %t", bytes, got, want)
		}
	}
}
