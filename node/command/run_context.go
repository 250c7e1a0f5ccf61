package command

import (
	"cmp"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// This file defines what a run knows about itself, and what it passes on to the runs that continue its work.

// inheritContext gives a new run the context of the run that calls it, or that it reruns.
func inheritContext(run *eventlog.RunCreated, from *projection.Job) {
	run.FirstScheduledFor = cmp.Or(from.Live.FirstDue, from.RunDateTime)
	run.TimeZone = from.Live.TimeZone
	run.Priority = from.Live.Priority
	run.LedBy = from.Live.LedBy
	run.Trace = from.Live.Trace
}

// StartedBy is the id of the user whose request has led to a job, or eventlog.System.
func StartedBy(job *projection.Job) string {
	if job.Kind == projection.KindTrigger && (job.Backfill || !job.Live.Manual) { // a user's update may fire a due time, too
		return eventlog.System
	}
	return cmp.Or(job.Live.StartedBy, job.Live.CreatedBy)
}

// DescribeAttempt sets the fields of an open attempt that functions and automations share. rule is the job's rule, or nil.
func DescribeAttempt(spec *wire.RunSpec, job *projection.Job, rule *projection.Rule) {
	spec.Run = job.RunID()
	spec.Attempt = job.Live.Run.Attempt
	spec.UnstartedClaims = job.Live.Run.UnstartedClaims
	spec.Source = wire.Source(record.SourceOf(job))
	spec.ScheduledFor = job.RunDateTime.Std()
	spec.FirstScheduledFor = job.Live.FirstDue.Std()
	spec.TimeZone = job.Live.TimeZone
	spec.Key = projection.FamilyOf(job.Live.Key)
	spec.DataFrom = job.Live.DataFrom
	spec.Count = job.Live.Count
	spec.Origins = job.Live.Origins
	spec.OriginsLeftOut = job.Live.OriginsLeftOut
	spec.Warning = job.Live.Warning
	spec.StartedBy = StartedBy(job)

	if job.Live.Trace != nil {
		spec.Trace = wire.Trace(*job.Live.Trace)
	}
	if rule != nil {
		spec.Rule = rule.Name
		spec.AfterMS = time.Duration(rule.After).Milliseconds()
	}
}

// attemptFields returns what Python's valstorm.run reads from an attempt without a timeout, for expressions.
func attemptFields(spec *wire.RunSpec) map[string]any {
	sourceID := map[string]any{spec.Source.Kind: spec.Source.ID}

	var trace any = spec.Trace
	if spec.Trace.Parent == "" {
		trace = map[string]any{}
	}

	return map[string]any{
		"id":                  spec.Run,
		"work_id":             spec.WorkID,
		"attempt":             spec.Attempt - spec.UnstartedClaims,
		"max_attempts":        spec.MaxAttempts - spec.UnstartedClaims,
		"scheduled_for":       eventlog.TimeOf(spec.ScheduledFor),
		"first_scheduled_for": cmp.Or(eventlog.TimeOf(spec.FirstScheduledFor), eventlog.TimeOf(spec.ScheduledFor)),
		"time_zone":           cmp.Or(spec.TimeZone, record.UTC),
		"failure":             nil, // only functions handle failures
		"deadline":            nil,
		"link":                spec.Link,
		"key":                 nilIfEmpty(spec.Key),
		"rule":                nilIfEmpty(spec.Rule),
		"data_from":           nilIfEmpty(spec.DataFrom),
		"after":               float64(spec.AfterMS) / 1000,
		"count":               max(spec.Count, 1),
		"origins":             append([]string{}, spec.Origins...),
		"origins_left_out":    spec.OriginsLeftOut,
		"event_title":         nilIfEmpty(spec.EventTitle),
		"function":            spec.FunctionName,
		"function_id":         spec.Function,
		"function_version":    spec.Version,
		"source":              spec.Source,
		"trigger":             sourceID["trigger"],
		"item":                sourceID["item"],
		"started_by":          nilIfEmpty(spec.StartedBy),
		"trace":               trace,
	}
}

func nilIfEmpty(text string) any {
	if text == "" {
		return nil
	}
	return text
}
