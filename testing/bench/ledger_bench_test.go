package bench

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// BenchmarkLedger measures trigger.ledger for a year of a daily schedule, beside BENCH_LEDGER other runs. A backfill
// makes the runs of that year, before the others push them out of all caches. The first response must come within a second.
func BenchmarkLedger(b *testing.B) {
	const (
		year    = `"id":"daily","from":"2025-01-01","to":"2025-12-31"`
		request = `{` + year + `,"limit":1000}`
		want    = `"succeeded":365,`
	)
	runs := setting.Number(b, "BENCH_LEDGER", 2_000_000)
	if runs%api.ManyMax != 0 {
		b.Fatalf("BENCH_LEDGER is %d: set it to a multiple of %d", runs, api.ManyMax)
	}

	useDefaultCollector(b)
	for b.Loop() {
		p := startWithFunction(b)
		nc := p.Conn()
		mustAsk(b, nc, "function.create", fmt.Sprintf(`{"name":"rare","code":%q}`, failingCode), `"id"`)
		mustAsk(b, nc, "trigger.create", `{"name":"daily","cron_schedule":"0 9 * * *","time_zone":"Europe/Berlin","function":"f"}`, `"id"`)
		mustAsk(b, nc, "trigger.backfill", `{`+year+`}`, `"count":365`)
		wait.Until(b, "the backfill has ended", func() bool {
			trigger, _ := ask(nc, "trigger.get", []byte(`{"name":"daily"}`))
			return bytes.Contains(trigger, []byte(`"ended":365`))
		})
		runItems(b, p, runs)

		start := time.Now()
		mustAsk(b, nc, "trigger.ledger", request, want)
		first := time.Since(start)
		if first > time.Second {
			b.Errorf("the first response took %v, want at most 1s", first)
		}

		b.ReportMetric(float64(first.Milliseconds()), "first-ms")
		read{"year", "trigger.ledger", request, want}.measure(b, nc)
		p.Kill()
	}
	b.ReportMetric(0, "ns/op")
}
