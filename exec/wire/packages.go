package wire

import (
	"regexp"
	"time"
)

const (
	// PreparingMax bounds the versions that a heartbeat lists as Preparing.
	PreparingMax = 1000
	// PreparingErrorMax bounds the error of each, in bytes.
	PreparingErrorMax = 500
	// ResolveWait is how long an executor waits for the end of a Resolve before it answers Pending. A node that forwards the
	// request waits three seconds.
	ResolveWait = 1500 * time.Millisecond
	// TryWait is the same for a Try, which may follow a Resolve within one request.
	TryWait = time.Second
)

// Resolve asks for the lock of dependencies. The same message again joins the work that is in progress.
type Resolve struct {
	Dependencies []string `json:"dependencies"`
	Python       string   `json:"python"`          // the lowest version that the lock must serve, such as 3.11
	Prefer       string   `json:"prefer,omitzero"` // a lock whose versions stay if they can
	// Options are values of tool.uv, such as "resolution=lowest". Executors without Heartbeat.Platform ignore them, and RequiresPython.
	Options        []string `json:"options,omitzero"`
	RequiresPython string   `json:"requires_python,omitzero"`
}

// Try asks an executor to install a lock. The same message again joins the work that is in progress.
type Try struct {
	Lock string `json:"lock"`
	// Dependencies and Options, if any, must be satisfied by the installed packages.
	Dependencies []string `json:"dependencies,omitzero"`
	Options      []string `json:"options,omitzero"`
}

// Resolved answers a Resolve or a Try. One field is set, or none for a Try that has succeeded.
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

var unfitForm = regexp.MustCompile(`^the lock is for |Hash mismatch|no wheels with a matching|no usable wheels|does not satisfy Python`)

// IsUnfit says that the error of a Preparing is about a lock which does not suit the executor, so waiting will not help.
// It reads the message, as uv reports nothing else.
func IsUnfit(message string) bool { return unfitForm.MatchString(message) }
