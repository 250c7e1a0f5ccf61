package disk

import (
	"log/slog"
	"testing"
)

// A node warns before its disk is full, refuses new work when only the reserve is left, and accepts it again when
// there is clearly more space.
func TestDiskSpaceLevels(t *testing.T) {
	const total = 1000 << 20 // 50 MiB of it are the reserve
	r := New(t.TempDir(), slog.New(slog.DiscardHandler))
	for n, step := range []struct {
		free               int64
		full, low, changed bool
	}{
		{free: 900 << 20},
		{free: 199 << 20, low: true, changed: true},
		{free: 51 << 20, low: true},
		{free: 49 << 20, full: true, low: true, changed: true},
		{free: 0, full: true, low: true},
		{free: 99 << 20, full: true, low: true}, // still full, so that the state does not alternate
		{free: 101 << 20, low: true, changed: true},
		{free: 300 << 20, changed: true},
	} {
		if changed := r.note(total, step.free); changed != step.changed || r.full.Load() != step.full || r.low.Load() != step.low {
			t.Errorf("step %d, with %d MiB free: got changed %t, full %t, low %t, want %t, %t, %t",
				n, step.free>>20, changed, r.full.Load(), r.low.Load(), step.changed, step.full, step.low)
		}
	}
}
