package sim

import (
	"bytes"
	"regexp"
	"strconv"
	"sync"
	"testing"

	"github.com/belfryhq/belfry/testing/setting"
)

// TestFaultsOfStores proves that clusters keep all properties while the nemesis throws only faults of stores. It also proves
// that these faults have an effect. STORE_SEEDS says how many worlds it runs.
func TestFaultsOfStores(t *testing.T) {
	setting.Long(t)
	var output lockedBuffer
	for seed := range setting.Number(t, "STORE_SEEDS", uint64(5)) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			w, v := run(t, seed, func(w *World) {
				w.plan.kinds = []string{faultCrash, faultStoreEarlier, faultStoreOfOther, faultStoreRead, faultStoreBit, faultStoreBit, faultStoreBit}
				w.plan.length, w.plan.storeMemory, w.output = 360*w.plan.scale, storeMemoryMin, &output
			})
			for _, failure := range w.failures {
				t.Error(failure)
			}
			if report := v.Report("GOMAXPROCS=1 go test -run " + t.Name() + " ./testing/sim"); report != "" {
				t.Error(report)
			}
		})
	}
	for effect, line := range map[string]string{
		"started with its store":      `has read the event log.* from=[1-9]`,
		"met a read that fails":       `store cannot be used.*` + errDisk.Error(),
		"found a bit that is changed": `store cannot be used.*checksum mismatch`,
	} {
		if n := len(regexp.MustCompile(line).FindAll(output.written.Bytes(), -1)); n == 0 {
			t.Errorf("no node has %s", effect)
		} else {
			t.Logf("%d times, a node has %s", n, effect)
		}
	}
}

// lockedBuffer takes the output of several processes.
type lockedBuffer struct {
	mu      sync.Mutex
	written bytes.Buffer
}

func (b *lockedBuffer) Write(line []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.written.Write(line)
}
