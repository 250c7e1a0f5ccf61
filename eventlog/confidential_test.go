package eventlog_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

func confidentialSamples() []payloadOf {
	spec := eventlog.FunctionSpec{Version: 1, Confidential: []string{"code"}}
	return []payloadOf{{eventlog.EntityFunction, &eventlog.FunctionCreated{Name: "reset", FunctionSpec: spec}}}
}

func TestConfidentialArgumentsWaitForAllNodes(t *testing.T) {
	created := &eventlog.FunctionCreated{FunctionSpec: eventlog.FunctionSpec{Confidential: []string{"code"}}}

	for _, data := range []eventlog.Payload{created, &eventlog.Updated{Changes: []byte(`{"confidential":["code"]}`)}} {
		e := eventlog.Event{Entity: eventlog.EntityFunction, Data: data}
		if got := e.Level(); got != eventlog.LevelSafeDefaults {
			t.Errorf("%s has the level %d, want %d", e.Type(), got, eventlog.LevelSafeDefaults)
		}
	}
}
