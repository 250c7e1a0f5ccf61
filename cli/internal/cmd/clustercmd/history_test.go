package clustercmd

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func TestTheRemedyForAFillingDiskFitsTheRetention(t *testing.T) {
	now := time.Date(2026, time.March, 14, 0, 0, 0, 0, time.UTC)

	for limits, want := range map[eventlog.HistoryLimits]string{
		{}:                                   "set a retention",
		{Keep: eventlog.Duration(time.Hour)}: "shorten the retention",
		{KeepBytes: 1 << 40}:                 "shorten the retention",
	} {
		status := api.HistoryStatus{FirstSeq: 1, HistoryLimits: limits, DiskFull: eventlog.TimeOf(now.Add(time.Minute))}

		if got := fmt.Sprint(historyRows(status, now)); !strings.Contains(got, want) {
			t.Errorf("with %+v: got %s, want %q", limits, got, want)
		}
	}
}
