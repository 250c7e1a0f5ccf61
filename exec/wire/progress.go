package wire

import "strings"

// progressNoteBytesMax bounds Progress.Note to about two lines, because heartbeats repeat it.
const progressNoteBytesMax = 200

// Progress is what the code of an attempt has passed to valstorm.progress.
type Progress struct {
	Done  float64 `json:"done"`
	Total float64 `json:"total,omitzero"` // 0 if unknown
	Note  string  `json:"note,omitzero"`
}

// Bounded returns the progress without negative numbers, and with a short note in valid UTF-8.
func (p Progress) Bounded() Progress {
	note := strings.ToValidUTF8(p.Note, "\uFFFD")
	if len(note) > progressNoteBytesMax {
		note = strings.ToValidUTF8(note[:progressNoteBytesMax-len("…")], "") + "…"
	}

	return Progress{Done: max(0, p.Done), Total: max(0, p.Total), Note: note}
}

// AttemptProgress is the progress of one attempt in a Heartbeat.
type AttemptProgress struct {
	Attempt
	Progress
}
