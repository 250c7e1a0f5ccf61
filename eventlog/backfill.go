package eventlog

import (
	"cmp"
	"slices"
)

// BackfillStarted lets a trigger run for its occurrences in a past time, one after the other.
type BackfillStarted struct {
	Span
	// Missing replaces the occurrences of the trigger's current schedule.
	Missing *MissingTimes `json:"missing,omitzero"`
	// OnlyNeeded leaves out occurrences of the Span. Without it and Missing, each of them runs from its beginning.
	OnlyNeeded *OnlyNeeded `json:"only_needed,omitzero"`
}

// OnlyNeeded makes a backfill check each occurrence at its turn. It skips work that is done, may be done, is open or is waived.
type OnlyNeeded struct {
	// LeftOut is how many occurrences of the Span the request has expected to skip.
	LeftOut int `json:"left_out,omitzero"`
	// Restart lets each occurrence run from its beginning. Without it, an occurrence keeps its finished steps.
	Restart bool `json:"restart,omitzero"`
	// SameDay has the occurrences whose day has had runs at other times, by ScheduledFor. Only ScheduledFor and Also are set.
	SameDay []MissingTime `json:"same_day,omitzero"`
}

// Also returns the other times whose runs count for an occurrence.
func (o *OnlyNeeded) Also(scheduledFor Time) []Time {
	n, found := slices.BinarySearchFunc(o.SameDay, scheduledFor, func(t MissingTime, at Time) int { return cmp.Compare(t.ScheduledFor, at) })
	if !found {
		return nil
	}
	return o.SameDay[n].Also
}

// MissingTimes are the times that had neither a success nor an open run when a backfill started. They never change.
type MissingTimes struct {
	Times []MissingTime `json:"times"` // by ScheduledFor
	// Seq is the last commit that the request has seen. Without it, each time runs from its beginning, as up to 0.5.0.
	Seq uint64 `json:"seq,omitzero"`
}

// MissingTime has the times of a TriggerFired.
type MissingTime struct {
	ScheduledFor Time `json:"scheduled_for"`
	MovedFrom    Time `json:"moved_from,omitzero"`
	// Also are other times of its day, at which backfills have tried the same work under a changed schedule.
	Also []Time `json:"also,omitzero"`
	// TimeZone is the zone that the time had then; absent: the schedule's.
	TimeZone string `json:"time_zone,omitzero"`
	// Restart says that the user has confirmed a run from the beginning, although the time has finished steps.
	Restart bool `json:"restart,omitzero"`
}

// Span is zero without times. m may be nil.
func (m *MissingTimes) Span() Span {
	if m == nil || len(m.Times) == 0 {
		return Span{}
	}
	return Span{From: m.Times[0].ScheduledFor, To: m.Times[len(m.Times)-1].ScheduledFor, Count: len(m.Times)}
}

// BackfillSkipped says that a time gets no run from a backfill with Missing or OnlyNeeded.
type BackfillSkipped struct {
	ScheduledFor Time `json:"scheduled_for"`
	// Run is for that time, and has completed or is open. It is absent if the time was pruned, was settled, or needs a new confirmation.
	Run string `json:"run,omitzero"`
	BackfillStep
}

// BackfillStep is the part of a TriggerFired that moves a backfill on.
type BackfillStep struct {
	Next Time `json:"next,omitzero"` // absent after the last occurrence
}

// BackfillEnded says that a backfill starts no further runs.
type BackfillEnded struct {
	Reason string `json:"reason,omitzero"` // absent if all occurrences have had their run
}

func (*BackfillStarted) verb() string { return "backfill_started" }
func (*BackfillEnded) verb() string   { return "backfill_ended" }
func (*BackfillSkipped) verb() string { return "backfill_skipped" }
