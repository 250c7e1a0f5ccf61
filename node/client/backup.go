package client

import (
	"context"
	"io"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

// chunkTimeout bounds the wait for a chunk of a backup. The node gives up earlier, and says why.
const chunkTimeout = 15 * time.Second

// SaveStream writes all messages of a stream such as api.BackupEvents, in the form of "nats stream backup". It needs a
// superuser. An interrupted transfer is an error. It does not check the messages themselves: "belfry backup" does.
func (c *Client) SaveStream(ctx context.Context, stream string, to io.Writer) (saved api.SavedStream, err error) {
	if err := checkUser(c.user); err != nil {
		return saved, err
	}
	return c.transport.saveStream(ctx, c.newRequest("cluster", "backup"), stream, to)
}
