package bench

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

// BenchmarkDueAtARate measures the processor time of a run, with Python, while runs are due at a steady rate.
func BenchmarkDueAtARate(b *testing.B) {
	const seconds = 10
	useDefaultCollector(b)
	for _, rate := range []int{500, 2000} {
		b.Run(fmt.Sprint(rate), func(b *testing.B) {
			for b.Loop() {
				p := startWithFunction(b)
				nc, begin, items := p.Conn(), time.Now().Add(5*time.Second), make([]string, api.ManyMax)
				for n := range rate * seconds {
					due := begin.Add(time.Duration(n) * time.Second / time.Duration(rate))
					if items[n%len(items)] = item(n, due.UTC().Format(time.RFC3339Nano)); (n+1)%len(items) > 0 {
						continue
					}
					if err := request(nc, "item.create_many", `{"items":[`+strings.Join(items, ",")+`]}`); err != nil {
						b.Fatal(err)
					}
				}
				time.Sleep(time.Until(begin)) // real processes, real time
				before := processorTimeOfTree(p.Pid())
				time.Sleep(seconds*time.Second + 200*time.Millisecond)
				b.ReportMetric(float64((processorTimeOfTree(p.Pid())-before).Microseconds())/float64(rate*seconds), "cpu-µs/run")
				status, err := p.Client(api.Admin).ClusterStatus(b.Context())
				if err != nil || status.Items[api.Completed] != rate*seconds {
					b.Fatalf("got the items %v, error %v, want %d completed", status.Items, err, rate*seconds)
				}
				p.Kill()
			}
			b.ReportMetric(0, "ns/op")
		})
	}
}

// processorTimeOf returns that of a process and its children that have ended.
func processorTimeOf(pid int) (used time.Duration) {
	const tick = 10 * time.Millisecond
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	_, rest, found := strings.Cut(string(stat), ") ")
	if !found { // it has just ended
		return 0
	}
	for _, field := range strings.Fields(rest)[11:15] { // utime, stime, cutime, cstime
		ticks, _ := strconv.Atoi(field)
		used += time.Duration(ticks) * tick
	}
	return used
}

// processorTimeOfTree returns that of a process and all its descendants, also of those that have ended.
func processorTimeOfTree(pid int) time.Duration {
	used := processorTimeOf(pid)
	lists, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", pid))
	for _, list := range lists {
		children, _ := os.ReadFile(list)
		for child := range strings.FieldsSeq(string(children)) {
			id, _ := strconv.Atoi(child)
			used += processorTimeOfTree(id)
		}
	}
	return used
}
