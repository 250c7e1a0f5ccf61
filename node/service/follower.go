package service

import (
	"context"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
)

// followersMax bounds the requests that wait for events. With waitSlotsMax, it leaves a quarter of the workers to others.
const followersMax = requestsMax / 4

// followers answers audit.events. Requests with wait have their own slots and their own searches, so they delay neither
// lists nor the requests that wait for a run.
type followers struct {
	reader    *query.Reader
	waits     *waitSlots
	searching chan struct{} // has a value for each search in progress
}

func newFollowers(reader *query.Reader, life *lifecycle.Life) *followers {
	return &followers{reader: reader, waits: &waitSlots{life: life, most: followersMax}, searching: make(chan struct{}, largeMax())}
}

// events returns a page of events. With wait, it waits until the page has one.
func (h *followers) events(ctx context.Context, r *request, in api.AuditEvents) (any, error) {
	if in.Wait == "" {
		return h.reader.Events(ctx, r.caller(), in)
	}

	timeout, err := parseWait(in.Wait)
	if err != nil {
		return nil, err
	}
	if in.Newest || in.Until != "" || in.Strong {
		return nil, api.Errorf(api.Invalid, "wait", "wait follows new events, so it does not go with newest, until or strong: leave one of them out")
	}
	if err := h.reader.CatchUp(ctx, r.caller()); err != nil { // before it takes another caller's slot
		return nil, err
	}

	r.memory.Release()
	over, leave, err := h.waits.take(r)
	if err != nil {
		return nil, err
	}
	defer leave()
	waiting, cancel := context.WithTimeout(over, timeout)
	defer cancel()

	for {
		page, err := h.search(ctx, r, in)
		if err != nil || len(page.Events) > 0 || page.HistorySince != 0 {
			return page, err
		}

		in.After = page.Next
		in.After = h.reader.AwaitEvents(waiting, r.caller(), in)
		if waiting.Err() != nil {
			return api.AuditPage{Events: page.Events, Next: in.After}, nil
		}
	}
}

// search has a new deadline, since it may follow a wait.
func (h *followers) search(ctx context.Context, r *request, in api.AuditEvents) (api.AuditPage, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), deadline)
	defer cancel()

	select {
	case h.searching <- struct{}{}:
		defer func() { <-h.searching }()
		return h.reader.Events(ctx, r.caller(), in)
	case <-ctx.Done():
		return api.AuditPage{}, api.Errorf(api.Unavailable, "", "this node is busy with other followers of the event log: try again")
	}
}

// Delivery returns what a stream of events may show to a user with the token of ctx. body is a request of audit.events. The
// listener checks the user's role, and applies the filters other than function, key and project.
func (s *Service) Delivery(ctx context.Context, user string, body []byte) (query.Delivery, error) {
	ctx, cancel := context.WithTimeout(ctx, deadline)
	defer cancel()

	r, _, err := s.newRequest("audit.events", user, "", command.ReadBody(body))
	if err != nil {
		return nil, err
	}

	r.token, err = s.tokenOf(ctx, r, protocol.Token(ctx))
	if err != nil {
		return nil, err
	}

	reader := s.changer.reader
	delivery, err := s.changer.withProject(r.operation(), queries(reader, reader.NewDelivery))(ctx, r)
	if err != nil {
		return nil, err
	}
	return delivery.(query.Delivery), nil
}
