package exec_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

func TestProgressTakesTurnsInHeartbeatsAndEndsInTheReport(t *testing.T) {
	const runs = 300
	inBubble(t, exec.Config{Slots: runs}, func(h *harness) {
		for n := range runs {
			id := fmt.Sprint("r", n)
			h.send(h.run(id, uint64(100+n)))
			h.runtime.call(id).callbacks.Progress(wire.Progress{Done: 1, Note: strings.Repeat("ü", 1000)})
		}

		heard := map[string]wire.Progress{}
		for range 2 {
			progress := h.ask("node-a", 10).Progress
			if len(progress) == runs {
				t.Error("one heartbeat has all the long notes")
			}
			for _, p := range progress {
				heard[p.Run] = p.Progress
			}
		}
		if len(heard) != runs || heard["r0"].Note != strings.Repeat("ü", 98)+"…" {
			t.Errorf("heard of %d runs, such as %v, want all with a short note", len(heard), heard["r0"])
		}

		h.runtime.call("r0").callbacks.Progress(wire.Progress{Done: 2})
		h.complete("r0")
		if got := h.wantReport(wire.Completed).Data.Progress; got == nil || got.Done != 2 {
			t.Errorf("the report has %v, want the last value", got)
		}
	})
}
