package disk_test

import (
	"errors"
	"log/slog"
	"os"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/storage/disk"
)

const ms = time.Millisecond

func times(count int, took time.Duration) []time.Duration {
	return slices.Repeat([]time.Duration{took}, count)
}

// probe returns the speed after these fsyncs, and whether the disk ever was slow. A negative time is an fsync that fails.
func probe(t *testing.T, fsyncs []time.Duration) (last disk.Speed, wasSlow bool) {
	var p disk.Probe
	done := make(chan struct{})

	fsync := func() error {
		if len(fsyncs) == 0 {
			close(done)
			<-t.Context().Done()
			return nil
		}

		took := fsyncs[0]
		fsyncs = fsyncs[1:]
		time.Sleep(took.Abs())
		if took < 0 {
			return errors.New("disk full")
		}
		return nil
	}
	go p.Run(t.Context(), fsync, clock.DiskProbe, slog.New(slog.DiscardHandler))

	for {
		select {
		case <-done:
			return p.Speed(), wasSlow
		case <-time.After(time.Second):
			wasSlow = wasSlow || p.Speed().Slow
		}
	}
}

func TestTheSpeedOfADisk(t *testing.T) {
	fast, slow := times(9, ms), times(9, 800*ms)
	for name, c := range map[string]struct {
		fsyncs  []time.Duration
		want    disk.Speed
		wasSlow bool
	}{
		"a fast disk":                 {fast, disk.Speed{Fsync: ms, Peak: ms}, false},
		"too few fsyncs say nothing":  {slow[:4], disk.Speed{}, false},
		"slow from the start":         {slow[:5], disk.Speed{Fsync: 800 * ms, Peak: 800 * ms, Slow: true}, true},
		"one long fsync or pause":     {slices.Concat(fast, times(1, 20*time.Second), fast), disk.Speed{Fsync: ms, Peak: ms}, false},
		"a short slow spell":          {slices.Concat(fast, slow[:4], fast), disk.Speed{Fsync: ms, Peak: ms}, false},
		"it becomes slow":             {slices.Concat(fast, slow[:5]), disk.Speed{Fsync: 800 * ms, Peak: 800 * ms, Slow: true}, true},
		"it stays near the limit":     {slices.Concat(slow, times(9, 90*ms)), disk.Speed{Fsync: 90 * ms, Peak: 800 * ms, Slow: true}, true},
		"it recovers":                 {slices.Concat(slow, fast), disk.Speed{Fsync: ms, Peak: 800 * ms}, true},
		"it recovered long ago":       {slices.Concat(slow, times(310, ms)), disk.Speed{Fsync: ms, Peak: ms}, true},
		"an fsync hangs for a minute": {slices.Concat(fast, times(1, 61*time.Second)), disk.Speed{Fsync: ms, Peak: time.Minute}, true},
		"failed fsyncs do not count":  {slices.Concat(fast, times(9, -time.Second)), disk.Speed{Fsync: ms, Peak: ms}, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				got, wasSlow := probe(t, c.fsyncs)
				if got != c.want || wasSlow != c.wasSlow {
					t.Errorf("got %+v, slow at some time: %t; want %+v, %t", got, wasSlow, c.want, c.wasSlow)
				}
			})
		})
	}
}

func TestTheFileLeavesNothingBehind(t *testing.T) {
	dir := t.TempDir()
	file, err := disk.OpenProbeFile(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	if err := file.Fsync(); err != nil {
		t.Error(err)
	}
	if entries, err := os.ReadDir(dir); err != nil || len(entries) > 0 {
		t.Errorf("the folder has %v, %v, want nothing", entries, err)
	}
}
