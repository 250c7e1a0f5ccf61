package service

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"log/slog"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/newfield"
	"github.com/belfryhq/belfry/node/api/protocol"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/service/budget"
)

// Headers of forwarded requests and their answers.
const (
	headerUser     = "Belfry-User"
	headerWithin   = "Belfry-Within"   // milliseconds that are left for the answer
	headerElection = "Belfry-Election" // the last one that the sender knows: see scheduler.Request.Election
	headerOwner    = "Belfry-Owner"    // in an error, the leader
)

// Nodes is the connection between nodes: a *nats.Conn. Callers and executors have others.
type Nodes interface {
	// RequestMsgWithContext returns nats.ErrNoResponders if no node received the request.
	RequestMsgWithContext(ctx context.Context, m *nats.Msg) (*nats.Msg, error)
	PublishMsg(m *nats.Msg) error
}

// peers carries out requests here or at the leader, and takes those that other nodes forward.
type peers struct {
	name      string // of this node; "" for a single node
	prefix    wire.Prefix
	conn      Nodes
	scheduler *scheduler.Scheduler
	logger    *slog.Logger
	verbs     map[string]verb // those of callers and doorVerbs, by entity.verb
	// workers carry out forwarded requests. Those for callers may all be waiting for other nodes.
	workers *workers
	budget  *budget.Budget
}

// subject is where a node receives requests that others forward.
func (p *peers) subject(node, verb string) string {
	return p.prefix.String() + ".node." + node + "." + verb
}

// leaderTimeout is how long one attempt waits for the leader's answer. Then the request is sent again, as it
// may be lost. A repeated request is not carried out twice.
const leaderTimeout = time.Second

// forwardTimeout is leaderTimeout, or more for a verb that takes longer.
func forwardTimeout(r *request) time.Duration {
	switch operation := r.operation(); {
	case operation.Has(api.TraitDelivery) && len(r.body.JSON) >= longBody: // a second attempt would slow the first one down
		return api.HookWait
	case operation.Has(api.TraitChecksCode):
		return 3 * time.Second
	case operation.Has(api.TraitSlow):
		return deadline
	}
	return leaderTimeout
}

// forward asks another node once to carry out a request, and waits for at most forwardTimeout.
func (p *peers) forward(ctx, kept context.Context, r *request, leader string, election uint64) (jsontext.Value, error) {
	m := p.forwardMessage(ctx, r, leader, election)

	ctx, cancel := context.WithTimeout(ctx, forwardTimeout(r))
	defer cancel()
	return p.send(ctx, kept, r.verb, leader, m)
}

// forwardMessage is the message that forwards a request. The leader has until the deadline of ctx.
func (p *peers) forwardMessage(ctx context.Context, r *request, leader string, election uint64) *nats.Msg {
	until, _ := ctx.Deadline()

	m := nats.NewMsg(p.subject(leader, r.verb))
	m.Header.Set(headerUser, r.user)
	m.Header.Set(api.HeaderRequestID, r.id)
	m.Header.Set(headerWithin, strconv.FormatInt(time.Until(until).Milliseconds(), 10))
	m.Header.Set(headerElection, strconv.FormatUint(election, 10))
	if r.token.IsScoped() {
		m.Header.Set(protocol.HeaderToken, r.token.ID())
	}
	protocol.WriteTrace(m.Header, r.trace)
	m.Data = r.body.JSON
	return m
}

// send sends a forwarded request, and returns the answer. It stops waiting when kept ends, as another node is elected then.
func (p *peers) send(ctx, kept context.Context, verb, leader string, m *nats.Msg) (jsontext.Value, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if !operationOf(verb).Has(api.TraitElects) {
		defer context.AfterFunc(kept, cancel)()
	}

	reply, err := p.conn.RequestMsgWithContext(ctx, m)
	switch {
	case errors.Is(err, nats.ErrNoResponders):
		// it decides until another node is elected
		return nil, api.Errorf(api.Unavailable, "", "the leader, node %s, cannot be reached: try again; nothing was stored", leader).DecidedBy(leader)
	case errors.Is(err, nats.ErrMaxPayload):
		return nil, api.Errorf(api.TooLarge, "", "the request has %d bytes, too many to forward it to the leader: send it in parts", len(m.Data))
	case err != nil:
		return nil, errNoAnswer()
	case reply.Header.Get(api.HeaderErrorCode) == "":
		return jsontext.Value(reply.Data), nil
	}
	var body api.ErrorBody
	if err := json.Unmarshal(reply.Data, &body); err != nil || body.Error == nil {
		return nil, errNoAnswer()
	}
	return nil, newfield.Explain(verb, m.Data, body.Error.DecidedBy(reply.Header.Get(headerOwner)))
}

// errNoAnswer is the error if the leader does not answer. It may have carried out the request, or
// may still do so.
func errNoAnswer() error {
	return api.Errorf(api.Timeout, "", "the leader did not answer in time, the outcome is unknown: repeat the request with the same id")
}

// receive takes a request that another node forwards.
func (p *peers) receive(m *nats.Msg) {
	token := strings.SplitN(m.Subject, ".", 4) // <prefix>.node.<name>.<entity>.<verb>
	if len(token) < 4 {
		return
	}
	do := p.verbs[token[3]]
	if do == nil { // the node that asks is of a later release
		do = func(context.Context, *request) (any, error) {
			unknown := api.Errorf(api.UpgradePending, "", "the leader, node %s, runs an earlier release and does not know %s: upgrade that node; nothing was stored", p.name, token[3])
			return nil, cmp.Or[error](p.scheduler.CheckRelease(), unknown)
		}
	}

	c, err := charged(call{
		caller: callerOf(m.Reply), size: len(m.Data),
		do: func() { p.answer(m, token[3], do) },
		refuse: func(bool) {
			p.reply(m, nil, api.Errorf(api.Unavailable, "", "the leader takes no more requests now: try again; nothing was stored"))
		},
	}, p.budget.Messages, p.workers)
	if err != nil {
		p.reply(m, nil, api.AsError(err).DecidedBy(p.name)) // so the other node retries until its deadline
		return
	}
	p.workers.take(c)
}

func (p *peers) answer(m *nats.Msg, name string, do verb) {
	within, err := strconv.ParseInt(m.Header.Get(headerWithin), 10, 64)
	if err != nil || within <= 0 {
		return // the other node waits no longer
	}
	ctx, cancel := context.WithTimeout(context.Background(), min(deadlineOf(name), time.Duration(within)*time.Millisecond))
	defer cancel()

	memory, err := p.decodingMemory(ctx, name, m.Data)
	if err != nil {
		p.reply(m, nil, err)
		return
	}
	defer memory.Release()

	id := m.Header.Get(api.HeaderRequestID)
	r := &request{verb: name, user: m.Header.Get(headerUser), id: id, cause: id, body: command.ReadBody(m.Data), stored: new(bool), memory: memory}
	if !strings.HasPrefix(id, eventlog.GeneratedCause) {
		r.digest = digest(name, m.Data)
	}
	r.trace = protocol.ReadTrace(m.Header)
	r.election, _ = strconv.ParseUint(m.Header.Get(headerElection), 10, 64)

	r.token, err = findToken(ctx, p.scheduler, r.user, m.Header.Get(protocol.HeaderToken))
	if err != nil {
		p.reply(m, nil, err)
		return
	}

	answer, apiErr := recoverPanic(p.logger, r, func() (any, error) { return do(ctx, r) })
	p.reply(m, answer, r.callerError(apiErr))
}

func (p *peers) reply(m *nats.Msg, answer any, err error) {
	reply := newReply(p.logger, m.Subject, m.Reply, answer, err)
	if err != nil && api.AsError(err).Owner != "" {
		reply.Header.Set(headerOwner, api.AsError(err).Owner)
	}
	if err := p.conn.PublishMsg(reply); err != nil {
		p.logger.Debug("an answer to another node could not be sent", "subject", m.Subject, "error", err)
	}
}
