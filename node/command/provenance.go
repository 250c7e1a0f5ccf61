package command

import (
	"encoding/json/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api/protocol"
	"github.com/belfryhq/belfry/projection"
)

// takeTrace moves the field trace of a new item to the command, so that no comparison of items sees it.
func (c *Create) takeTrace(request Body) Body {
	if c.Entity != eventlog.EntityItem || !request.Has("trace") {
		return request
	}

	var given *eventlog.Trace
	_ = json.Unmarshal(request.fields["trace"], &given) // like a header, an invalid one refuses nothing
	if given != nil {
		c.Trace = protocol.ValidTrace(*given)
	}
	return request.With(nil, "trace")
}

// inheritedStarter returns the eventlog.Provenance.StartedBy of a job that the command creates for a run.
func (by By) inheritedStarter(run *projection.Job) string {
	if starter := StartedBy(run); starter != by.User {
		return starter
	}
	return ""
}

func provenanceBytes(p eventlog.Provenance) int {
	if p.Trace == nil {
		return len(p.StartedBy)
	}
	return len(p.StartedBy) + len(p.Trace.Parent) + len(p.Trace.State)
}

// traceOf returns the trace context of the job that an event is about, or nil. The event must not be folded yet.
func traceOf(state *projection.State, e *eventlog.Event) *eventlog.Trace {
	switch d := e.Data.(type) {
	case *eventlog.ItemCreated:
		return d.Trace
	case *eventlog.RunCreated:
		return d.Trace
	case *eventlog.TriggerFired:
		return d.Trace
	}

	if e.Entity != eventlog.EntityItem && e.Entity != eventlog.EntityRun {
		return nil
	}
	if job := state.Job(e.Subject); job != nil && !job.Status.Final() {
		return job.Live.Trace
	}
	return nil
}
