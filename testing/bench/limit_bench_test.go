package bench

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

const slowCode = `import time\ndef execute(current_user, **kwargs): time.sleep(0.1)`

func createFunction(b *testing.B, nc *nats.Conn, name, code string) {
	b.Helper()
	mustAsk(b, nc, "function.create", `{"name":"`+name+`","code":"`+code+`"}`, name)
}

func createLimit(b *testing.B, nc *nats.Conn, function, fields string) {
	b.Helper()
	mustAsk(b, nc, "limit.create", `{"name":"api","functions":["`+function+`"],`+fields+`}`, "lim_")
}

// createAll creates items of a function. entry gives the group and the time of each.
func createAll(b *testing.B, nc *nats.Conn, name, function string, count int, entry func(n int) (shop string, due time.Time)) {
	b.Helper()
	var items []string
	for n := range count {
		shop, due := entry(n)
		items = append(items, fmt.Sprintf(`{"name":%q,"function":%q,"run_date_time":%q,"data":{"target_email":"someone@example.com","shop":%q,"note":"%0100d"}}`,
			name, function, due.UTC().Format(time.RFC3339Nano), shop, n))
		if len(items) == api.ManyMax || n == count-1 {
			if err := request(nc, "item.create_many", `{"items":[`+strings.Join(items, ",")+`]}`); err != nil {
				b.Fatalf("item %d: %v", n, err)
			}
			items = nil
		}
	}
}

func at(due time.Time, groups int) func(int) (string, time.Time) {
	return func(n int) (string, time.Time) { return fmt.Sprint("shop-", n%groups), due }
}

// reportLateness reports how late the runs with a name have begun.
func reportLateness(b *testing.B, p *cluster.Process, name string, want int) {
	b.Helper()
	page, err := p.Client(api.Admin).ListRuns(b.Context(), api.RunList{Name: name, Status: api.Completed, List: api.List{Limit: new(1000)}})
	if err != nil || len(page.Records) < want {
		b.Fatalf("%d runs of %s have ended, want %d: %v", len(page.Records), name, want, err)
	}
	var late []time.Duration
	for _, run := range page.Records {
		late = append(late, time.Duration(*run.LatenessMS*float64(time.Millisecond)))
	}
	report(b, name, late)
	b.ReportMetric(slices.Max(late).Seconds()*1000, name+"-max-ms")
}

// BenchmarkFair measures how late other work starts from the moment at which 100,000 items of 100 ms are due: another
// function, a trigger and, under a limit with groups, another group.
func BenchmarkFair(b *testing.B) {
	const seconds, probes = 60, 300
	for _, name := range []string{"functions", "groups"} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				p := startWithFunction(b)
				nc, due := p.Conn(), time.Now().Add(12*time.Second)
				probe := func(n int) (string, time.Time) {
					return "other", due.Add(time.Duration(n) * seconds * time.Second / probes)
				}
				createFunction(b, nc, "slow", slowCode)
				if createAll(b, nc, "function", "f", probes, probe); name == "groups" {
					createLimit(b, nc, "slow", `"group_by":"data.shop"`)
					createAll(b, nc, "group", "slow", probes, probe)
				}
				createAll(b, nc, "bulk", "slow", 100_000, at(due, 1))
				time.Sleep(time.Until(due) - time.Second) // real processes, real time
				mustAsk(b, nc, "trigger.create", `{"name":"trigger","cron_schedule":"* * * * * *","function":"f"}`, "sts_")
				time.Sleep((seconds + 2) * time.Second)
				reportLateness(b, p, "function", probes)
				if reportLateness(b, p, "trigger", seconds); name == "groups" {
					reportLateness(b, p, "group", probes)
				}
				skipped, _ := metric(b, p, `belfry_occurrences_skipped_total{reason="overlap"}`)
				b.ReportMetric(skipped, "skipped")
				p.Kill()
			}
			b.ReportMetric(0, "ns/op")
		})
	}
}

// BenchmarkBound measures to how many percent a backlog uses a bound, for ten seconds.
func BenchmarkBound(b *testing.B) {
	const lasts = 10 * time.Second
	for _, bound := range []struct {
		fields, function string
		perSecond        float64
	}{{`"rate":"10/1s"`, "f", 10}, {`"rate":"100/1s"`, "f", 100}, {`"rate":"1000/1s"`, "f", 1000}, {`"concurrency":1`, "slow", 10}, {`"concurrency":4`, "slow", 40}} {
		b.Run(strings.NewReplacer(`"`, "", "/1s", "").Replace(bound.fields), func(b *testing.B) {
			for b.Loop() {
				p := startWithFunction(b)
				nc, due := p.Conn(), time.Now().Add(2*time.Second)
				createFunction(b, nc, "slow", slowCode)
				createLimit(b, nc, bound.function, bound.fields)
				createAll(b, nc, "bulk", bound.function, 12*int(bound.perSecond), at(due, 1))
				time.Sleep(time.Until(due) + lasts + time.Second) // real processes, real time
				b.ReportMetric(100*claimsIn(cluster.Judge(b, nc), due.Add(time.Second), lasts)/bound.perSecond/lasts.Seconds(), "%-used")
				p.Kill()
			}
			b.ReportMetric(0, "ns/op")
		})
	}
}

func claimsIn(v *check.Verdict, from time.Time, length time.Duration) (n float64) {
	for _, item := range v.Items {
		if len(item.Claims) > 0 && !item.Claims[0].At.Before(from) && item.Claims[0].At.Sub(from) < length {
			n++
		}
	}
	return n
}

// BenchmarkGroupedBurst is BenchmarkBurst under a limit with a concurrency and a rate for each of 1,000 groups.
func BenchmarkGroupedBurst(b *testing.B) {
	const items = 100_000
	useDefaultCollector(b)
	for b.Loop() {
		p := startWithFunction(b)
		due := time.Now().Add(15 * time.Second)
		createLimit(b, p.Conn(), "f", `"group_by":"data.shop","group_concurrency":2,"group_rate":"100/1s"`)
		createAll(b, p.Conn(), "follow-up", "f", items, at(due, 1000))
		measureCompletion(b, p, items, due)
		p.Kill()
	}
	b.ReportMetric(0, "ns/op")
}

// BenchmarkHeld has 1,000,000 items in 100,000 groups that a rate holds, on three nodes. It measures how long another
// function takes from its creation to its end, as soon as a new leader has taken over from a killed one.
func BenchmarkHeld(b *testing.B) {
	items := setting.Number(b, "BENCH_ITEMS", 1_000_000)
	useDefaultCollector(b)
	for b.Loop() {
		m, leader := startCluster(b)
		createFunction(b, leader.Conn(), "slow", slowCode)
		createLimit(b, leader.Conn(), "slow", `"rate":"1/1s","group_by":"data.shop","group_concurrency":1`)
		createAll(b, leader.Conn(), "bulk", "slow", items, at(time.Now(), items/10))
		b.ReportMetric(memoryOf(b, leader, resident), "leader-MiB")
		time.Sleep(10 * time.Second) // the standbys save their rows
		others := slices.DeleteFunc(slices.Clone(m.Nodes), func(p *cluster.Process) bool { return p == leader })
		nc := others[0].Conn()
		leader.Kill()
		wait.Until(b, "another node decides", func() bool {
			return request(nc, "user.create", fmt.Sprintf(`{"id":"u%d"}`, time.Now().UnixNano())) == nil
		})
		begun := time.Now()
		took := mustAsk(b, nc, "function.run", `{"id":"f","wait":"15s"}`, string(api.Completed))
		b.ReportMetric(took.Seconds()*1000, "other-function-ms")
		for sorted := false; !sorted; time.Sleep(time.Second) {
			answer, err := ask(nc, "limit.get", []byte(`{"id":"api"}`))
			sorted = err == nil && strings.Contains(string(answer), `"waiting"`) && !strings.Contains(string(answer), "unsorted")
			if time.Since(begun) > 10*time.Minute {
				b.Fatalf("the backlog is not sorted after ten minutes: %s, %v", answer, err)
			}
		}
		b.ReportMetric(time.Since(begun).Seconds(), "sorted-s")
	}
	b.ReportMetric(0, "ns/op")
}
