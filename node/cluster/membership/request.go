package membership

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"
)

const (
	// wireVersion is in requests, responses and greetings for the releases e03f9a2 and 1c2c33a, which refuse another one.
	// Later releases compare Formats.
	wireVersion = 1
	// requestBytesMax bounds a request, and a response.
	requestBytesMax = 64 << 10
	// requestTimeout bounds a request with its response. answerTimeout bounds the work on the
	// other node, so that its response still arrives in time.
	requestTimeout = 2 * time.Second
	answerTimeout  = 1500 * time.Millisecond
)

// The values of request.Ask.
const (
	askHello = "hello" // who are you, and do you belong to a cluster?
	askJoin  = "join"  // accept this process of my node
	askApply = "apply" // apply this command for me
)

// request is what one node asks another.
type request struct {
	V       int     `json:"v"`
	Ask     string  `json:"ask"`
	Self    Member  `json:"self"` // the sender
	Formats Formats `json:"speaks"`
	// Cluster is the id of the sender's cluster, or "" if it belongs to none.
	Cluster string          `json:"cluster,omitempty"`
	Command json.RawMessage `json:"command,omitempty"` // to apply
	// Event is the sequence of an event. The response names the event: see Config.Event.
	Event uint64 `json:"event,omitempty"`
	// ReplaceLost is that of the sender's Config, when it asks to join.
	ReplaceLost bool `json:"replace_lost,omitempty"`
}

type response struct {
	V       int     `json:"v"`
	Self    Member  `json:"self"` // the node that answers
	Formats Formats `json:"speaks"`
	Cluster string  `json:"cluster,omitempty"` // "" if it belongs to none
	// EventLevel is that of the node's State.
	EventLevel int `json:"event_level,omitempty"`
	// Reached has name and instance of all nodes that this one has reached, and its own, sorted. It
	// is empty unless this node forms a cluster with them: see formation.
	Reached []string `json:"met,omitempty"`
	// Leader is the leader's address; "" if none is known.
	Leader string `json:"leader,omitempty"`
	// Applied is the last entry of Raft's log that the node has applied to its State.
	Applied uint64 `json:"applied,omitempty"`
	// Starting says that the node has not asked for a vote yet: see AskForVote.
	Starting bool `json:"starting,omitempty"`
	// Copy is the node's copy of the event stream.
	Copy Copy `json:"copy,omitzero"`
	// Event is the id of the event that the request asked for.
	Event string `json:"event,omitempty"`
	// Lost is why a node that asks to join must wait: see Cluster.Lost.
	Lost string `json:"lost,omitempty"`
	// NextName is that of a NameTakenError.
	NextName string `json:"next_name,omitempty"`

	OK bool `json:"ok"`
	// Refused is why the request can never succeed. If it is "" and OK is false, try again.
	Refused string `json:"refused,omitempty"`
	// Fault is a code: faultCopy for a refusal, faultUnknown or faultNotLeader for a command.
	Fault  string `json:"fault,omitempty"`
	Stream Stream `json:"stream,omitzero"`
	Secret Secret `json:"secret,omitempty"`
}

const (
	faultCopy      = "copied"
	faultUnknown   = "unknown"
	faultNotLeader = "not_leader"
)

// errNotSent: the request did not reach the node.
var errNotSent = errors.New("not reached")

// client sends requests to other nodes.
type client struct {
	cfg     Config
	cluster func() string // the id of this node's cluster, or "" if it belongs to none
}

// whyStandalone returns why no node can join m, or "".
func whyStandalone(m Member) string {
	if m.Instance != "" {
		return ""
	}
	return fmt.Sprintf("node %s at %s is a single node, as belfry up starts it, and no node can join it: stop it and turn it into a cluster with belfry cluster init", m.Name, m.Raft)
}

// ask sends a request to the node at addr, and fills in the fields that describe this node. An error that wraps errNotSent
// says that the other node did not get it.
func (c *client) ask(ctx context.Context, addr string, q request) (response, error) {
	q.V, q.Self, q.Formats, q.Cluster = wireVersion, c.cfg.Self, c.cfg.Formats, c.cluster()
	data, err := json.Marshal(q)
	if err != nil {
		return response{}, fmt.Errorf("%w: %w", errNotSent, err)
	}
	if len(data) >= requestBytesMax {
		return response{}, fmt.Errorf("%w: %w: a command of %d bytes is too large, %d are allowed", errNotSent, ErrRefused, len(data), requestBytesMax)
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	conn, err := c.cfg.dial(ctx, addr)
	if err != nil {
		return response{}, fmt.Errorf("%w: %w", errNotSent, err)
	}
	defer conn.Close() //nolint:errcheck // the response was read or is not needed
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	if _, err := conn.Write(append([]byte{requestByte}, data...)); err != nil {
		return response{}, fmt.Errorf("ask %s: %w", addr, err)
	}
	answer := bufio.NewReader(io.LimitReader(conn, requestBytesMax))
	if first, err := answer.Peek(1); err != nil {
		return response{}, fmt.Errorf("ask %s: no answer: %w", addr, err)
	} else if first[0] == wrongMode[0] {
		return response{}, fmt.Errorf("%w: %w", errNotSent, c.cfg.keysDiffer(addr, errNeedsKey))
	} else if first[0] == wrongUser[0] {
		return response{}, fmt.Errorf("%w: %w", errNotSent, c.cfg.usersDiffer(addr))
	}
	var a response
	if err := json.NewDecoder(answer).Decode(&a); err != nil {
		return response{}, fmt.Errorf("ask %s: no answer: %w", addr, err)
	}
	if why := whyStandalone(a.Self); why != "" {
		return response{}, fmt.Errorf("%w: %s", ErrRefused, why)
	}
	if why := c.cfg.incompatible(a.Self, a.Formats); why != "" {
		return response{}, fmt.Errorf("%w: %s", ErrMixed, why)
	}
	return a, c.cfg.Self.checkReads(a.EventLevel)
}

// reply is the response from one address, or the error.
type reply struct {
	response
	addr string
	err  error
}

// greet says hello to several addresses at once, and returns the replies in that order.
func (c *client) greet(ctx context.Context, addrs []string) []reply {
	all := make([]reply, len(addrs))
	var asking sync.WaitGroup
	for n, addr := range addrs {
		asking.Go(func() {
			a, err := c.ask(ctx, addr, request{Ask: askHello})
			all[n] = reply{a, addr, err}
		})
	}
	asking.Wait()
	return all
}
