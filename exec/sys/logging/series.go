package logging

import (
	"context"
	"log/slog"
	"sync"
	"time"
)

const (
	// every is the time between two lines of a series.
	every = time.Minute
	// changesMax is how many lines about one topic appear within a minute, so that an executor that
	// flaps does not fill the log.
	changesMax = 4
	// seriesMax is how many series can begin with the same message. Further ones are folded into a
	// single series, so that a client that invents names cannot fill the log or the memory.
	seriesMax = 32
)

// line is a record, and the handler that writes it.
type line struct {
	to      slog.Handler
	record  slog.Record
	meaning string // its message, and the parts of the system that it names
}

func (l line) write() error {
	ctx := context.Background()
	if !l.to.Enabled(ctx, l.record.Level) {
		return nil
	}
	return l.to.Handle(ctx, l.record)
}

// with returns a copy of the line with more attributes and the current time.
func (l line) with(args ...any) line {
	l.record = l.record.Clone()
	l.record.Time = time.Now()
	l.record.Add(args...)
	return l
}

// table holds the series of the last minute, and all alarms that have not ended.
type table struct {
	mu     sync.Mutex
	series map[string]*series
	count  map[string]int // number of series, by their first message
}

// series is a line and its repetitions, or all lines about a topic.
type series struct {
	last     line
	began    string // its first message
	alarm    bool
	since    time.Time // when the alarm began
	lines    int       // how many were written in this minute
	repeated int       // how many were folded since the last written line
	timer    *time.Timer
}

// log writes a line, or folds it.
func (t *table) log(key string, l line, alarm bool) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	s, known := t.series[key]
	if !known && t.count[l.record.Message] >= seriesMax {
		key = l.record.Message + "\x00others"
		s, known = t.series[key]
		alarm = false // no line could end it, as the topics are mixed
		l.meaning = l.record.Message
	}
	if !known {
		s = &series{last: l, began: l.record.Message, alarm: alarm, since: l.record.Time, lines: 1}
		s.timer = time.AfterFunc(every, func() { t.remind(key, s) })
		t.series[key] = s
		t.count[s.began]++
		return l.write()
	}
	changed := s.last.meaning != l.meaning
	written := l
	if changed && s.alarm && !alarm {
		written.record = written.record.Clone()
		written.record.Add("after", l.record.Time.Sub(s.since))
	}
	if changed && alarm && !s.alarm {
		s.since = l.record.Time
	}
	s.last, s.alarm = l, alarm
	if changed && s.lines < changesMax {
		s.lines++
		s.repeated = 0
		return written.write()
	}
	s.repeated++
	l.record.Level = slog.LevelDebug
	return l.write()
}

// remind runs each minute. It writes a line about a series that goes on, and forgets one that has
// ended.
func (t *table) remind(key string, s *series) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.series[key] != s {
		return // flushed meanwhile
	}
	if s.repeated == 0 && !s.alarm {
		delete(t.series, key)
		if t.count[s.began]--; t.count[s.began] == 0 {
			delete(t.count, s.began)
		}
		return
	}
	_ = s.summary().write() // there is no other place to report it
	s.lines, s.repeated = 1, 0
	s.timer.Reset(every)
}

// flush writes a last line for each series with folded lines, and forgets all series.
func (t *table) flush() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, s := range t.series {
		s.timer.Stop()
		if s.repeated > 0 {
			_ = s.summary().write()
		}
	}
	clear(t.series)
	clear(t.count)
}

// summary returns the last line of the series. It adds when the alarm began, or how many lines were
// folded.
func (s *series) summary() line {
	if s.alarm {
		return s.last.with("since", s.since)
	}
	return s.last.with("repeated", s.repeated, "last", s.last.record.Time)
}
