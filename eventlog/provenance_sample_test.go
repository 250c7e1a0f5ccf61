package eventlog_test

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

func provenanceSamples() []payloadOf {
	trace := &eventlog.Trace{Parent: "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01", State: "a=1"}
	provenance := eventlog.Provenance{Trace: trace, StartedBy: "ann"}

	return []payloadOf{
		{eventlog.EntityItem, &eventlog.ItemCreated{Name: "traced", ItemSpec: eventlog.ItemSpec{Data: jsontext.Value(`{}`)}, Provenance: provenance}},
		{eventlog.EntityRun, &eventlog.RunCreated{Run: "run_14", Name: "traced", Provenance: provenance}},
		{eventlog.EntityTrigger, &eventlog.TriggerFired{Run: "run_15", Manual: true, Trace: trace}},
		{eventlog.EntityRun, &eventlog.Suspended{Calls: &eventlog.Calls{List: []eventlog.Call{{}}, Trace: trace}}},
	}
}

func writerSample() payloadOf {
	spec := eventlog.ItemSpec{Data: jsontext.Value(`{}`)}
	return payloadOf{eventlog.EntityItem, &eventlog.ItemCreated{Name: "row", ItemSpec: spec, WrittenBy: "run_01"}}
}
