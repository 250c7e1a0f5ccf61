package eventlog_test

import "github.com/belfryhq/belfry/eventlog"

// followSamples have the fields of again: follow, and the warnings about keys of other functions.
func followSamples(head eventlog.RunAttempt) []payloadOf {
	const warning = `a job of "mail" has the key`

	return []payloadOf{
		{eventlog.EntityItem, &eventlog.ItemCreated{Name: "index", Follows: true}},
		{eventlog.EntityRun, &eventlog.RunCreated{Name: "index", Follows: true}},
		{eventlog.EntityItem, &eventlog.ItemMerged{ID: "sci_1234567890123456", Warning: warning}},
		{eventlog.EntityItem, &eventlog.Canceled{RunAttempt: head, Warning: warning}},
		{eventlog.EntityRun, &eventlog.Canceled{RunAttempt: head, Warning: warning}},
		{eventlog.EntityItem, &eventlog.ScheduleAnswered{RunAttempt: head, Warning: warning}},
		{eventlog.EntityRun, &eventlog.ScheduleAnswered{RunAttempt: head, Warning: warning}},
	}
}
