package health

import (
	"os"
	"path/filepath"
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
		{name: "a quiet weekend has its weight", hours: 168, files: func(hour int64) int64 { return steady(min(hour, 120)) }, want: 14 * day},
		{name: "only the last week counts", hours: 169, files: func(hour int64) int64 { return min(hour, 1)<<30 + steady(hour) }, want: 10 * day},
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
				h := projection.History{Limits: c.limits, Bytes: 10 * steady(hour), Marks: []projection.Mark{{Time: eventlog.TimeOf(begin)}}}
				now = sample{at: begin.Add(time.Duration(hour) * time.Hour), files: c.files(hour), history: h}
				past.add(now)
			}
			if got := past.fills(room, now); got != c.want {
				t.Errorf("the disk lasts %v, want %v", got, c.want)
			}
		})
	}
}

// history grows by the hour and has a mark each day. Its files are as large as what it keeps.
type history struct{ sample }

func newHistory(limits eventlog.HistoryLimits) *history {
	return &history{sample{at: time.Unix(0, 0).UTC(), history: projection.History{Limits: limits}}}
}

func (s *history) growForAnHour(bytes int64) {
	h := &s.history
	s.at = s.at.Add(time.Hour)
	s.files = h.Kept() + bytes // the files shrink an hour after a pruning
	h.Bytes += bytes
	if s.at.Hour() == 0 {
		h.Marks = append(h.Marks, projection.Mark{Seq: uint64(s.at.Unix()), Time: eventlog.TimeOf(s.at), Bytes: h.Bytes})
	}

	for n, mark := range h.Marks {
		tooOld := h.Limits.Keep != 0 && s.at.Sub(mark.Time.Std()) >= time.Duration(h.Limits.Keep)
		tooLarge := h.Limits.KeepBytes != 0 && h.Kept() > int64(h.Limits.KeepBytes)
		if mark.Seq > h.First.Seq && (tooOld || tooLarge) {
			h.First = mark
			h.Cleared = mark.Seq
			h.Marks = h.Marks[n:]
			return
		}
	}
}

func TestPruningThatKeepsUpGivesNoForecastAtAnyHour(t *testing.T) {
	const hourly, size = 1 << 20, 36 * 24 << 20
	for _, limits := range []eventlog.HistoryLimits{{Keep: eventlog.Duration(30 * day)}, {KeepBytes: 30 * 24 * hourly}} {
		var past growth
		now := newHistory(limits)
		for hour := range 100 * 24 {
			now.growForAnHour(hourly)
			past.add(now.sample)

			if left := past.fills(size-now.files, now.sample); left != 0 && hour >= 24 {
				t.Fatalf("with %+v, the disk lasts %v in hour %d, want no forecast", limits, left, hour)
			}
		}
	}
}

func TestGrowthThatOutrunsPruningIsForecast(t *testing.T) {
	const hourly, size = 1 << 20, 50 * 24 << 20
	var past growth
	now := newHistory(eventlog.HistoryLimits{Keep: eventlog.Duration(30 * day)})
	for range 60 * 24 {
		now.growForAnHour(hourly)
	}

	var dates []time.Time
	for hour := 0; now.files < size; hour++ {
		past.add(now.sample)
		if hour >= 24 {
			dates = append(dates, now.at.Add(past.fills(size-now.files, now.sample)))
		}
		now.growForAnHour(2 * hourly)
	}

	for hour, date := range dates {
		if early := now.at.Sub(date); early < 0 || early > 4*day { // it expects each pruning three days late
			t.Fatalf("forecast %d is %v early, want at most four days", hour, early)
		}
	}
}

func TestTheForecastAfterARestart(t *testing.T) {
	const hourly, room = 1 << 20, 240 << 20
	dir := t.TempDir()
	now := newHistory(eventlog.HistoryLimits{})
	before := NewForecast(dir, nil)
	for range 7 {
		now.growForAnHour(hourly)
		before.update(now.sample, room)
	}

	// Neither the downtime nor what happened to the files meanwhile is growth.
	now.at = now.at.Add(30 * day)
	now.files *= 8
	wantLeft := func(when string, backupBytes int64, backups int, want time.Duration) {
		t.Helper()
		after := NewForecastWithBackups(dir, nil, func() (int64, int) { return backupBytes, backups })
		after.update(now.sample, room)
		if after.Left() != want {
			t.Errorf("%s the disk lasts %v, want %v", when, after.Left(), want)
		}
	}

	wantLeft("without backups", 0, 0, 10*day)
	wantLeft("with backups of four times its history", 4*now.files, 7, 2*day)
	wantLeft("with a backup from before a large pruning", 100*now.files, 1, 5*day)

	if err := os.WriteFile(filepath.Join(dir, growthFile), []byte(`{"periods":[{"seconds":1e5,"files":1000000,"logged":1},`), 0o600); err != nil {
		t.Fatal(err)
	}
	wantLeft("with a damaged file", 0, 0, 0)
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
