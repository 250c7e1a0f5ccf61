package service

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// BenchmarkPage measures the requests of the web page, with 2,000 triggers (a tenth of them due each
// second), 100,000 queued items and 200,000 past runs of the last day. Those of 200 triggers have failed.
func BenchmarkPage(b *testing.B) {
	c := newTestCluster(b, "a")
	defer c.stop()
	function, recent, triggers := c.createFunction(), "", make([]string, 2000)
	now := eventlog.TimeOf(time.Now())
	later := now + 3600_000 // after the end of the benchmark
	for n := range triggers {
		triggers[n] = fmt.Sprintf("sts_%026d", n)
		d := &eventlog.TriggerCreated{Name: fmt.Sprint("trigger ", n)}
		d.CronSchedule = []string{"* * * * * *", "*/5 * * * *", "* * * * *", "0 * * * *", "7 3 * * *"}[min(n%10, 4)]
		d.Function.ID, d.Active, d.NextRun = function, true, later
		d.TimeZone = []string{"", "Europe/Berlin"}[n/10%2]
		c.fold("a", eventlog.EntityTrigger, triggers[n], triggers[n], now, d)
		if n < api.RecentTriggersMax {
			recent += fmt.Sprintf(",%q", triggers[n])
		}
	}
	for n := range 100_000 {
		d := &eventlog.ItemCreated{Name: fmt.Sprint("item ", n)}
		d.Function.ID, d.RunDateTime = function, later+eventlog.Time(n*400)
		d.Key, d.Data = fmt.Sprint("lead/", n), fmt.Appendf(nil, `{"lead":%d,"email":"lead%[1]d@example.com"}`, n)
		item := fmt.Sprintf("sci_%026d", n)
		c.fold("a", eventlog.EntityItem, item, item, now, d)
	}
	for n := range 200_000 {
		at, run, trigger := now-eventlog.Time((200_000-n)*432), fmt.Sprintf("run_%026d", n), triggers[n%len(triggers)]
		d := &eventlog.TriggerFired{Run: run, ScheduledFor: at, Name: "trigger", NextRun: later}
		d.Function.ID = function
		c.fold("a", eventlog.EntityTrigger, trigger, trigger, at, d)
		if n%10 == 0 {
			c.fold("a", eventlog.EntityRun, run, trigger, at, failed(fmt.Sprint("no customer ", n)))
		} else {
			c.fold("a", eventlog.EntityRun, run, trigger, at, &eventlog.Completed{})
		}
	}
	last := c.call("no customer 1", "") // only this one is in the log
	for _, request := range []struct{ name, verb, body string }{
		{"timeline", "run.timeline", `{}`},
		{"timeline of a month", "run.timeline", fmt.Sprintf(`{"since":%q,"until":%q}`, now-24*3600_000, now+29*24*3600_000)},
		{"recent", "run.recent", `{"triggers":[` + recent[1:] + `]}`},
		{"item.count", "item.count", `{"name":"item 9"}`},
		{"run.count", "run.count", `{"name":"trig"}`},
		{"stats", "run.stats", `{}`},
		{"stats of a trigger", "run.stats", fmt.Sprintf(`{"trigger":%q}`, triggers[7])},
		{"queue history", "run.queue_history", `{}`},
		{"queue history of a day", "run.queue_history", fmt.Sprintf(`{"since":%q}`, now-24*3600_000)},
		{"failures", "run.failures", `{}`},
		{"runs of a failure", "run.count", fmt.Sprintf(`{"failure":%q}`, last)},
		{"queued items", "item.count", `{"status":"Queued"}`},
		{"items by due time", "item.list", `{"order":"due"}`},
		{"newest items", "item.list", `{}`},
		{"runs with their calls", "run.list", `{"top_level":true}`},
		{"ten keys", "item.list", `{"key":"lead/4711*","order":"due"}`},
		{"a part of a search by data", "item.list", `{"where":{"email":"ann@example.com"}}`},
		{"runs of the last hour", "run.count", fmt.Sprintf(`{"since":%q}`, now-3600_000)},
		{"running now", "run.list", `{"status":"Processing"}`},
		{"trigger.list", "trigger.list", `{"limit":1000}`},
	} {
		b.Run(request.name, func(b *testing.B) {
			size, before := 0, processorTime(b)
			for b.Loop() {
				answer, err := c.ask("a", request.verb, "", request.body)
				if err != nil {
					b.Fatal(err)
				}
				size = len(answer)
			}
			b.ReportMetric(float64((processorTime(b)-before).Microseconds())/1000/float64(b.N), "cpu-ms/op") // right on a busy machine, too
			b.ReportMetric(float64(size), "bytes")
		})
	}
}

// processorTime returns how much processor time this process has used.
func processorTime(b *testing.B) time.Duration {
	b.Helper()
	var used syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &used); err != nil {
		b.Fatal(err)
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}
