package membership

import (
	"cmp"
	"log/slog"
	"maps"
	"regexp"
)

// State is what the members agree on.
//
// Invariants: no name is in both Members and Removed; Leaving names members only.
type State struct {
	// ID of the cluster, or "" for a single node that no other node has joined.
	ID string `json:"id,omitempty"`
	// Members by name.
	Members map[string]Member `json:"members"`
	// Leaving are members that are being removed.
	Leaving map[string]bool `json:"leaving,omitempty"`
	// Removed has the instances of removed nodes, by name. A name is never used again, because
	// other nodes would take the new node for the old one.
	Removed map[string]string `json:"removed,omitempty"`
	Stream  Stream            `json:"stream"`
	// Progress is how far each member was when the stream's low-water mark was last raised,
	// by name. It never goes back.
	Progress map[string]Progress `json:"had,omitempty"`
	// Secrets of the whole cluster, by name.
	Secrets map[string]Secret `json:"secrets,omitempty"`
	// EventLevel is the level of events that the members have agreed to write; 0 before the first upgrade.
	// Invariant: it never falls, and no member reads less.
	EventLevel int `json:"event_level,omitempty"`
}

// Member is a node and its addresses.
type Member struct {
	Name    string `json:"name"`
	Raft    string `json:"raft"`              // host:port
	NATS    string `json:"nats"`              // URL
	Cluster string `json:"cluster,omitempty"` // host:port of NATS's routes
	HTTP    string `json:"http"`              // host:port, after https:// if it speaks TLS
	Version string `json:"version"`
	// Instance is a ULID that names the data directory. A node that lost its disk has the old
	// name and another instance.
	Instance string `json:"instance,omitempty"`
	// Start is the id of the node's last process that the cluster accepted: see admission.go.
	Start string `json:"start,omitempty"`
	// Reads is the highest level of events that this process can read.
	Reads int `json:"reads,omitempty"`
	// Stream is the id of the event stream that a founder brings into the new cluster, or "".
	// It has no meaning once the cluster is formed.
	Stream string `json:"brings,omitempty"`
}

// updated returns m with the fields of n that are not empty.
func (m Member) updated(n Member) Member {
	return Member{
		Name: cmp.Or(n.Name, m.Name), Raft: cmp.Or(n.Raft, m.Raft), NATS: cmp.Or(n.NATS, m.NATS), Cluster: cmp.Or(n.Cluster, m.Cluster),
		HTTP: cmp.Or(n.HTTP, m.HTTP), Version: cmp.Or(n.Version, m.Version), Instance: cmp.Or(n.Instance, m.Instance),
		Start: cmp.Or(n.Start, m.Start), Reads: cmp.Or(n.Reads, m.Reads), Stream: cmp.Or(n.Stream, m.Stream),
	}
}

// Phase is how far the creation of the event stream is.
type Phase string

// The phases, in their order.
const (
	PhaseNone     Phase = ""
	PhaseCreating Phase = "creating"
	PhaseCreated  Phase = "created"
)

// Stream identifies the event stream.
//
// Invariants: ID is set once; Phase only advances; LowWater never falls, and is 0 before
// PhaseCreated.
type Stream struct {
	ID    string `json:"id"`
	Phase Phase  `json:"phase"`
	// LowWater is a sequence that the stream has reached. If it ends earlier, it has lost events.
	LowWater uint64 `json:"low_water"`
	// From names the founder that brings the stream: only that node may create it. "" leaves
	// it to any node.
	From string `json:"from,omitempty"`
}

// secretBytesMax bounds a secret, because each snapshot contains all secrets.
const secretBytesMax = 3072

// Secret is shared by the members. No log and no error shows it.
type Secret []byte

// String hides the secret.
func (Secret) String() string { return "(secret)" }

// GoString hides the secret.
func (Secret) GoString() string { return "(secret)" }

// LogValue hides the secret.
func (Secret) LogValue() slog.Value { return slog.StringValue("(secret)") }

func (s State) clone() State {
	s.Members = maps.Clone(s.Members)
	s.Leaving = maps.Clone(s.Leaving)
	s.Removed = maps.Clone(s.Removed)
	s.Progress = maps.Clone(s.Progress)
	s.Secrets = maps.Clone(s.Secrets)
	return s
}

var namePattern = regexp.MustCompile(`^[a-z0-9][a-z0-9-]{0,31}$`)

// ValidName says whether a node may have a name.
func ValidName(name string) bool { return namePattern.MatchString(name) }
