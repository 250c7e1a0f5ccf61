package bench

import (
	"fmt"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
)

const (
	printingCode = `def execute(current_user, lead, **kwargs):
    print(f"Loading the lead {lead} from the CRM")
    print(f"Sending the invoice INV-{lead}-A to lead{lead}@example.com")
    print("The mail server has accepted the message")
    return {"sent": True, "lead": lead}
`
	verboseCode = `def execute(current_user, lead, **kwargs):
    for n in range(200):
        print(f"Checking row {n} of the lead {lead}.")
    raise ValueError("no route")
`
)

// BenchmarkSearch measures searches through all of BENCH_SEARCH runs, each of which prints three lines. One in a thousand
// fails twice with long output, so the search also reads both streams. The first search has cold caches.
func BenchmarkSearch(b *testing.B) {
	runs := setting.Number(b, "BENCH_SEARCH", 100_000)
	if runs == 0 || runs%api.ManyMax != 0 {
		b.Fatalf("BENCH_SEARCH is %d: set it to a multiple of %d", runs, api.ManyMax)
	}

	useDefaultCollector(b)
	for b.Loop() {
		p := startWithFunction(b)
		nc := p.Conn()
		mustAsk(b, nc, "function.update", fmt.Sprintf(`{"id":"f","code":%q}`, printingCode), `"id"`)
		mustAsk(b, nc, "function.create", fmt.Sprintf(`{"name":"rare","code":%q,"retry":{"max_attempts":2,"backoff":"1s"}}`, verboseCode), `"id"`)
		runItems(b, p, runs)

		c := p.Client(api.Admin)
		for _, search := range []struct {
			name, text string
			want       int
		}{
			{"output", "inv-1-a", 1},
			{"long-output", "row 199 of the lead 0.", 1},
			{"none", "zoë@example.com", 0},
		} {
			start := time.Now()
			found := 0
			for _, err := range c.SearchRuns(b.Context(), api.RunSearch{Text: search.text}) {
				if err != nil {
					b.Fatal(err)
				}
				found++
			}

			b.ReportMetric(time.Since(start).Seconds(), search.name+"-s")
			if found != search.want {
				b.Errorf("%q finds %d runs, want %d", search.text, found, search.want)
			}
		}
		p.Kill()
	}
	b.ReportMetric(0, "ns/op")
}
