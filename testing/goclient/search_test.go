package goclient

import (
	"errors"
	"iter"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

func lastError[R any](records iter.Seq2[R, error]) (last error) {
	for _, err := range records {
		last = err
	}
	return last
}

func TestAnIncompleteSearchYieldsAllItsRunsFirst(t *testing.T) {
	inBubble(t, func(_ int, m *nats.Msg) *nats.Msg {
		if strings.Contains(string(m.Data), `"cursor":"c1"`) {
			return success(`{"records":[{"id":"b"}]}`)
		}
		return success(`{"records":[{"id":"a"}],"next":"c1","incomplete":"no output"}`)
	}, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()

		var ids string
		var last error
		for run, err := range c.SearchRuns(t.Context(), api.RunSearch{Text: "ann"}) {
			ids += run.ID
			last = err
		}
		if ids != "ab" || !errors.Is(last, client.ErrIncomplete) {
			t.Errorf("got the runs %q and %v, want ab and %v", ids, last, client.ErrIncomplete)
		}
	})
}
