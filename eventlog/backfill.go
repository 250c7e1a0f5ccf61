package eventlog

// BackfillStarted lets a trigger run for its occurrences in a past time, one after the other.
type BackfillStarted struct {
	Span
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
