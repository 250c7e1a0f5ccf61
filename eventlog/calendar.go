package eventlog

// CalendarSpec holds the fields of a calendar, which callers set. Its days are local to the trigger that uses it.
type CalendarSpec struct {
	Description string   `json:"description"`
	Closed      []string `json:"closed"` // weekdays, such as sat, from Monday on
	Dates       []string `json:"dates"`  // closed days, such as 2026-12-25, in order

	Applied *Applied `json:"applied,omitzero" cbor:"applied,omitempty"` // nil unless a project owns it
}

// CalendarCreated holds the whole calendar.
type CalendarCreated = Created[CalendarSpec]

// OnClosed says what a trigger does with an occurrence on a closed day of its calendar.
type OnClosed string

// The values of a trigger's on_closed.
const (
	OnClosedSkip     OnClosed = "skip"
	OnClosedNext     OnClosed = "next"     // the same time on the next open day
	OnClosedPrevious OnClosed = "previous" // the same time on the last open day before it
)
