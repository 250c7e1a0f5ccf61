package command

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/node/record/title"
	"github.com/belfryhq/belfry/projection"
)

// If the run of a schedule hands its work on, rules see its end late: when the last successor ends, and with that status.

// isDeferred says that rules do not see an event yet.
func isDeferred(e *eventlog.Event, seen *described) bool {
	d, ok := e.Data.(*eventlog.Completed)
	return ok && d.Successor != "" && e.Entity == eventlog.EntityRun && seen.Trigger != nil
}

// runEndedBy returns the run whose work an event of a successor ends; else "".
func runEndedBy(state *projection.State, e *eventlog.Event) string {
	switch d := e.Data.(type) {
	case *eventlog.Failed, *eventlog.Canceled:
	case *eventlog.Completed:
		if d.Successor != "" {
			return ""
		}
	default:
		return ""
	}

	if job := state.Job(e.Subject); e.Entity == eventlog.EntityItem && job != nil {
		return job.Live.Continues
	}
	return ""
}

// awaitedAsRun says whether a rule has the subject of the run whose work an event ends.
func awaitedAsRun(state *projection.State, e *eventlog.Event) bool {
	run := runEndedBy(state, e)
	return run != "" && awaited(state, eventlog.FeedSubject(eventlog.EntityRun, run, e.Type().Verb()))
}

// applyAsRun shows the end of a successor to the rules that have not acted on it, as that of the schedule's run.
func (m *ruleMatch) applyAsRun(e *eventlog.Event, seen described, rules []*projection.Rule) {
	run := runEndedBy(m.state, e)
	if run == "" || seen.Trigger == nil {
		return
	}

	seen.Type = (&eventlog.Event{Entity: eventlog.EntityRun, Data: e.Data}).Type()
	seen.ID = run
	seen.Run = run
	seen.Source = &api.Source{Kind: "trigger", ID: seen.Trigger.ID}
	if first := m.state.Run(run); first != nil { // it may be pruned
		seen.Name, seen.Key, seen.Source, seen.ScheduledFor = first.Name, first.Key, new(record.SourceOf(first)), &first.RunDateTime
		seen.Title = title.Of(first, m.state)
		seen.target(m.state, first.Target)
	}

	hasActed := func(r *projection.Rule) bool {
		return slices.ContainsFunc(m.effects, func(effect eventlog.Effect) bool { return effect.Rule == r.ID })
	}
	m.read(eventlog.FeedSubject(eventlog.EntityRun, run, e.Type().Verb()), seen, m.values.spent)
	m.apply(slices.DeleteFunc(slices.Clone(rules), hasActed))
}
