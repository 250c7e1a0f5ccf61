package eventlog

import "encoding/json/v2"

// FieldResolved is the field of an Updated by which somebody is done with a failure. The event has no other field.
const FieldResolved = "resolved"

// Resolution says that somebody is done with a failure of a function or an automation: runs that failed with the same error.
type Resolution struct {
	Failure uint32 `json:"failure"` // the number that projection gives the error
	Run     string `json:"run"`     // the last run that failed so
	Error   string `json:"error"`   // for people: how that run failed, in short
	// UntilSeq is the sequence of the last commit that counts: what fails later needs attention again. It is 0 if
	// somebody takes the resolution back.
	UntilSeq uint64 `json:"until_seq"`
}

// Resolved returns the event of a resolution.
func Resolved(r Resolution) (*Updated, error) {
	changes, err := marshal(map[string]Resolution{FieldResolved: r})
	return &Updated{changes}, err
}

// Resolution returns the resolution of an event that has FieldResolved.
func (u *Updated) Resolution() Resolution {
	var fields struct {
		Resolved Resolution `json:"resolved"`
	}
	_ = json.Unmarshal(u.Changes, &fields, lenient()) // a field that cannot be read is empty: a fold never refuses
	return fields.Resolved
}
