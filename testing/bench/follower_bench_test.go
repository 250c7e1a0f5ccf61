package bench

import (
	"bufio"
	"context"
	"encoding/json/jsontext"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// followerBound is the median time in which an outcome must reach a follower.
const followerBound = 10 * time.Millisecond

// BenchmarkFollower measures the time from a request that cancels an item until a follower has that outcome, including
// its commit. BENCH_FOLLOWERS further followers wait for other keys.
func BenchmarkFollower(b *testing.B) {
	for name, follow := range map[string]func(*testing.B, *cluster.Process, func()){"nats": followOverNATS, "sse": followOverHTTP} {
		b.Run(name, func(b *testing.B) {
			p := startWithFunction(b)
			waitForOtherKeys(b, p)

			outcomes := setting.Number(b, "BENCH_OUTCOMES", 500)
			arrived := make(chan time.Time, outcomes)
			follow(b, p, func() { arrived <- time.Now() })

			nc := p.Conn()
			var all []time.Duration
			for n := range outcomes {
				mustAsk(b, nc, "item.create", fmt.Sprintf(`{"name":"n","function":"f","key":"order/%d","after":"1d"}`, n), "sci_")

				start := time.Now()
				mustAsk(b, nc, "item.cancel", fmt.Sprintf(`{"key":"order/%d"}`, n), "Canceled")
				select {
				case at := <-arrived:
					all = append(all, at.Sub(start))
				case <-time.After(wait.Timeout):
					b.Fatalf("outcome %d has not arrived", n)
				}
			}

			if p50 := report(b, "outcome", all); p50 > followerBound {
				b.Errorf("an outcome takes %v at the median, want at most %v", p50, followerBound)
			}
			b.ReportMetric(0, "ns/op")
		})
	}
}

func waitForOtherKeys(b *testing.B, p *cluster.Process) {
	c := p.Client(api.Admin)
	for n := range setting.Number(b, "BENCH_FOLLOWERS", 100) {
		go followKey(b.Context(), c, fmt.Sprint("other/", n), func() {})
	}
}

func followOverNATS(b *testing.B, p *cluster.Process, each func()) {
	go followKey(b.Context(), p.Client(api.Admin), "order/*", each)
}

// followKey ends with ctx. After another error, the benchmark misses an outcome.
func followKey(ctx context.Context, c *client.Client, key string, each func()) {
	_ = c.FollowAudit(ctx, api.AuditEvents{Key: key}, func(jsontext.Value) error {
		each()
		return nil
	})
}

func followOverHTTP(b *testing.B, p *cluster.Process, each func()) {
	request, err := http.NewRequestWithContext(b.Context(), http.MethodGet, "http://"+p.HTTP+"/api/events?key=order/*&after=0&places=true", nil)
	must(b, err)
	response, err := http.DefaultClient.Do(request) //nolint:bodyclose // the goroutine closes it
	must(b, err)

	go func() {
		defer response.Body.Close()
		for lines := bufio.NewScanner(response.Body); lines.Scan(); {
			if strings.HasPrefix(lines.Text(), "data: ") {
				each()
			}
		}
	}()
}
