package command

import (
	"regexp"

	"github.com/belfryhq/belfry/eventlog"
)

// coldReason matches today's reasons of cold starts, and those that executors of later releases may report.
var coldReason = regexp.MustCompile(`^[a-z_]{1,32}$`)

// boundedColdStart makes an executor's report fit for an event. The load cannot have taken longer than the attempt was open.
func boundedColdStart(reported *eventlog.ColdStart, openMS int64) *eventlog.ColdStart {
	if reported == nil {
		return nil
	}

	cold := &eventlog.ColdStart{Reason: reported.Reason, LoadMS: max(0, min(reported.LoadMS, openMS))}
	if !coldReason.MatchString(cold.Reason) {
		cold.Reason = "unknown"
	}
	return cold
}
