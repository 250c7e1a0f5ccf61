package eventlog

// BackfillStarted lets a trigger run for its occurrences in a past time, one after the other.
type BackfillStarted struct {
	Span
}

// BackfillEnded says that a backfill starts no further runs.
type BackfillEnded struct {
	Reason string `json:"reason,omitzero"` // absent if all occurrences have had their run
}

func (*BackfillStarted) verb() string { return "backfill_started" }
func (*BackfillEnded) verb() string   { return "backfill_ended" }
