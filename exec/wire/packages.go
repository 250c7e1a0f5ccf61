package wire

import "time"

const (
	// PreparingMax bounds the versions that a heartbeat lists as Preparing.
	PreparingMax = 1000
	// PreparingErrorMax bounds the error of each, in bytes.
	PreparingErrorMax = 500
	// ResolveWait is how long an executor waits for the end of a Resolve before it answers Pending. A node that forwards the
	// request waits three seconds.
	ResolveWait = 1500 * time.Millisecond
)

// Resolve asks for the lock of dependencies. The same message again joins the work that is in progress.
type Resolve struct {
	Dependencies []string `json:"dependencies"`
	Python       string   `json:"python"`          // the lowest version that the lock must serve, such as 3.11
	Prefer       string   `json:"prefer,omitzero"` // a lock whose versions stay if they can
}

// Resolved answers a Resolve. One field is set.
type Resolved struct {
	Lock    string `json:"lock,omitzero"`
	Error   string `json:"error,omitzero"`
	Pending bool   `json:"pending,omitzero"`
}

// Preparing is a version of a function whose packages an executor has yet to install. The leader passes the executor over for it.
type Preparing struct {
	Function string `json:"function"`
	Version  int    `json:"version"`
	Error    string `json:"error,omitzero"` // of the last try
	// Failing says that the tries have failed for so long that the executor fails the runs that it gets.
	Failing bool `json:"failing,omitzero"`
}
