package bench

import (
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/setting"
)

// BenchmarkCustomerSchedules saves a schedule for each customer, with one request each. All share a name and a function.
func BenchmarkCustomerSchedules(b *testing.B) {
	const saveTarget, listTarget = 30 * time.Second, 50 * time.Millisecond

	customers := setting.Number(b, "BENCH_CUSTOMERS", 20_000)
	p := startWithFunction(b)
	nc, c := p.Conn(), p.Client(api.Admin)

	for b.Loop() {
		for hour, pass := range []string{"create", "unchanged", "replace"} {
			took := saveSchedules(b, nc, customers, 8+hour/2)
			b.ReportMetric(took.Seconds(), pass+"-s")
			if took > saveTarget {
				b.Errorf("%s took %v, want at most %v", pass, took, saveTarget)
			}
		}

		for name, filter := range map[string]func(customer int) api.TriggerList{
			"by-key":   func(n int) api.TriggerList { return api.TriggerList{Key: fmt.Sprintf("customer/%d/*", n)} },
			"by-where": func(n int) api.TriggerList { return api.TriggerList{Where: &api.Where{"customer": fmt.Sprint(n)}} },
		} {
			if median := report(b, name, listCustomers(b, c, customers, filter)); median > listTarget {
				b.Errorf("a list %s took %v at the median, want at most %v", name, median, listTarget)
			}
		}

		for _, r := range [][3]string{
			{"page", "trigger.list", `{"limit":1000}`}, {"timeline", "run.timeline", `{}`}, {"failures", "run.failures", `{}`},
		} {
			began := time.Now()
			if err := request(nc, r[1], r[2]); err != nil {
				b.Fatal(err)
			}
			b.ReportMetric(float64(time.Since(began).Milliseconds()), r[0]+"-ms")
		}

		b.ReportMetric(deleteSchedules(b, c).Seconds(), "delete-s")
	}
}

// saveSchedules saves a weekly schedule for each customer, as a backend with some threads does.
func saveSchedules(b *testing.B, nc *nats.Conn, customers, hour int) time.Duration {
	b.Helper()
	const threads = 16
	const body = `{"key":"customer/%d/digest","again":"replace","function":"f","cron_schedule":"%d %d * * %d","time_zone":%q,"data":{"plan":"team","customer":%[1]d}}`
	zones := []string{"Europe/Berlin", "America/New_York", "Asia/Tokyo"}

	began := time.Now()
	failures := make([]error, threads)

	var all sync.WaitGroup
	for thread := range threads {
		all.Go(func() {
			for n := thread; n < customers && failures[thread] == nil; n += threads {
				failures[thread] = request(nc, "trigger.create", fmt.Sprintf(body, n, n%60, hour, n%7, zones[n/60%len(zones)]))
			}
		})
	}
	all.Wait()

	if err := errors.Join(failures...); err != nil {
		b.Fatal(err)
	}
	return time.Since(began)
}

func listCustomers(b *testing.B, c *client.Client, customers int, filter func(customer int) api.TriggerList) []time.Duration {
	b.Helper()

	took := make([]time.Duration, 50)
	for n := range took {
		began := time.Now()
		page, err := c.Triggers().List(b.Context(), filter(n*customers/len(took)))
		if err != nil || len(page.Records) != 1 {
			b.Fatalf("got %d schedules and the error %v, want one", len(page.Records), err)
		}
		took[n] = time.Since(began)
	}
	return took
}

func deleteSchedules(b *testing.B, c *client.Client) time.Duration {
	b.Helper()

	began := time.Now()
	ctx := client.WithRequestID(b.Context(), fmt.Sprint("delete-", began.UnixNano()))
	for {
		done, err := c.DeleteTriggers(ctx, api.DeleteTriggers{TriggerList: api.TriggerList{Key: "customer/*"}})
		if err != nil || done.Refusal != nil {
			b.Fatal(err, done.Refusal)
		}
		if done.Changed == done.Matched {
			return time.Since(began)
		}
	}
}
