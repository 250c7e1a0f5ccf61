package membership

import (
	"context"
	"errors"
	"io"
	"syscall"

	"github.com/hashicorp/raft"
)

// Copy is the state of a member's own copy of the event stream.
type Copy struct {
	// Last is the sequence up to which all events can be read; 0 if there are none.
	Last uint64 `json:"last,omitempty"`
	// Log names the Raft log that replicates the stream; "" if it is not known. Entry is how far
	// this member has that log. After a crash, Entry may be ahead of Last.
	Log   string `json:"log,omitempty"`
	Entry uint64 `json:"entry,omitempty"`
	// Held is the last entry that this member has, committed or not; 0 if it is not known.
	Held uint64 `json:"held,omitempty"`
	// Agreed is the last entry that this member knows to be committed.
	Agreed uint64 `json:"agreed,omitempty"`
	// Reading says that the member has just started and has not read its copy yet.
	Reading bool `json:"reading,omitempty"`
	// Running says that the member's NATS server has started.
	Running bool `json:"running,omitempty"`
	// Current says that the member's NATS server runs and has caught up.
	Current bool `json:"current,omitempty"`
	// Fault is what is wrong with the copy, in one line, or "".
	Fault string `json:"fault,omitempty"`
}

// Progress is how far a member's copy of the event stream was at some moment. If it comes back with less, its files were
// replaced with older ones.
type Progress struct {
	// Log and Entry are those of Copy.
	Log   string `json:"log,omitempty"`
	Entry uint64 `json:"entry,omitempty"`
}

// raised returns p, moved forward to now. Entries of two logs cannot be compared, so those of a new
// log replace those of the old one. A member without a log has given up its copy, as the cluster has shrunk.
func (p Progress) raised(now Progress) Progress {
	if now.Log == p.Log {
		now.Entry = max(p.Entry, now.Entry)
	}
	return now
}

// Progress returns how far this node was before this start, as the members noted it. It is zero if
// they noted nothing. Call it after WaitLeader.
func (c *Cluster) Progress() Progress { return c.fsm.State().Progress[c.cfg.Name] }

// StreamLog returns the Log that the members noted for any copy, or "".
func (s State) StreamLog() (log string) {
	for _, p := range s.Progress {
		log = max(log, p.Log)
	}
	return log
}

// Overwritten tells whether the leader has replaced the entry with which this node's Raft log ended at its start. That
// happens if the others went on from older copies, and rarely after a crash. Call it after WaitLeader.
func (c *Cluster) Overwritten() bool {
	return c.lastEntry.Index > 0 && c.store.entry(c.lastEntry.Index).Term != c.lastEntry.Term
}

// Copies asks all members for the state of their copies of the event stream. Members that do
// not answer within a second are left out.
func (c *Cluster) Copies(ctx context.Context) map[string]Copy {
	all := make(map[string]Copy)
	for name, r := range c.askMembers(ctx, nil) {
		if r.err == nil {
			all[name] = r.Copy
		}
	}
	return all
}

// Events asks members for the id of one event in their copies: see Config.Event. at has the
// sequence to ask each member for. Members that do not have it, or do not answer within a second,
// are left out.
func (c *Cluster) Events(ctx context.Context, at map[string]uint64) map[string]string {
	all := make(map[string]string)
	for name, r := range c.askMembers(ctx, at) {
		if r.Event != "" {
			all[name] = r.Event
		}
	}
	return all
}

// Peer is a member in Raft's configuration.
type Peer struct {
	Name, Addr string
	Vote       bool
	// Answers says that the member runs and can be reached.
	Answers bool
	// Ended says that the process which last served there has certainly ended. Its machine refuses connections, or the
	// member is starting. A member that is only silent may still run.
	Ended bool
}

// Peers asks all members whether they run. It needs no leader, and takes a second at most.
func (c *Cluster) Peers(ctx context.Context) (all []Peer) {
	replies := c.askMembers(ctx, nil)
	for _, server := range c.raft.servers() {
		r := replies[string(server.ID)]
		all = append(all, Peer{
			Name: string(server.ID), Addr: r.addr, Vote: server.Suffrage == raft.Voter, Answers: r.err == nil || errors.Is(r.err, ErrMixed),
			Ended: r.Starting || isRefusal(r.err),
		})
	}
	return all
}

// isRefusal says that no process listens at an address. A proxy in front of it accepts the connection, and then closes it.
func isRefusal(err error) bool {
	return errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, io.EOF)
}

var errNoMember = errors.New("another node answers at the member's address")

// askMembers says hello to all members at once, and returns the replies by name. events has the
// request.Event for each member, by name.
func (c *Cluster) askMembers(ctx context.Context, events map[string]uint64) map[string]reply {
	ctx, cancel := context.WithTimeout(ctx, greetTimeout)
	defer cancel()
	servers := c.raft.servers()
	replies := make(chan reply, len(servers))
	for _, server := range servers {
		go func() {
			name := string(server.ID)
			r := reply{addr: c.roster.addressOf(name)}
			if name == c.cfg.Name {
				r.response = response{Copy: c.cfg.Copy()}
			} else if r.response, r.err = c.client.ask(ctx, r.addr, request{Ask: askHello, Event: events[name]}); r.err == nil && (r.Self.Name != name || !c.roster.isMember(r.Self, r.Cluster)) {
				r.err = errNoMember
			}
			r.Self.Name = name
			replies <- r
		}()
	}
	all := make(map[string]reply)
	for range servers {
		r := <-replies
		all[r.Self.Name] = r
	}
	return all
}
