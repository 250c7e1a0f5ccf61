package eventlog_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

func TestADraftWaitsForTheUpgradeOfAllMembers(t *testing.T) {
	before := eventlog.Type("belfry.user.identity_unlinked").Level() // the last level without drafts
	e := eventlog.Event{Entity: eventlog.EntityRun, Data: &eventlog.RunCreated{Draft: &eventlog.Draft{Code: "c"}}}

	if level := e.Level(); level <= before || level > eventlog.Schema() {
		t.Errorf("got the level %d, want one above %d and up to %d", level, before, eventlog.Schema())
	}
}

func TestTheSettingsOfADraftWaitForTheUpgradeOfAllMembers(t *testing.T) {
	before := eventlog.Type("belfry.run.handed_over").Level() // the last level without them
	e := eventlog.Event{Entity: eventlog.EntityRun, Data: &eventlog.RunCreated{Draft: &eventlog.Draft{Settings: new(eventlog.FunctionSpec)}}}

	if level := e.Level(); level <= before || level > eventlog.Schema() {
		t.Errorf("got the level %d, want one above %d and up to %d", level, before, eventlog.Schema())
	}
}
