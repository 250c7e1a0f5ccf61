package eventlog_test

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

func TestRatesAreParsed(t *testing.T) {
	for _, test := range []struct {
		rate   eventlog.Rate
		starts int
		period time.Duration
	}{
		{"10/1s", 10, time.Second}, {"10/s", 10, time.Second}, {"100/minute", 100, time.Minute}, {" 5 / 2 hours ", 5, 2 * time.Hour},
		{"3/1h30m", 3, 90 * time.Minute}, {"1/d", 1, 24 * time.Hour},
		{"0/1s", 0, time.Second}, {"-1/500ms", -1, 500 * time.Millisecond}, // commands check the ranges
	} {
		if starts, period, err := test.rate.Parse(); err != nil || starts != test.starts || time.Duration(period) != test.period {
			t.Errorf("%q is %d in %v, %v, want %d in %v", test.rate, starts, period, err, test.starts, test.period)
		}
	}
	for _, rate := range []eventlog.Rate{"", "10", "10/", "/1s", "ten/1s", "1.5/1s", "10/1", "10/month", "10/1s/1s", "10/é", "99999999999999999999/1s", "1/9999999999h"} {
		if starts, period, err := rate.Parse(); err == nil || starts != 0 || period != 0 {
			t.Errorf("%q is %d in %v, %v, want an error", rate, starts, period, err)
		}
	}
}
