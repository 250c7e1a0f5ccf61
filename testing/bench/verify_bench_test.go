package bench

import (
	"context"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
)

// BenchmarkVerify measures how much `audit verify` on a log of 120,000 events slows down creates of one client,
// creates of 64 clients, and 200 runs a second.
func BenchmarkVerify(b *testing.B) {
	for b.Loop() {
		p := cluster.New(b)
		p.Start()
		if _, err := p.Client(api.Admin).Functions().Create(b.Context(), api.FunctionInput{Name: new("f"), Code: new(code)}); err != nil {
			b.Fatal(err)
		}
		if _, err := p.Client(api.Admin).Functions().Create(b.Context(), api.FunctionInput{Name: new("clock"), Code: new(clockCode)}); err != nil {
			b.Fatal(err)
		}
		fill(b, p, 120_000)
		verifyLoad(b, p, "warm")
		before := verifyLoad(b, p, "before")
		memory := memoryOf(b, p, resident)
		start := time.Now()
		v, err := p.Client(api.Admin).VerifyAudit(b.Context(), "", nil)
		if err != nil || v.Status != api.VerifyClean || v.Compared != v.Sections {
			b.Fatalf("got the verdict %+v, %v, want a clean one that compared all sections", v, err)
		}
		b.ReportMetric(float64(v.Events)/time.Since(start).Seconds(), "idle-events/s")
		b.ReportMetric(memoryOf(b, p, resident)-memory, "more-MiB")

		ctx, stop := context.WithCancel(b.Context())
		verified, rounds := make(chan struct{}), 0
		go func() {
			defer close(verified)
			for ctx.Err() == nil {
				// Not with ctx: each verification must end before the next measurement.
				v, err := p.Client(api.Admin).VerifyAudit(b.Context(), "", nil)
				if err == nil && v.Status != api.VerifyClean {
					b.Errorf("got the verdict %+v, want a clean one", v)
				}
				rounds++
			}
		}()
		during := verifyLoad(b, p, "during")
		stop()
		<-verified
		b.ReportMetric(float64(rounds), "verifications")
		after := verifyLoad(b, p, "after")
		for n, name := range []string{"create-p50", "creates/s", "late-p50", "late-p99"} {
			b.ReportMetric(2*during[n]/(before[n]+after[n]), name+"-ratio")
		}
	}
	b.ReportMetric(0, "ns/op")
}

// fill creates items that are due in the far future.
func fill(b *testing.B, p *cluster.Process, n int) {
	b.Helper()
	nc := p.Conn()
	one := `{"name":"i","run_date_time":"2100-01-01T00:00:00Z","function":"f","data":{"note":"` + strings.Repeat("x", 100) + `"}}`
	body := `{"items":[` + strings.Repeat(one+",", api.ManyMax-1) + one + `]}`
	for range n / api.ManyMax {
		m, err := nc.Request("belfry.api.admin.item.create_many", []byte(body), 20*time.Second)
		if err != nil || m.Header.Get(api.HeaderError) != "" {
			b.Fatal(err, m)
		}
	}
}

// verifyLoad sends requests for some seconds. It returns the median time of a create of one client, the creates per
// second of 64 clients, and the median and the 99th percentile of the lateness of runs.
func verifyLoad(b *testing.B, p *cluster.Process, name string) [4]float64 {
	b.Helper()
	const lone, clients, each, second, seconds = 3000, 64, 400, 200, 8
	nc := p.Conn()
	took := make([]time.Duration, lone)
	for i := range took {
		start := time.Now()
		if err := create(nc, i); err != nil {
			b.Fatal(err)
		}
		took[i] = time.Since(start)
	}
	p50 := report(b, name+"-create", took)

	var load sync.WaitGroup
	start := time.Now()
	for range clients {
		nc := p.Conn()
		load.Go(func() {
			for i := range each {
				if err := create(nc, i); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	load.Wait()
	rate := float64(clients*each) / time.Since(start).Seconds()
	b.ReportMetric(rate, name+"-creates/s")

	journal := filepath.Join(b.TempDir(), "journal")
	begin := time.Now().Add(3 * time.Second)
	for n := range second * seconds {
		createDue(b, nc, begin.Add(time.Duration(n)*time.Second/second), journal)
	}
	time.Sleep(time.Until(begin.Add((seconds + 2) * time.Second)))
	late := lateness(b, journal)
	if len(late) != second*seconds {
		b.Fatalf("%d items ran, want %d", len(late), second*seconds)
	}
	lateP50 := report(b, name+"-late", late)
	return [4]float64{float64(p50), rate, float64(lateP50), float64(percentile(late, 0.99))}
}
