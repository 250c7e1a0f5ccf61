package eventlog

// BackfillStarted lets a trigger run for its occurrences in a past time, one after the other.
type BackfillStarted struct {
	Span
	// Missing replaces the occurrences of the trigger's current schedule.
	Missing *MissingTimes `json:"missing,omitzero"`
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

// BackfillSkipped says that one of the MissingTimes gets no run from the backfill.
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
