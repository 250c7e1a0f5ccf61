package exec_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

// runPrinting runs a function that prints these lines, and returns the reported outcome.
func (h *harness) runPrinting(lines ...string) wire.Outcome {
	h.t.Helper()
	h.runtime.onRun = func(_ *wire.RunSpec, callbacks exec.Callbacks) wire.Outcome {
		at := time.Now().Add(1234567)
		for _, text := range lines {
			callbacks.Log(wire.LogLine{Time: at, Stream: "stdout", Text: text})
		}
		return success()
	}
	h.send(h.run("r1", 100))
	return h.wantReport(wire.Completed).Data
}

func TestShortOutputIsInTheReport(t *testing.T) {
	inBubble(t, exec.Config{Slots: 1}, func(h *harness) {
		d := h.runPrinting("a", "", "héllo")
		if len(d.Logs) != 3 || d.Logs[2].Text != "héllo" || d.Logs[2].Stream != "stdout" || d.LogsTruncated {
			t.Errorf("got %+v, want 3 lines that are not truncated", d)
		}
		if ns := d.Logs[0].Time.Nanosecond() % 1e6; ns != 0 {
			t.Errorf("got the time %s, want whole milliseconds", d.Logs[0].Time)
		}
		h.sleep(time.Minute)
		if len(h.logs) != 0 || h.outputEnds != 0 {
			t.Errorf("got %d chunks and %d ends in the log stream, want none", len(h.logs), h.outputEnds)
		}
	})
}

func TestExtraFieldsDisplaceNoText(t *testing.T) {
	inBubble(t, exec.Config{Slots: 1}, func(h *harness) {
		const printed = 500
		extra := jsontext.Value(`{"a":"` + strings.Repeat("x", 4000) + `"}`)
		h.runtime.onRun = func(_ *wire.RunSpec, callbacks exec.Callbacks) wire.Outcome {
			for range printed {
				callbacks.Log(wire.LogLine{Time: time.Now(), Stream: "log", Text: "paid", Extra: &extra})
			}
			return success()
		}

		h.send(h.run("r1", 100))
		h.wantReport(wire.Completed)

		lines := slices.Concat(h.logs...)
		withFields := slices.IndexFunc(lines, func(l wire.LogLine) bool { return l.Extra == nil })
		if want := wire.OutputBytesMax / len(extra); len(lines) != printed || withFields != want {
			t.Errorf("got %d lines, %d with fields; want %d and %d", len(lines), withFields, printed, want)
		}
	})
}

func TestLongOutputIsInTheLogStream(t *testing.T) {
	inBubble(t, exec.Config{Slots: 1}, func(h *harness) {
		lines := make([]string, 5000)
		for i := range lines {
			lines[i] = strings.Repeat("x", 99)
		}
		lines[0] = "first \x00 \" \u2028"
		d := h.runPrinting(lines...)
		if len(d.Logs) != 41 || !d.LogsTruncated {
			t.Errorf("got %d lines in the report, truncated %t, want 41, truncated", len(d.Logs), d.LogsTruncated)
		}
		var all []wire.LogLine
		for _, chunk := range h.logs {
			all = append(all, chunk...)
		}
		if len(all) != len(lines) || len(h.logs) < 4 || h.outputEnds != 1 {
			t.Fatalf("got %d lines in %d chunks and %d ends in the log stream, want all lines and one end", len(all), len(h.logs), h.outputEnds)
		}
		for i, l := range all {
			if l.Text != lines[i] || l.Stream != "stdout" || l.Time.IsZero() {
				t.Fatalf("line %d: got %+v, want %q", i, l, lines[i])
			}
		}
	})
}

// Of a long output, the beginning and the end are kept. A line between them says how much is left out.
func TestTheEndOfALongOutputIsKept(t *testing.T) {
	for name, c := range map[string]struct {
		width, lines int
		beginning    int // how many lines are kept of it
		end          int
	}{
		"long lines":               {1023, 2000, 1024, 256},
		"short lines":              {7, 100_000, 65536, 16384},
		"a little beyond a limit":  {1023, 1026, 1024, 2},
		"as much as can be kept":   {1023, 1280, 1024, 256},
		"a line more than is kept": {1023, 1281, 1024, 256},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, exec.Config{Slots: 1}, func(h *harness) {
				lines := make([]string, c.lines)
				for i := range lines {
					lines[i] = fmt.Sprintf("%-*d", c.width, i)
				}
				if d := h.runPrinting(lines...); !d.LogsTruncated {
					t.Error("the report does not say that there is more output")
				}
				want := append(slices.Clone(lines[:c.beginning]), lines[c.lines-c.end:]...)
				got := h.streamedLines()
				if left := c.lines - c.beginning - c.end; left > 0 {
					if len(got) <= c.beginning || !strings.HasPrefix(got[c.beginning], fmt.Sprintf("… %d lines (", left)) {
						t.Fatalf("got %d lines, want %d, and then one which says that %d are left out", len(got), c.beginning, left)
					}
					got = slices.Delete(got, c.beginning, c.beginning+1)
				}
				if !slices.Equal(got, want) || h.outputEnds != 1 {
					t.Errorf("got %d lines and %d ends, want the first %d and the last %d lines", len(got), h.outputEnds, c.beginning, c.end)
				}
			})
		})
	}
}

// While a run prints more than is kept, its followers see the newest lines. They are all that is left if the executor
// is killed.
func TestFollowersSeeTheEndOfALongOutput(t *testing.T) {
	inBubble(t, exec.Config{Slots: 1}, func(h *harness) {
		printLine := h.startPrinting()
		for n := range 4000 {
			printLine("%-1023d", n)
		}
		h.sleep(250 * time.Millisecond)
		kept := len(h.streamedLines())
		if len(h.live) != 3 || h.live[0].LeftOut != 4000-kept-2 || h.live[0].N != kept+1 || !strings.HasPrefix(h.live[2].Text, "3999 ") {
			t.Fatalf("after %d lines the followers see %+v, want how many are left out and the two newest", kept, h.live)
		}
		h.complete("r1")
		h.wantReport(wire.Completed)
	})
}

// Followers see a line that has no end yet, such as a progress bar. It is not part of the output before it ends.
func TestFollowersSeeAnUnfinishedLine(t *testing.T) {
	inBubble(t, exec.Config{Slots: 1}, func(h *harness) {
		printLine := h.startPrinting()
		printLine("begins")
		var unfinished []wire.LogLine
		write := func(text string) {
			unfinished = nil
			if text != "" {
				unfinished = []wire.LogLine{{Time: time.Now(), Stream: "stderr", Text: text}}
			}
			h.runtime.call("r1").callbacks.Unfinished(func() []wire.LogLine { return slices.Clone(unfinished) })
		}
		for _, step := range []string{"20 %", "40 %"} {
			write(step)
			if h.sleep(250 * time.Millisecond); len(h.live) != 1 || h.live[0].Text != step || h.live[0].N != 2 {
				t.Fatalf("the followers see %+v, want line 2 with %s", h.live, step)
			}
		}
		write("")
		printLine("100 %%")
		if h.sleep(250 * time.Millisecond); len(h.live) != 0 {
			t.Errorf("the followers still see %+v after its end", h.live)
		}
		h.complete("r1")
		if d := h.wantReport(wire.Completed).Data; len(d.Logs) != 2 || d.Logs[1].Text != "100 %" {
			t.Errorf("the output is %+v, want two lines", d.Logs)
		}
	})
}

// streamedLines returns the lines in the log stream. Each must be there once, in the order of its number.
func (h *harness) streamedLines() []string {
	h.t.Helper()
	var texts []string
	for _, chunk := range h.logs {
		if chunk[0].N != len(texts)+1 {
			h.t.Fatalf("got a chunk that begins with line %d after %d lines", chunk[0].N, len(texts))
		}
		for _, l := range chunk {
			texts = append(texts, l.Text)
		}
	}
	return texts
}

// startPrinting starts a run that goes on, and returns a function that prints a line in it.
func (h *harness) startPrinting() (printLine func(format string, args ...any)) {
	h.t.Helper()
	h.send(h.run("r1", 100))
	h.settle()
	c := h.runtime.call("r1")
	if c == nil {
		h.t.Fatal("the run has not started")
	}
	return func(format string, args ...any) {
		c.callbacks.Log(wire.LogLine{Time: time.Now(), Stream: "stdout", Text: fmt.Sprintf(format, args...)})
	}
}

func TestOutputIsSentWhileTheRunGoesOn(t *testing.T) {
	inBubble(t, exec.Config{Slots: 1}, func(h *harness) {
		printLine := h.startPrinting()
		h.sleep(time.Minute)
		printLine("one")
		h.sleep(100 * time.Millisecond)
		printLine("two")
		if h.sleep(99 * time.Millisecond); len(h.logs) != 0 {
			t.Fatalf("got chunks %v after 199 ms, want the first after 200 ms", h.logs)
		}
		if h.sleep(time.Millisecond); len(h.streamedLines()) != 2 || len(h.logs) != 1 {
			t.Fatalf("got chunks %v after 200 ms, want one with two lines", h.logs)
		}
		printLine("three")
		if h.sleep(250 * time.Millisecond); len(h.streamedLines()) != 3 {
			t.Fatalf("got chunks %v, want the third line within 250 ms", h.logs)
		}
		h.sleep(time.Minute)
		printLine("last")
		h.complete("r1")
		d := h.wantReport(wire.Completed).Data
		if len(d.Logs) != 4 || d.LogsTruncated || len(h.logs) != 2 {
			t.Errorf("got %+v in the report and chunks %v, want 4 lines and 2 chunks", d.Logs, h.logs)
		}
		if h.sleep(time.Minute); len(h.logs) != 2 || h.outputEnds != 0 {
			t.Errorf("got chunks %v after the end of the run, want none", h.logs[2:])
		}
	})
}

func TestEachLineIsSentOnce(t *testing.T) {
	inBubble(t, exec.Config{Slots: 1}, func(h *harness) {
		printLine := h.startPrinting()
		for n := range 120 {
			printLine("%d %s", n, strings.Repeat("x", 90))
			if n%40 == 20 {
				h.sleep(time.Second)
			}
		}
		h.complete("r1")
		d := h.wantReport(wire.Completed).Data
		texts := h.streamedLines()
		if len(texts) != 120 || len(d.Logs) < 10 || !d.LogsTruncated || h.outputEnds != 1 {
			t.Fatalf("got %d lines in the log stream, %d in the report and %d ends, want 120, at least 10 and 1", len(texts), len(d.Logs), h.outputEnds)
		}
		for n, text := range texts {
			if !strings.HasPrefix(text, fmt.Sprintf("%d x", n)) {
				t.Fatalf("line %d: got %q", n, text)
			}
		}
	})
}

// The longer a run prints without a pause, the less often its output is sent, so that there are few chunks. After a
// pause, the next line is sent soon again.
func TestHoursOfOutputAreSentInFewChunks(t *testing.T) {
	inBubble(t, exec.Config{Slots: 1, HeartbeatEvery: time.Hour}, func(h *harness) {
		printLine := h.startPrinting()
		lines := 0
		for range 6000 {
			printLine("")
			lines++
			time.Sleep(250 * time.Millisecond)
		}
		h.settle()
		early := len(h.logs)
		if early < 500 || early > 900 {
			t.Errorf("got %d chunks in 25 minutes, want 500 to 900", early)
		}
		h.sleep(time.Minute)
		printLine("")
		if h.sleep(250 * time.Millisecond); len(h.streamedLines()) != lines+1 {
			t.Errorf("got %d lines after a pause, want %d", len(h.streamedLines()), lines+1)
		}
		for range 20_000 {
			printLine("")
			time.Sleep(2 * time.Second)
		}
		h.complete("r1")
		if len(h.logs) >= wire.OutputChunksMax {
			t.Errorf("got %d chunks, want fewer than %d", len(h.logs), wire.OutputChunksMax)
		}
		if h.wantReport(wire.Completed); len(h.streamedLines()) != lines+1+20_000 {
			t.Errorf("got %d lines, want %d", len(h.streamedLines()), lines+1+20_000)
		}
	})
}

func TestAFunctionMayLimitItsOutput(t *testing.T) {
	inBubble(t, exec.Config{Slots: 1}, func(h *harness) {
		h.runtime.onRun = func(_ *wire.RunSpec, callbacks exec.Callbacks) wire.Outcome {
			for range 100 {
				callbacks.Log(wire.LogLine{Time: time.Now(), Stream: "stdout", Text: strings.Repeat("x", 99)})
			}
			return success()
		}
		r := h.run("r1", 100)
		r.OutputLimit = 1 << 10
		h.send(r)
		d := h.wantReport(wire.Completed).Data
		if lines := h.streamedLines(); len(d.Logs) != 10 || !d.LogsTruncated || len(lines) != 21 {
			t.Errorf("got %d lines in the report and %d in the log stream, want the first 10, a mark and the last 10", len(d.Logs), len(lines))
		}
	})
}
