package sim

import (
	"context"
	"encoding/json/v2"
	"errors"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/history"
)

// client sends one random request after the other, and records the answers.
type client struct {
	w      *World
	name   string
	random *random

	items     []string
	triggers  []string
	calendar  string
	functions []string
	runs      []string
	rules     []string
}

func newClient(w *World, name string) *client {
	return &client{w: w, name: name, random: w.randomOf(name)}
}

// requestTimeout is how long a client waits for an answer.
const requestTimeout = 10 * time.Second

// command is a request that changes a record.
type command struct {
	verb   string
	entity string
	id     string // "" in a create
	in     any    // the request
	keyed  bool   // it may answer with the open record of its key
}

// ask sends a command, and retries at random nodes as clients do. It returns the id of the record, and whether the
// command succeeded.
func (c *client) ask(x command) (string, bool) {
	request := c.w.nextName("request")
	if x.id == "" && c.random.oneIn(2) {
		request = "" // so the node draws the id of the record
	}
	tries := 1 + c.random.number(6)
	for range tries {
		n := pick(c.random, c.w.nodes)
		p := n.process()
		if p == nil {
			time.Sleep(c.random.between(0, c.w.plan.scale))
			continue
		}
		op := c.once(p, x, request)
		switch {
		case op.Outcome == check.Acknowledged:
			return op.ID, true
		case op.Outcome == check.Refused:
			return op.ID, false
		case op.Outcome == check.Unknown && request == "" && x.id == "":
			return op.ID, false // without a request id a retry could create a second record
		}
		time.Sleep(c.random.between(0, c.w.plan.scale))
	}
	return "", false
}

// once sends a command to one node, which forwards it to the leader.
func (c *client) once(p *process, x command, request string) check.Op {
	op := check.Op{Client: c.name, Node: p.node.name, Verb: x.verb, Entity: x.entity, Request: request, Invoked: time.Now(), ID: x.id, Keyed: x.keyed}
	body, err := json.Marshal(x.in)
	if err != nil {
		c.w.fail("%s: %v", x.verb, err)
		return op
	}
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	answer, cause, refused := p.service.Ask(ctx, x.verb, api.Admin, request, body)
	op.Returned, op.Outcome, op.Cause = time.Now(), outcomeOf(refused), cause
	// A client cannot know whether the limit has groups just now, as others change it.
	if e, ok := errors.AsType[*api.Error](refused); ok && e.Code == api.Invalid && e.Field != "group" {
		c.w.fail("%s %s: %v", x.verb, body, refused)
	}
	if op.Outcome == check.Acknowledged {
		c.note(&op, answer)
	}
	c.w.history.Add(op)
	return op
}

// note notes the record of an answer.
func (c *client) note(op *check.Op, answer []byte) {
	var got struct {
		ID            string `json:"id"`
		Revision, Seq uint64
		Status        string
		Repeated      any // true for a message; a number in other answers
	}
	if err := json.Unmarshal(answer, &got, json.MatchCaseInsensitiveNames(true)); err != nil {
		c.w.fail("%s answered %s: %v", op.Verb, answer, err)
	}
	op.ID, op.Revision, op.Seq, op.Status = got.ID, got.Revision, got.Seq, got.Status
	if op.Entity == "message" && got.ID != "" { // a stored message has one event
		op.Revision, op.Read = 1, got.Repeated == true
	}
}

// read reads a record from a random node. One read in four is strong: either the node forwards it to the leader, or the
// client asks the leader.
func (c *client) read(entity, id string) {
	p := pick(c.random, c.w.nodes).process()
	strong := c.random.oneIn(4)
	forwarded := strong && c.random.oneIn(2)
	if leader := c.w.raft.leading(); strong && !forwarded && leader != nil {
		p = leader
	}
	if p == nil {
		return
	}
	op := check.Op{Client: c.name, Node: p.node.name, Verb: entity + ".get", Entity: entity, ID: id, Read: true, Strong: strong, Invoked: time.Now()}
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	if forwarded {
		c.get(ctx, p, &op)
	} else {
		c.look(ctx, p, &op)
	}
	op.Returned = time.Now()
	c.w.history.Add(op)
}

// get sends a strong read to the service of a process.
func (c *client) get(ctx context.Context, p *process, op *check.Op) {
	answer, _, refused := p.service.Ask(ctx, op.Verb, api.Admin, "", []byte(fmt.Sprintf(`{"id":%q,"strong":true}`, op.ID)))
	switch {
	case refused == nil:
		c.note(op, answer)
	case api.AsError(refused).Code == api.NotFound: // an answer, too: the record is gone
	default:
		op.Outcome = outcomeOf(refused)
	}
}

// look reads a record from the state of a process.
func (c *client) look(ctx context.Context, p *process, op *check.Op) {
	var seen record
	var refused error
	if op.Strong {
		refused = p.StrongRead(ctx)
	}
	if refused == nil {
		refused = p.Read(ctx, func(s *projection.State) { seen = recordOf(s, op.Entity, op.ID) })
	}
	if op.Outcome = outcomeOf(refused); refused == nil {
		op.Revision, op.Seq, op.Status = seen.revision, seen.seq, seen.status
	}
}

// record has the fields of a record that the judge compares.
type record struct {
	revision, seq uint64
	status        string
}

func recordOf(s *projection.State, entity, id string) (r record) {
	switch entity {
	case "item", "run":
		if i := s.Job(id); i != nil {
			r = record{uint64(i.Revision), i.Seq, statusOf(i.Status)}
		}
	case "trigger":
		if t := s.Trigger(id); t != nil {
			r = record{t.Revision, t.Seq, ""}
		}
	case "function":
		if f := s.FunctionByRef(id, true); f != nil {
			r = record{f.Revision, f.Seq, ""}
		}
	}
	return r
}

func statusOf(s projection.Status) string {
	return [...]string{"Queued", "Processing", "Completed", "Failed", "Canceled"}[s-projection.Queued]
}

// outcomeOf returns the outcome of a request to the service. A nil error is not a nil error, so history.OutcomeOf
// alone does not do.
func outcomeOf(refusal error) check.Outcome {
	if refusal == nil {
		return check.Acknowledged
	}
	return history.OutcomeOf(refusal)
}

// text returns a pointer to a value as text.
func text(v any) *string {
	s := fmt.Sprint(v)
	return &s
}
