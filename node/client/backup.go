package client

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/go-json-experiment/json"

	"github.com/belfryhq/belfry/node/api"
)

// chunkTimeout bounds the wait for a chunk of a backup. The node gives up earlier, and says why.
const chunkTimeout = 15 * time.Second

// SaveStream writes all messages of api.BackupEvents or api.BackupOutput, in the form of "nats stream backup". It needs a
// superuser. It does not check that the messages are complete: "belfry backup" does.
func (c *Client) SaveStream(ctx context.Context, stream string, to io.Writer) (saved api.SavedStream, err error) {
	chunks, err := c.nc.SubscribeSync(c.nc.NewInbox())
	if err != nil {
		return saved, err
	}
	defer chunks.Unsubscribe() //nolint:errcheck // it fails only when the connection is closed
	if _, err := c.Ask(ctx, "cluster", "backup", api.Backup{Stream: stream, To: chunks.Subject}); err != nil {
		return saved, err
	}
	for {
		waiting, cancel := context.WithTimeout(ctx, chunkTimeout)
		m, err := chunks.NextMsgWithContext(waiting)
		cancel()
		switch {
		case ctx.Err() != nil:
			return saved, context.Cause(ctx)
		case err != nil && c.loggedOut() != nil:
			return saved, c.loggedOut()
		case err != nil:
			return saved, api.Errorf(api.Unavailable, "", "the node sends no more (%v): try again", err)
		case m.Reply == "":
			if err := json.Unmarshal(m.Data, &saved); err != nil || saved.Error == "" {
				return saved, err
			}
			return saved, api.Errorf(api.Unavailable, "", "%s: try again", saved.Error)
		}
		if _, err := to.Write(m.Data); err != nil {
			return saved, err
		}
		if err := m.Respond(nil); err != nil {
			return saved, fmt.Errorf("ask for the next chunk: %w", err)
		}
	}
}
