package fair_test

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

func heapBytes() float64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc)
}

// BenchmarkChoice has 1,000,000 runs in 100,000 groups. A choice is what the queue does for a claim and the end of its attempt,
// without folding their events. The memory is what the queue adds to the entries of the state.
func BenchmarkChoice(b *testing.B) {
	const runs, groups, choices = 1_000_000, 100_000, 200_000
	for b.Loop() {
		w := newWorld("p")
		w.fold(eventlog.EntityLimit, "lim_1", &eventlog.LimitCreated{Spec: eventlog.LimitSpec{Functions: []eventlog.Ref{{ID: "fun_0"}}, GroupBy: "data.g", GroupConcurrency: new(1)}})
		for n := range runs {
			w.addItem(fmt.Sprintf("sci_%026d", n), "fun_0", fmt.Sprint("shop-", n%groups), 0)
			w.now += eventlog.Time(max(0, n%1000-998))
		}
		var due [2][]*projection.Due // the first run of each group, and the others
		for n := 0; n < runs; n++ {
			d := w.state.TakeDue(w.now)
			later := 0
			if d.ID >= fmt.Sprintf("sci_%026d", groups) {
				later = 1
			}
			due[later] = append(due[later], d)
		}
		w.takeDue()
		for n, unit := range []string{"B/group", "B/run"} {
			before := heapBytes()
			for _, d := range due[n] {
				w.queue.Add(d)
			}
			w.takeDue()
			b.ReportMetric((heapBytes()-before)/float64(len(due[n])), unit)
		}
		runtime.KeepAlive(due)
		begun := time.Now()
		for range choices {
			first, _ := w.queue.First("p")
			w.queue.Start(first, func() {})
		}
		b.ReportMetric(float64(time.Since(begun).Nanoseconds())/1000/choices, "µs/choice")
	}
}
