package exec_test

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// attach sends a chunk as the code of r1 does. The result arrives on the channel results.
func (h *schedulingHarness) attach() {
	callbacks := h.runtime.call("r1").callbacks
	go func() {
		answer, err := callbacks.File(h.t.Context(), wire.FileRequest{Name: "a.csv"})
		h.results <- scheduleResult{answer, err}
	}()
}

func TestChunksDoNotFloodASlowLink(t *testing.T) {
	inSchedulingBubble(t, func(h *schedulingHarness) {
		const files = 10
		h.results = make(chan scheduleResult, files)
		for range files {
			h.attach()
		}

		time.Sleep(3 * wire.ReportEvery)
		if sent := len(h.newQuestions()); sent != 2 {
			h.t.Errorf("%d chunks are in flight, want 2", sent)
		}
	})
}
