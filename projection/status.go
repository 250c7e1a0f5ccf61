package projection

import "fmt"

// Status of an item and of its run.
type Status uint8

// The statuses. The last three are final.
const (
	Queued Status = iota
	Processing
	Completed
	Failed
	Canceled
	statuses = iota
)

// String is the status as the API writes it.
func (s Status) String() string {
	return [...]string{"Queued", "Processing", "Completed", "Failed", "Canceled"}[s]
}

// MarshalText writes the status as String does.
func (s Status) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText reads what MarshalText writes.
func (s *Status) UnmarshalText(text []byte) error {
	for *s = range Status(statuses) {
		if s.String() == string(text) {
			return nil
		}
	}
	return fmt.Errorf("%q is not a status", text)
}

// Final says that the status never changes again.
func (s Status) Final() bool { return s >= Completed }
