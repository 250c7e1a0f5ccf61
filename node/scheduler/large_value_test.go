package scheduler_test

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/internal/fileref"
	"github.com/belfryhq/belfry/node/api"
)

func TestAnOldExecutorGetsNoItemWithALargeValue(t *testing.T) {
	withStore(t, func(t *testing.T, h *harness) {
		large := func(in *api.ItemInput) {
			in.Data = []byte(`{"a":{"belfry_value":"1 MB","belfry_file":"` + fileref.UploadID("admin", "hello", 1, "") + `"}}`)
		}

		old := h.serve(4, succeed(time.Second))
		h.do(h.newItem("large", "hello", 0, large), h.newItem("small", "hello", 0))
		h.wantReceived(old, "small")

		h.restart(time.Second) // the index row must mark the item
		h.wantReceived(old, "small")

		h.wantReceived(h.serveDeclining("current"), "large")
	})
}
