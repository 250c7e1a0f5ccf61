package service

import (
	"context"
	"encoding/json/v2"
	"sync"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

const (
	verbDeliver  = "hook.deliver"
	verbBodyPart = "hook.body_part"

	// bodyPartBytes is how much of a body travels in one NATS message.
	bodyPartBytes = api.HookBodyBytesMax + 1
)

// forwardedPost is a delivery that may have only the first part of its body.
type forwardedPost struct {
	api.HookPost
	Holder string `json:"holder,omitzero"` // the node that has the whole body
	Size   int    `json:"size,omitzero"`   // of the whole body
}

// bodyPartInput is the request of verbBodyPart. Its request id is that of the delivery.
type bodyPartInput struct {
	Offset int `json:"offset"`
}

// largeBodies gets bodies to the leader that exceed a NATS message. The node that took the delivery keeps the body until it
// responds, and the leader fetches it in parts. So nothing has to expire, and the next leader can fetch it again.
type largeBodies struct {
	peers *peers
	held  sync.Map // []byte by request id
}

// hold prepares a delivery for being forwarded. Call release after the response.
func (b *largeBodies) hold(r *request) {
	var post forwardedPost
	if len(r.body.JSON) <= bodyPartBytes || json.Unmarshal(r.body.JSON, &post) != nil || len(post.Body) < bodyPartBytes {
		return
	}
	b.held.Store(r.id, post.Body)

	post.Holder = b.peers.name
	post.Size = len(post.Body)
	post.Body = post.Body[:bodyPartBytes]
	r.body = command.ReadBody(api.JSON(post))
}

func (b *largeBodies) release(r *request) { b.held.Delete(r.id) }

// part carries out verbBodyPart.
func (b *largeBodies) part(_ context.Context, r *request, in bodyPartInput) (any, error) {
	held, _ := b.held.Load(r.id)
	body, _ := held.([]byte)
	if in.Offset < 0 || in.Offset >= len(body) {
		return nil, api.Errorf(api.NotFound, "", "the delivery has ended: send it again")
	}
	return body[in.Offset:min(len(body), in.Offset+bodyPartBytes)], nil
}

// whole returns the whole body of a delivery.
func (b *largeBodies) whole(ctx context.Context, r *request, post forwardedPost) ([]byte, error) {
	if held, isHere := b.held.Load(r.id); isHere {
		return held.([]byte), nil
	}

	body := post.Body
	for len(body) < post.Size {
		next := &request{verb: verbBodyPart, id: r.id, body: command.ReadBody(api.JSON(bodyPartInput{Offset: len(body)}))}
		answer, err := b.peers.forward(ctx, ctx, next, post.Holder, 0)

		var part []byte
		if err != nil || json.Unmarshal(answer, &part) != nil {
			return nil, api.Errorf(api.Unavailable, "", "the leader did not get the body from node %s: send it again; nothing was stored", post.Holder)
		}
		body = append(body, part...)
	}
	return body, nil
}

// retryLater makes peers.route try a delivery again after a temporary error, until api.HookWait is over. Other requests leave
// that to their clients, but some vendors never retry.
func (h *hooks) retryLater(err error) error {
	if err == nil || api.OutcomeOf(err) == api.Rejected || api.AsError(err).Owner != "" {
		return err
	}

	temporary := *api.AsError(err)
	return temporary.DecidedBy(h.bodies.peers.name)
}
