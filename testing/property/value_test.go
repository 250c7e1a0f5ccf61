package property

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/belfryhq/belfry/eventlog"
)

const day = 24 * time.Hour

func TestAnyDurationIsReadBack(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		want := eventlog.Duration(rapid.Int64Range(-1<<61, 1<<61).Draw(t, "duration"))
		if got, err := eventlog.ParseDuration(want.String()); err != nil || got != want {
			t.Fatalf("%s was read as %s, %v", want, got, err)
		}
	})
}

func TestAnySizeIsReadBack(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		want := eventlog.Size(rapid.Int64Range(0, 1<<62).Draw(t, "size"))
		if got, err := eventlog.ParseSize(want.String()); err != nil || got != want {
			t.Fatalf("%s was read as %s, %v", want, got, err)
		}
	})
}

func TestAnyTimeIsReadBack(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		want := eventlog.TimeOf(time.Unix(rapid.Int64Range(-1<<40, 1<<40).Draw(t, "second"), 999_999_999))
		text, err := want.MarshalText()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := time.Parse(eventlog.TimeLayout, string(text)); err != nil {
			t.Fatalf("%s is not in the layout: %v", text, err)
		}
		var got eventlog.Time
		if err := got.UnmarshalText(text); err != nil || got != want {
			t.Fatalf("%s was read as %d, %v, want %d", text, got, err, want)
		}
	})
}

// The delay never falls, and never exceeds MaxBackoff.
func TestAnyRetryDelayIsInBounds(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := eventlog.Retry{
			Backoff:    eventlog.Duration(rapid.Int64Range(0, int64(1000*day)).Draw(t, "backoff")),
			Multiplier: rapid.Float64Range(1, 1e6).Draw(t, "multiplier"),
			MaxBackoff: eventlog.Duration(rapid.Int64Range(0, int64(1000*day)).Draw(t, "max backoff")),
		}
		last := eventlog.Duration(0)
		for n := range rapid.IntRange(1, 2000).Draw(t, "attempts") {
			d := r.Delay(n + 1)
			if d < last || d > r.MaxBackoff {
				t.Fatalf("the delay after attempt %d is %s, want between %s and %s", n+1, d, last, r.MaxBackoff)
			}
			last = d
		}
	})
}

func TestATimeIsWrittenInTimeLayout(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		at := eventlog.TimeOf(time.UnixMilli(rapid.Int64Range(-1<<48, 1<<48).Draw(t, "milliseconds")))
		if got, _ := at.MarshalText(); string(got) != at.Std().Format(eventlog.TimeLayout) {
			t.Fatalf("got %s, want %s", got, at.Std().Format(eventlog.TimeLayout))
		}
	})
}
