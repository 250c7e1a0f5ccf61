//go:build !windows

package backup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
)

const (
	// chunkTimeout is how long a caller may take to ask for the next chunk. The NATS server waits as long.
	chunkTimeout = 5 * time.Second
	// chunkBytes is below the 1 MB of a message.
	chunkBytes = 256 << 10
)

// transfer sends one stream to a caller, in one of the two ways of api.Backup.
type transfer struct {
	ctx  context.Context //nolint:containedctx // io.Writer has none
	conn *nats.Conn
	next *nats.Subscription // where the caller asks for more
	// inbox is where the chunks go. Without one, each chunk is the response to a request.
	inbox string
	// refused is a request with an invalid key. Its caller still waits for a response.
	refused *nats.Msg
}

func (t *transfer) Write(p []byte) (int, error) {
	for chunk := range slices.Chunk(p, chunkBytes) {
		if err := t.send(chunk); err != nil {
			return 0, err
		}
	}
	return len(p), nil
}

func (t *transfer) send(chunk []byte) error {
	if t.inbox == "" {
		return t.respondSealed(chunk)
	}

	if err := t.conn.PublishRequest(t.inbox, t.next.Subject, chunk); err != nil {
		return err
	}
	_, err := t.await()
	return err
}

// end sends the last message, which is an api.SavedStream.
func (t *transfer) end(saved []byte) error {
	if t.inbox != "" {
		return t.conn.Publish(t.inbox, saved)
	}

	last := &nats.Msg{Data: saved, Header: nats.Header{api.HeaderBackupEnd: {"true"}}}
	if t.refused != nil {
		return t.refused.RespondMsg(last)
	}

	request, err := t.await()
	if err != nil {
		return err
	}
	return request.RespondMsg(last)
}

func (t *transfer) respondSealed(chunk []byte) error {
	request, err := t.await()
	if err != nil {
		return err
	}

	sealed, err := protocol.SealChunk(request.Data, chunk)
	if err != nil {
		t.refused = request
		return err
	}
	return request.Respond(sealed)
}

func (t *transfer) await() (*nats.Msg, error) {
	waiting, cancel := context.WithTimeout(t.ctx, chunkTimeout)
	defer cancel()

	request, err := t.next.NextMsgWithContext(waiting)
	if errors.Is(err, context.DeadlineExceeded) {
		return nil, fmt.Errorf("the caller has not asked for the next chunk within %s", chunkTimeout)
	}
	return request, err
}
