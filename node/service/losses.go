package service

import (
	"cmp"
	"context"
	"encoding/json/v2"
	"slices"
	"sync"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/service/losses"
	"github.com/belfryhq/belfry/projection"
)

// verbLosses asks one node for its tallies. The request is a lossesRequest.
const verbLosses = "node.losses"

// lossesRequest may bring a dismissal: see losses.Ledger.Dismiss.
type lossesRequest struct {
	Dismiss *losses.Key `json:"dismiss,omitzero"`
	Done    bool        `json:"done,omitzero"`
	Ignore  []uint64    `json:"ignore,omitzero"` // see losses.Ledger.Ignore
}

func (in lossesRequest) carryOut(ledger *losses.Ledger) []losses.Tally {
	if in.Dismiss != nil {
		ledger.Dismiss(*in.Dismiss, in.Done)
		ledger.Ignore(*in.Dismiss, in.Ignore)
	}
	return ledger.Tallies()
}

func lossesVerb(ledger *losses.Ledger) verb {
	return func(_ context.Context, r *request) (any, error) {
		var in lossesRequest
		if err := json.Unmarshal(r.body.JSON, &in); err != nil {
			return nil, err
		}
		return in.carryOut(ledger), nil
	}
}

// countDropped counts a decided message for each rule that should have made an item of it. A caller reads the failure of an
// active rule in the response, but a vendor sees only its 200.
func countDropped(ledger *losses.Ledger, c command.SendMessage) {
	for _, r := range c.DroppedBy() {
		ledger.AddMessage(losses.Key{Record: r.ID, Reason: losses.Paused}, c.ID)
	}

	for _, r := range c.FailedRules() {
		if c.Hook != nil || r.KeepMessages {
			ledger.AddMessage(losses.Key{Record: r.ID, Reason: losses.Failed}, c.ID)
		}
	}
}

// countRecovered takes back the earlier losses of a stored message, for its hook and each rule that has acted on it now.
func countRecovered(ledger *losses.Ledger, e *eventlog.Event) {
	sent := e.Data.(*eventlog.MessageSent)
	id := cmp.Or(sent.Original, sent.Replayed(), e.Subject)

	if sent.Hook != "" {
		ledger.Recover(sent.Hook, id)
	}
	for _, effect := range sent.Effects {
		if effect.Did != eventlog.DidFail {
			ledger.Recover(effect.Rule, id)
		}
	}
}

// lostMessages lists and dismisses the refused deliveries and the dropped messages of all nodes.
type lostMessages struct {
	ledger  *losses.Ledger
	members func() []api.NodeStatus // may be nil
	reader  *query.Reader
	peers   *peers
}

func newLostMessages(cfg Config, reader *query.Reader, peers *peers) *lostMessages {
	return &lostMessages{ledger: cfg.Losses, members: cfg.MemberStatus, reader: reader, peers: peers}
}

func (h *lostMessages) entries(ctx context.Context, since eventlog.Time) (entries []api.Attention, unanswered []string, err error) {
	tallies, unanswered := h.askAll(ctx, lossesRequest{})

	err = h.peers.scheduler.Look(func(st *projection.State) {
		entries = losses.Entries(st, tallies, since)
		if len(st.Rules())+len(st.Records(eventlog.EntityHook)) == 0 { // no node can have an entry
			unanswered = nil
		}
	})
	return entries, unanswered, err
}

// dismiss leaves the counts of a silent node open: the list has not shown them either.
func (h *lostMessages) dismiss(ctx context.Context, r *request, key losses.Key, done bool) (any, error) {
	var entry api.Attention
	var exists bool
	if err := h.reader.Read(ctx, r.caller(), func(st *projection.State) { entry, exists = losses.Entry(st, key, losses.Span{}) }); err != nil {
		return nil, err
	}
	if !exists {
		return nil, api.Errorf(api.NotFound, "id", "there is no entry with the id %.80q: see attention in run.failures", entry.ID)
	}

	tallies, _ := h.askAll(ctx, lossesRequest{Dismiss: &key, Done: done})
	if ignored := losses.IgnoredIn(tallies, key); len(ignored) > 0 { // the next leader must know them, too
		h.askAll(ctx, lossesRequest{Dismiss: &key, Done: done, Ignore: ignored})
	}

	answer := api.ResolvedFailure{ID: entry.ID, Run: entry.ID, Hook: entry.Hook, Rule: entry.Rule, Error: string(entry.Kind) + ": " + entry.Reason}
	if done {
		answer.ResolvedBy = r.user
		answer.ResolvedDate = eventlog.TimeOf(time.Now())
	}
	return answer, nil
}

// askAll returns the tallies of all nodes, and names the nodes that are down or slow.
func (h *lostMessages) askAll(ctx context.Context, in lossesRequest) (tallies []losses.Tally, unanswered []string) {
	tallies = in.carryOut(h.ledger)
	if h.peers.name == "" || h.members == nil {
		return tallies, nil
	}

	var mu sync.Mutex
	var asked sync.WaitGroup
	for _, node := range h.members() {
		if node.Name == h.peers.name {
			continue
		}
		asked.Go(func() {
			theirs, answered := h.ask(ctx, node, in)

			mu.Lock()
			defer mu.Unlock()
			tallies = append(tallies, theirs...)
			if !answered {
				unanswered = append(unanswered, node.Name)
			}
		})
	}
	asked.Wait()

	slices.Sort(unanswered)
	return tallies, unanswered
}

func (h *lostMessages) ask(ctx context.Context, node api.NodeStatus, in lossesRequest) (tallies []losses.Tally, answered bool) {
	if !node.Alive {
		return nil, false
	}

	body, _ := json.Marshal(in) // it names a stored record
	raw, err := h.peers.forward(ctx, ctx, &request{verb: verbLosses, body: command.ReadBody(body)}, node.Name, 0)
	if err == nil {
		err = json.Unmarshal(raw, &tallies)
	}
	return tallies, err == nil
}
