package bench

import (
	"encoding/json/v2"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

const (
	// instant is how long a person may wait for Needs attention, and for the first results of a search.
	instant = 150 * time.Millisecond
	// outageRounds is how many times each figure of this file is measured.
	outageRounds = 5
)

// BenchmarkAfterAnOutage measures what an operator reads among a tenth of BENCH_HISTORY runs, and then among all. In each
// part, 11 % of the runs have failed, and as many are their reruns, which have failed too.
func BenchmarkAfterAnOutage(b *testing.B) {
	most := setting.Number(b, "BENCH_HISTORY", 200_000)
	if most == 0 || most%(100*api.ManyMax) != 0 {
		b.Fatalf("BENCH_HISTORY is %d: set it to a multiple of %d", most, 100*api.ManyMax)
	}

	useDefaultCollector(b)
	for b.Loop() {
		o := startOutage(b)
		for _, runs := range []int{most / 10, most} {
			failures := (runs - o.runs) * 11 / 100 / api.ManyMax * api.ManyMax
			o.run("f", runs-o.runs-2*failures)
			o.run("failing", failures)
			o.rerunAll(api.RetryMany{Since: o.began})
			o.runs += failures
			o.waitForEnds(o.runs)
			o.measureReads()
		}
		o.node.Kill()
	}
	b.ReportMetric(0, "ns/op")
}

// BenchmarkRetryMany measures the reruns of a tenth of BENCH_FAILURES failures, and then of all, each in BENCH_ROUNDS rounds.
// Their function is paused, so the figures leave out the work of the reruns.
func BenchmarkRetryMany(b *testing.B) {
	most := setting.Number(b, "BENCH_FAILURES", 100_000)
	rounds := setting.Number(b, "BENCH_ROUNDS", outageRounds)
	if most == 0 || most%(10*api.ManyMax) != 0 {
		b.Fatalf("BENCH_FAILURES is %d: set it to a multiple of %d", most, 10*api.ManyMax)
	}

	useDefaultCollector(b)
	for b.Loop() {
		o := startOutage(b)

		var perRun []float64
		for _, failures := range []int{most / 10, most} {
			o.run("failing", failures-o.runs)
			mustAsk(b, o.conn, "function.pause", `{"id":"failing"}`, `"id"`)
			perRun = append(perRun, o.measureReruns(rounds))
			mustAsk(b, o.conn, "function.resume", `{"id":"failing"}`, `"id"`)
		}

		b.ReportMetric(perRun[1]/perRun[0], "growth-per-run")
		o.node.Kill()
	}
	b.ReportMetric(0, "ns/op")
}

// outage is a node with a function that completes, and one that fails.
type outage struct {
	b     *testing.B
	node  *cluster.Process
	conn  *nats.Conn
	runs  int    // so far; the argument order_id counts them from firstOrder
	began string // when the last call of run began
}

const firstOrder = 1_000_000

func startOutage(b *testing.B) *outage {
	b.Helper()

	node := startWithFunction(b)
	mustAsk(b, node.Conn(), "function.create", fmt.Sprintf(`{"name":"failing","keep_worker":true,"code":%q}`, failingCode), `"id"`)
	return &outage{b: b, node: node, conn: node.Conn()}
}

// run returns when further runs of a function have ended.
func (o *outage) run(function string, runs int) {
	const backlog = 10_000 // each wait has a time limit

	o.began = time.Now().UTC().Format(time.RFC3339Nano)
	for end := o.runs + runs; o.runs < end; o.runs += api.ManyMax {
		if o.runs%backlog == 0 {
			o.waitForEnds(o.runs - backlog)
		}

		createMany(o.b, o.conn, firstOrder+o.runs, func(n int) []byte {
			return fmt.Appendf(nil, `{"name":"order %d","after":"0s","function":%q,"data":{"order_id":%[1]d,"email":"c%[1]d@example.com"}}`, n, function)
		})
	}
	o.waitForEnds(o.runs)
}

func (o *outage) waitForEnds(runs int) {
	c := o.node.Client(api.Admin)
	wait.Until(o.b, fmt.Sprintf("%d runs have ended", runs), func() bool {
		time.Sleep(50 * time.Millisecond) // more frequent requests would slow down the node

		completed, _ := c.CountRuns(o.b.Context(), api.RunList{Status: api.Completed}) // 0 after an error
		failed, _ := c.CountRuns(o.b.Context(), api.RunList{Status: api.Failed})
		return completed.Count+failed.Count >= runs
	})
}

// rerunAll repeats the request as the CLI does, and returns the number of reruns.
func (o *outage) rerunAll(in api.RetryMany) int {
	c := o.node.Client(api.Admin)
	ctx := client.WithRequestID(o.b.Context(), fmt.Sprint("rerun-", o.runs))

	for before := 0; ; {
		sum, err := c.RetryRuns(ctx, in)
		if err != nil || sum.Retried == before {
			o.b.Fatalf("after %d reruns: got %+v, %v", before, sum, err)
		}
		if sum.Retried == sum.Matched {
			return sum.Retried
		}
		before = sum.Retried
	}
}

// measureReruns reruns all failures in each round, and then puts the data directory back. It returns the median of the
// node's processor time for a run, in µs.
func (o *outage) measureReruns(rounds int) float64 {
	b := o.b
	saved := b.TempDir()
	o.restartAfter(func() error { return os.CopyFS(saved, os.DirFS(o.node.Dir)) })

	var took, used []time.Duration
	for range rounds {
		start := time.Now()
		before := processorTimeOf(o.node.Pid())
		if reruns := o.rerunAll(api.RetryMany{Since: "2000-01-01T00:00:00Z"}); reruns != o.runs {
			b.Fatalf("%d runs are rerun, want %d", reruns, o.runs)
		}
		took = append(took, time.Since(start))
		used = append(used, processorTimeOf(o.node.Pid())-before)

		o.restartAfter(func() error {
			if err := os.RemoveAll(o.node.Dir); err != nil {
				return err
			}
			return os.CopyFS(o.node.Dir, os.DirFS(saved))
		})
	}

	perRun := float64(medianOfRounds(used).Microseconds()) / float64(o.runs)
	b.ReportMetric(medianOfRounds(took).Seconds(), fmt.Sprintf("%d-s", o.runs))
	b.ReportMetric(perRun, fmt.Sprintf("%d-cpu-µs/run", o.runs))
	return perRun
}

func (o *outage) restartAfter(change func() error) {
	if err := o.node.Stop(); err != nil {
		o.b.Fatal(err)
	}
	if err := change(); err != nil {
		o.b.Fatal(err)
	}

	o.node.Start()
	o.conn = o.node.Conn()
}

// measureReads sends the requests of the web UI. The searches are for the oldest run, which is their worst case.
func (o *outage) measureReads() {
	const (
		byName     = `"name":"order 1000000","limit":50,"order":"due","brief":true,"partial":true`
		byText     = `"text":"1000000","unstarted":true,"without_built_in":true,"limit":20,"brief":true`
		byArgument = byText + `,"argument":true`
	)

	o.measure("attention", instant, func() { mustAsk(o.b, o.conn, "run.failures", `{}`, `"count"`) })

	for _, search := range []struct{ name, verb, fields string }{
		{"name", "item.list", byName},
		{"argument", "run.search", byArgument},
		{"text", "run.search", byText},
	} {
		o.measure(search.name+"-first", instant, func() { o.page(search.verb, search.fields, "") })
	}

	o.measure("argument-all", 0, func() {
		page := o.page("run.search", byArgument, "")
		for len(page.Records) == 0 && page.Next != "" {
			page = o.page("run.search", byArgument, page.Next)
		}
		if len(page.Records) != 1 {
			o.b.Errorf("the search finds %d runs, want 1", len(page.Records))
		}
	})
}

func (o *outage) page(verb, fields, cursor string) (page api.Page[api.Meta]) {
	answer, err := ask(o.conn, verb, fmt.Appendf(nil, `{%s,"cursor":%q}`, fields, cursor))
	if err == nil {
		err = json.Unmarshal(answer, &page)
	}
	if err != nil {
		o.b.Fatal(err)
	}
	return page
}

// measure reports the median time of a read, and logs if that exceeds a bound other than 0.
func (o *outage) measure(name string, bound time.Duration, read func()) {
	var took []time.Duration
	for range outageRounds {
		start := time.Now()
		read()
		took = append(took, time.Since(start))
	}

	median := medianOfRounds(took)
	o.b.ReportMetric(median.Seconds(), fmt.Sprintf("%s-%d-s", name, o.runs))
	o.b.Logf("%s: %v among %d runs", name, median, o.runs) // a failed benchmark prints no metrics

	if bound != 0 && median > bound {
		o.b.Errorf("%s takes %v among %d runs, want at most %v", name, median, o.runs, bound)
	}
}

func medianOfRounds(all []time.Duration) time.Duration {
	return percentile(slices.Sorted(slices.Values(all)), 0.5)
}
