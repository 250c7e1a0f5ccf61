package scheduler_test

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/internal/uploadid"
)

func TestAnOldExecutorGetsNoItemWithALargeValue(t *testing.T) {
	withStore(t, func(t *testing.T, h *harness) {
		large := func(in *api.ItemInput) {
			in.Data = []byte(`{"a":{"belfry_value":"1 MB","belfry_file":"` + uploadid.New("admin", "hello", 1, "") + `"}}`)
		}

		old := h.serve(4, succeed(time.Second))
		h.do(h.newItem("large", "hello", 0, large), h.newItem("small", "hello", 0))
		h.wantReceived(old, "small")

		h.restart(time.Second) // the index row must mark the item
		h.wantReceived(old, "small")

		h.wantReceived(h.serveDeclining("current"), "large")
	})
}
