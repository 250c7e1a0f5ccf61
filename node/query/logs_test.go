package query

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// fakeOutput is an Output that has stored some lines of one attempt.
type fakeOutput struct {
	numbers []int // of the stored lines
	end     bool  // the end of the output is stored, too
	err     error // of each read
	live    []int // numbers of the lines that may still change
	liveSeq uint64
}

func (o fakeOutput) Read(_ context.Context, _ Printed, from OutputPlace, take func(wire.LogLine) bool) (OutputPlace, bool, error) {
	for _, n := range o.numbers {
		if n <= from.Line {
			continue
		}
		if !take(wire.LogLine{Text: fmt.Sprint(n), N: n}) {
			return from, false, o.err
		}
		from.Line, from.Seq = n, uint64(n)
	}
	return from, o.end, o.err
}

func (o fakeOutput) ReadLive(context.Context, Printed) (lines []wire.LogLine, seq uint64, err error) {
	for _, n := range o.live {
		lines = append(lines, wire.LogLine{Text: fmt.Sprint(n), N: n})
	}
	return lines, max(o.liveSeq, uint64(len(lines))), o.err
}

func (o fakeOutput) Watch(string) (<-chan struct{}, func()) { return nil, func() {} }

// numberedLine returns a line of output whose text is its number.
func numberedLine(n int) eventlog.LogLine { return eventlog.LogLine{Text: fmt.Sprint(n)} }

// reportedEnd is the end of an attempt whose event has the first lines of the output. truncated means that there were
// more.
func reportedEnd(lines int, truncated bool, ago time.Duration) *attemptEnd {
	end := &attemptEnd{reported: true, at: eventlog.TimeOf(time.Now().Add(-ago))}
	end.LogsTruncated = truncated
	for n := range lines {
		end.Logs = append(end.Logs, numberedLine(n+1))
	}
	return end
}

// Live lines from an executor's memory have no place in the stream. Their text tells whether they have changed.
func TestAPlaceRemembersLiveLinesThatAreInNoStream(t *testing.T) {
	var next string
	for _, step := range []struct {
		bar     string
		changed bool
	}{{"", false}, {"20 %", true}, {"20 %", false}, {"40 %", true}, {"", true}, {"", false}} {
		_, from, _ := parsePlace(next)
		p := &logPage{answer: &api.RunLogs{}, at: from}
		p.fill(t.Context(), &Reader{output: heldBar{text: step.bar}}, Printed{Run: "run_1", Attempt: 1, Executor: "e1"}, nil)
		if p.changed != step.changed {
			t.Errorf("with %q after %s, got changed %t", step.bar, next, p.changed)
		}
		next = formatPlace(1, p.at)
	}
	if next != "1.0.0" {
		t.Errorf("got the place %s without live lines, want three parts", next)
	}
}

// heldBar is an Output whose executor holds a progress bar.
type heldBar struct {
	Output
	text string
}

func (heldBar) Read(_ context.Context, _ Printed, from OutputPlace, _ func(wire.LogLine) bool) (OutputPlace, bool, error) {
	return from, false, nil
}

func (b heldBar) ReadLive(context.Context, Printed) ([]wire.LogLine, uint64, error) {
	if b.text == "" {
		return nil, 0, nil
	}
	return []wire.LogLine{{Text: b.text, N: 1}}, 0, nil
}

// The output of an attempt comes from two places: its first lines from the event that ended the attempt, and all lines
// from the stored output, which may lag or have gaps.
func TestTheOutputOfAnAttemptIsPutTogether(t *testing.T) {
	long, now := time.Hour, time.Duration(0)
	for name, c := range map[string]struct {
		stored  Output
		ended   *attemptEnd // nil while the attempt is running
		after   int         // the number of the last line that the caller has
		lines   string
		whole   bool
		missing string
		late    bool
	}{
		"a running attempt":                                {fakeOutput{numbers: []int{1, 2}}, nil, 0, "1 2", true, "", false},
		"new lines of a running attempt":                   {fakeOutput{numbers: []int{1, 2, 3}}, nil, 2, "3", true, "", false},
		"the event has all lines":                          {fakeOutput{numbers: []int{1, 2}}, reportedEnd(3, false, now), 2, "3", true, "", false},
		"the event has the first lines":                    {fakeOutput{numbers: []int{1, 2, 3, 4}, end: true}, reportedEnd(2, true, now), 0, "1 2 3 4", true, "", false},
		"the end of the output may still arrive":           {fakeOutput{numbers: []int{1, 2, 3}}, reportedEnd(2, true, now), 0, "1 2 3", false, "", true},
		"the end of the output was lost":                   {fakeOutput{numbers: []int{1, 2, 3}}, reportedEnd(2, true, long), 0, "1 2 3", true, "everything after line 3", false},
		"the event has the lines that the output has lost": {fakeOutput{numbers: []int{3, 4}, end: true}, reportedEnd(2, true, now), 0, "1 2 3 4", true, "", false},
		"some lines were lost":                             {fakeOutput{numbers: []int{1, 2, 5}, end: true}, reportedEnd(2, true, now), 0, "1 2 5", true, "lines 3 to 4", false},
		"some lines of a running attempt were lost":        {fakeOutput{numbers: []int{1, 4}}, nil, 0, "1 4", true, "lines 2 to 3", false},
		"the stored output was deleted":                    {fakeOutput{}, reportedEnd(2, true, long), 0, "1 2", true, "everything after line 2", false},
		"the stored output cannot be read":                 {fakeOutput{err: errors.New("no")}, reportedEnd(2, true, long), 0, "1 2", true, "everything after line 2, which cannot be read now", false},
		"no output is stored":                              {nil, reportedEnd(2, true, now), 0, "1 2", true, "everything after line 2", false},
		"the executor was lost":                            {fakeOutput{numbers: []int{1, 2}}, &attemptEnd{}, 1, "2", true, "", false},
		"the executor was lost within a line":              {fakeOutput{numbers: []int{1, 2}, live: []int{3}}, &attemptEnd{}, 0, "1 2 3", true, "", false},
	} {
		t.Run(name, func(t *testing.T) {
			reader := &Reader{output: c.stored, logger: slog.New(slog.DiscardHandler)}
			answer := api.RunLogs{}
			p := &logPage{answer: &answer, at: OutputPlace{Line: c.after}, waits: true}
			whole := p.fill(t.Context(), reader, Printed{Run: "run_1", Attempt: 1, Executor: "e1"}, c.ended)
			var texts []string
			for _, l := range answer.Lines {
				texts = append(texts, l.Text)
			}
			if got := strings.Join(texts, " "); got != c.lines || whole != c.whole || answer.Missing != c.missing || (p.late > 0) != c.late {
				t.Errorf("got the lines %q, whole %t, missing %q, late %v, want %q, %t, %q, %t",
					got, whole, answer.Missing, p.late, c.lines, c.whole, c.missing, c.late)
			}
		})
	}
}

// Each answer about a running attempt has the lines that may still change. A waiting caller is answered when they do.
func TestLinesThatMayChangeFollowTheOthers(t *testing.T) {
	read := func(o fakeOutput, from OutputPlace) (*logPage, string) {
		reader := &Reader{output: o, logger: slog.New(slog.DiscardHandler)}
		p := &logPage{answer: &api.RunLogs{}, at: from, waits: true}
		p.fill(t.Context(), reader, Printed{Run: "run_1", Attempt: 1, Executor: "e1"}, nil)
		texts := ""
		for _, l := range p.answer.Live {
			texts += l.Text + " "
		}
		return p, texts
	}
	bar := fakeOutput{numbers: []int{1}, live: []int{2}, liveSeq: 2}
	first, texts := read(bar, OutputPlace{})
	if texts != "2 " || !first.changed || first.at != (OutputPlace{Line: 1, Seq: 3}) {
		t.Errorf("got %q, changed %t, place %+v, want line 2, which is new, and the place after it", texts, first.changed, first.at)
	}
	if p, texts := read(bar, first.at); texts != "2 " || p.changed {
		t.Errorf("then got %q, changed %t, want the same line, which has not changed", texts, p.changed)
	}
	bar.liveSeq = 3
	if p, _ := read(bar, first.at); !p.changed {
		t.Error("the line has changed, and the caller goes on waiting")
	}
}

// Long output comes in pages, and no line is lost between them. The size of a page counts the lines as JSON, where a
// control character takes six bytes.
func TestOutputComesInPages(t *testing.T) {
	const lines = 200
	ended := reportedEnd(0, true, time.Hour)
	for range lines {
		ended.Logs = append(ended.Logs, eventlog.LogLine{Text: strings.Repeat("\x00", 4<<10)})
	}
	reader := &Reader{output: fakeOutput{end: true}, logger: slog.New(slog.DiscardHandler)}
	at, got, pages := OutputPlace{}, 0, 0
	for whole := false; !whole && pages < lines; pages++ {
		answer := api.RunLogs{}
		p := &logPage{answer: &answer, at: at}
		whole = p.fill(t.Context(), reader, Printed{Run: "run_1", Attempt: 1, Executor: "e1"}, ended)
		if len(answer.Lines) == 0 || 6*4096*len(answer.Lines) > api.PageBytesMax || answer.Missing != "" {
			t.Fatalf("a page has %d lines, missing %q, want some lines of at most %d bytes", len(answer.Lines), answer.Missing, api.PageBytesMax)
		}
		at, got = p.at, got+len(answer.Lines)
	}
	if got != lines || pages < 8 {
		t.Errorf("got %d lines on %d pages, want %d on 8 or more", got, pages, lines)
	}
}

// run.get shows the first lines that the last attempt printed, even if its executor was lost before it reported
// them. It never shows the lines of an earlier attempt.
func TestRunGetShowsTheOutputOfTheLastAttempt(t *testing.T) {
	long := make([]int, 1000)
	for n := range long {
		long[n] = n + 1
	}
	before := []eventlog.LogLine{numberedLine(99)} // in the record already
	for name, c := range map[string]struct {
		run       api.Run
		stored    Output
		lines     int
		truncated bool
	}{
		"running, with little output":              {api.Run{Status: api.Processing, Logs: before}, fakeOutput{numbers: []int{1, 2, 3}}, 3, false},
		"running, without output":                  {api.Run{Status: api.Processing, Logs: before}, fakeOutput{}, 0, false},
		"running, with much output":                {api.Run{Status: api.Processing, Logs: before}, fakeOutput{numbers: long}, 221, true},
		"running, and some lines were lost":        {api.Run{Status: api.Processing, Logs: before}, fakeOutput{numbers: []int{1, 2, 5}}, 2, true},
		"running, and the output cannot be read":   {api.Run{Status: api.Processing, Logs: before}, fakeOutput{err: errors.New("no")}, 0, false},
		"ended":                                    {api.Run{Status: api.Failed, Logs: before}, fakeOutput{numbers: []int{1, 2, 3}}, 1, false},
		"ended without output":                     {api.Run{Status: api.Completed, Sandbox: "none"}, fakeOutput{numbers: []int{1, 2, 3}}, 0, false},
		"waiting for a retry":                      {api.Run{Status: api.Queued, RetryAt: 1, Logs: before}, fakeOutput{numbers: []int{1, 2, 3}}, 1, false},
		"queued again after its executor was lost": {api.Run{Status: api.Queued, Logs: before}, fakeOutput{numbers: []int{1, 2, 3}}, 3, false},
		"canceled after its executor was lost":     {api.Run{Status: api.Canceled, Logs: before}, fakeOutput{numbers: []int{1, 2, 3}}, 3, false},
		"canceled while it was running":            {api.Run{Status: api.Canceled, Stopped: eventlog.StopAsked, Logs: before}, fakeOutput{numbers: []int{1, 2, 3}}, 1, false},
		"failed because its executor was lost":     {api.Run{Status: api.Failed}, fakeOutput{numbers: []int{1, 2, 3}}, 3, false},
	} {
		t.Run(name, func(t *testing.T) {
			reader := &Reader{output: c.stored, logger: slog.New(slog.DiscardHandler)}
			c.run.Executor = "e1"
			reader.addOutput(t.Context(), &c.run, viewOnExecutor())
			if len(c.run.Logs) != c.lines || c.run.LogsTruncated != c.truncated {
				t.Errorf("got %d lines, truncated %t, want %d, %t", len(c.run.Logs), c.run.LogsTruncated, c.lines, c.truncated)
			}
		})
	}
}

func viewOnExecutor() *runView {
	return &runView{job: projection.Job{Live: &projection.LiveJob{Run: &projection.Execution{Executor: "e1"}}}}
}

// longLine is an Output with one line, which is longer than run.get shows.
type longLine struct{ fakeOutput }

func (longLine) Read(_ context.Context, _ Printed, from OutputPlace, take func(wire.LogLine) bool) (OutputPlace, bool, error) {
	take(wire.LogLine{Text: strings.Repeat("é", runOutputMax), N: 1})
	return from, true, nil
}

func TestRunGetCutsALongFirstLine(t *testing.T) {
	reader := &Reader{output: longLine{}, logger: slog.New(slog.DiscardHandler)}
	for name, run := range map[string]api.Run{
		"of a running run": {Status: api.Processing, Executor: "e1"},
		"of an ended run":  {Status: api.Completed, Executor: "e1", LogsTruncated: true},
	} {
		reader.addOutput(t.Context(), &run, viewOnExecutor())
		if len(run.Logs) != 1 || !run.LogsTruncated {
			t.Errorf("the output %s has %d lines, truncated %t, want 1, true", name, len(run.Logs), run.LogsTruncated)
		} else if text := run.Logs[0].Text; strings.Trim(text, "é") != "…" || len(text) < runOutputMax-100 || len(text) > runOutputMax {
			t.Errorf("the output %s has a line of %d bytes that ends with %q, want about %d and an ellipsis", name, len(text), text[len(text)-10:], runOutputMax)
		}
	}
}
