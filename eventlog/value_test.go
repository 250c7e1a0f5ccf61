package eventlog_test

import (
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

const day = 24 * time.Hour

func TestDurationsAreReadAndWritten(t *testing.T) {
	for in, want := range map[string]struct {
		length  time.Duration
		written string
	}{
		"5m": {5 * time.Minute, "5m"}, "1h30m": {90 * time.Minute, "1h30m"}, "24h": {day, "24h"}, "90s": {90 * time.Second, "1m30s"},
		"3d": {3 * day, "72h"}, "2w": {14 * day, "336h"}, "1w3d12h": {10*day + 12*time.Hour, "252h"}, "1.5d": {36 * time.Hour, "36h"},
		"1d1h1m1s1ms": {day + time.Hour + time.Minute + time.Second + time.Millisecond, "25h1m1.001s"}, "0s": {0, "0s"}, "0": {0, "0s"}, "0d": {0, "0s"},
		"10m": {10 * time.Minute, "10m"}, "1h": {time.Hour, "1h"}, "20h": {20 * time.Hour, "20h"}, "100ms": {100 * time.Millisecond, "100ms"},
		"1h5s": {time.Hour + 5*time.Second, "1h0m5s"}, "1µs": {time.Microsecond, "1µs"}, "10s": {10 * time.Second, "10s"}, "1m0s": {time.Minute, "1m"},
		"-5m":     {-5 * time.Minute, "-5m"},
		"4 hours": {4 * time.Hour, "4h"}, "2 Days": {2 * day, "48h"}, "1 week": {7 * day, "168h"}, "1.5\u00a0hrs": {90 * time.Minute, "1h30m"},
		"3d 12h": {84 * time.Hour, "84h"}, " 5 m ": {5 * time.Minute, "5m"}, "30min": {30 * time.Minute, "30m"}, "80 ms": {80 * time.Millisecond, "80ms"},
		"1 hour and 30 minutes": {90 * time.Minute, "1h30m"}, "1 day, 2 hours, and 1 sec": {26*time.Hour + time.Second, "26h0m1s"}, "-2 hours": {-2 * time.Hour, "-2h"},
	} {
		got, err := eventlog.ParseDuration(in)
		if err != nil || time.Duration(got) != want.length || got.String() != want.written {
			t.Errorf("%s is %s (%d), %v, want %s", in, got, got, err, want.written)
		}
	}
	for _, in := range []string{
		"", " ", "5", "d", "w", "3x", "d3", "-3d", "3d-", "nand", "NaNw", "infd", "1e300d", "100000000000w", "9999999h", "five minutes", "5M",
		"1 month", "2 years", "5 M", "1,5 hours", "1,000 s", "1 30m", "1 hour 30", "1:30", "2 days ago", "2 working days", "1 hour and", "1 day -2 hours x",
	} {
		if got, err := eventlog.ParseDuration(in); err == nil || !strings.Contains(err.Error(), "1h30m") {
			t.Errorf("%q was read as %s, error %v; want an error with an example", in, got, err)
		}
	}
}

// A trigger stores this form of its interval.
func TestAShortDurationHasTheOrderThatAllReleasesRead(t *testing.T) {
	for in, want := range map[string]string{"12 hours and 1 day": "1d12h", "1d1d": "2d", "90 minutes": "90m", "soon": "soon"} {
		if got := eventlog.ShortDuration(in); got != want {
			t.Errorf("%q: got %q, want %q", in, got, want)
		}
	}
}

func TestSizesAreReadAndWritten(t *testing.T) {
	for in, want := range map[string]struct {
		bytes   int64
		written string
	}{
		"512MiB": {512 << 20, "512MiB"}, "1GiB": {1 << 30, "1GiB"}, "1024MiB": {1 << 30, "1GiB"}, "1GB": {1e9, "1000000000B"}, "1KB": {1000, "1000B"},
		"3KiB": {3072, "3KiB"}, "1025": {1025, "1025B"}, "7B": {7, "7B"}, "0": {0, "0B"}, "64 MiB": {64 << 20, "64MiB"}, "2MB": {2e6, "2000000B"}, "4096B": {4096, "4KiB"},
		"1.5TiB": {3 << 39, "1536GiB"}, "2TB": {2e12, "1953125000KiB"}, "50 GB": {5e10, "48828125KiB"}, "0.29KB": {290, "290B"},
	} {
		got, err := eventlog.ParseSize(in)
		if err != nil || int64(got) != want.bytes || got.String() != want.written {
			t.Errorf("%s is %s (%d), %v, want %s", in, got, got, err, want.written)
		}
	}
	for _, in := range []string{"", "MiB", "-1", "-1MiB", "1.5", "1.5B", "1.GiB", "1,5GiB", "-0.5GiB", "1.5e3GiB", "1.2.3GiB", "1mib", "1M", "1PiB", "9999999999GiB", "9223372036854775808", "x", "1 2B"} {
		if got, err := eventlog.ParseSize(in); err == nil || !strings.Contains(err.Error(), "512MiB") {
			t.Errorf("%q was read as %s, error %v; want an error with an example", in, got, err)
		}
	}
}

func TestTimesAreRead(t *testing.T) {
	for in, want := range map[string]string{
		"2025-06-15T15:06:40Z":             "2025-06-15T15:06:40.000Z",
		"2025-06-15T15:06:40.123Z":         "2025-06-15T15:06:40.123Z",
		"2025-06-15T15:06:40.123999999Z":   "2025-06-15T15:06:40.123Z", // rounded down
		"2025-06-15T17:06:40.5+02:00":      "2025-06-15T15:06:40.500Z",
		"1969-12-31T23:59:59.999999Z":      "1969-12-31T23:59:59.999Z",
		"2024-02-29T23:59:59-01:00":        "2024-03-01T00:59:59.000Z",
		"9999-12-31T23:59:59.999Z":         "9999-12-31T23:59:59.999Z",
		"2025-06-15T15:06:40.000000-00:00": "2025-06-15T15:06:40.000Z",
	} {
		var got eventlog.Time
		if err := got.UnmarshalText([]byte(in)); err != nil || got.String() != want {
			t.Errorf("%s is %s, %v, want %s", in, got, err, want)
		}
		if back := eventlog.TimeOf(got.Std()); back != got || got.Std().Location() != time.UTC {
			t.Errorf("%s: after conversion to time.Time and back, %d is %d in %s, want the same in UTC", in, got, back, got.Std().Location())
		}
	}
	// Invalid times are rejected, and times whose UTC year has not four digits.
	for _, in := range []string{"", "now", "2025-06-15", "2025-06-15T15:06:40", "2025-02-30T00:00:00Z", "9999-12-31T23:59:59-01:00", "0000-01-01T00:00:00+01:00"} {
		var got eventlog.Time
		if err := got.UnmarshalText([]byte(in)); err == nil {
			t.Errorf("%q was read as %s, want an error", in, got)
		}
	}
	var zero eventlog.Time
	if zero.String() != "" || !zero.Std().IsZero() || eventlog.TimeOf(time.Time{}) != 0 {
		t.Error("the zero Time and the zero time.Time are not converted into each other")
	}
}

func TestRetryDelays(t *testing.T) {
	second := eventlog.Duration(time.Second)
	for name, c := range map[string]struct {
		retry eventlog.Retry
		want  []eventlog.Duration // after the first failed attempt, the second …
	}{
		"the defaults":                {eventlog.DefaultRetry(), []eventlog.Duration{10 * second, 20 * second, 40 * second, 80 * second, 160 * second, 320 * second, 600 * second, 600 * second}},
		"a constant delay":            {eventlog.Retry{Backoff: 5 * second, Multiplier: 1, MaxBackoff: 60 * second}, []eventlog.Duration{5 * second, 5 * second, 5 * second}},
		"a fractional multiplier":     {eventlog.Retry{Backoff: 2 * second, Multiplier: 1.5, MaxBackoff: 60 * second}, []eventlog.Duration{2 * second, 3 * second, 4500 * second / 1000}},
		"falling":                     {eventlog.Retry{Backoff: 8 * second, Multiplier: 0.5, MaxBackoff: 60 * second}, []eventlog.Duration{8 * second, 4 * second, 2 * second}},
		"no backoff":                  {eventlog.Retry{Multiplier: 2, MaxBackoff: 60 * second}, []eventlog.Duration{0, 0, 0}},
		"a backoff above the maximum": {eventlog.Retry{Backoff: 90 * second, Multiplier: 2, MaxBackoff: 60 * second}, []eventlog.Duration{60 * second, 60 * second}},
	} {
		for i, want := range c.want {
			if got := c.retry.Delay(i + 1); got != want {
				t.Errorf("%s: the delay after attempt %d is %s, want %s", name, i+1, got, want)
			}
		}
	}
}
