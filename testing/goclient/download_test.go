package goclient

import (
	"io"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
)

func TestADownloadWithAWrongHashFails(t *testing.T) {
	part := func(int, *nats.Msg) *nats.Msg { return success(`{"file":{"size":1,"sha256":"00"},"data":"YQ=="}`) }

	inBubble(t, part, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()

		if _, err := c.DownloadFile(t.Context(), "fil_1", io.Discard); !api.Is(err, api.Internal) {
			t.Errorf("got %v, want an error about the hash", err)
		}
	})
}
