package health

import (
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

func TestForecastOfTheDisk(t *testing.T) {
	const hourly, room = 1 << 20, 240 << 20 // ten days
	begin := time.Now()
	steady := func(hour int64) int64 { return hour * hourly }
	keep := func(d time.Duration) eventlog.HistoryLimits {
		return eventlog.HistoryLimits{Keep: eventlog.Duration(d)}
	}
	for _, c := range []struct {
		name   string
		hours  int64
		files  func(hour int64) int64
		limits eventlog.HistoryLimits
		want   time.Duration
	}{
		{name: "five hours are too few", hours: 5, files: steady},
		{name: "six hours give a rate", hours: 6, files: steady, want: 10 * day},
		{name: "only the last day counts", hours: 72, files: func(hour int64) int64 { return min(hour, 1)<<30 + steady(hour) }, want: 10 * day},
		{name: "a directory that shrinks never fills", hours: 24, files: func(hour int64) int64 { return 1<<30 - steady(hour) }},
		{name: "a byte an hour is beyond any forecast", hours: 24, files: func(hour int64) int64 { return hour }},
		{name: "a short keep ends the growth", hours: 24, files: steady, limits: keep(7 * day)},
		{name: "a long keep comes too late", hours: 24, files: steady, limits: keep(30 * day), want: 10 * day},
		{name: "an overdue cut promises nothing", hours: 24, files: steady, limits: keep(time.Hour), want: 10 * day},
		{name: "few bytes end the growth", hours: 24, files: steady, limits: eventlog.HistoryLimits{KeepBytes: 1 << 30}},
		{name: "many bytes come too late", hours: 24, files: steady, limits: eventlog.HistoryLimits{KeepBytes: 4 << 30}, want: 10 * day},
	} {
		t.Run(c.name, func(t *testing.T) {
			var past growth
			var now sample
			for hour := range c.hours + 1 {
				now = sample{at: begin.Add(time.Duration(hour) * time.Hour), files: c.files(hour), logged: 10 * steady(hour)}
				past = past.add(now)
			}
			h := projection.History{Limits: c.limits, Bytes: now.logged, Marks: []projection.Mark{{Time: eventlog.TimeOf(begin)}}}
			if got := past.fills(room, now, h); got != c.want {
				t.Errorf("the disk lasts %v, want %v", got, c.want)
			}
		})
	}
}

func TestStatusNamesTheCommandWhenTheDiskFills(t *testing.T) {
	for left, want := range map[time.Duration]struct{ note, problem string }{
		0: {}, 31 * day: {}, 10 * day: {note: "in about 10 days"}, 90 * time.Minute: {problem: "within 2 hours"},
	} {
		forecast := new(Forecast)
		forecast.left.Store(int64(left))
		var st api.ClusterStatus
		New(Config{Local: &Local{forecast: forecast}}).addHistory(&st)
		problem := ""
		if err := forecast.within(problemWithin); err != nil {
			problem = err.Error()
		}
		says := func(text, when string) bool {
			return when == "" && text == "" || when != "" && strings.Contains(text, when+`: shorten the retention with "belfry history set"`)
		}
		if !says(strings.Join(st.Notes, ""), want.note) || !says(problem, want.problem) || (st.History.DiskFull == 0) != (left == 0) {
			t.Errorf("with %v left: notes %q, problem %q, disk_full %v; want %+v", left, st.Notes, problem, st.History.DiskFull, want)
		}
	}
}
