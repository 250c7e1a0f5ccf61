package exec_test

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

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
		lines, live := h.follow()
		kept := len(lines)
		if len(live) != 3 || live[0].LeftOut != 4000-kept-2 || live[0].N != kept+1 || !strings.HasPrefix(live[2].Text, "3999 ") {
			t.Fatalf("after %d lines the followers see %+v, want how many are left out and the two newest", kept, live)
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
			if _, live := h.follow(); len(live) != 1 || live[0].Text != step || live[0].N != 2 {
				t.Fatalf("the followers see %+v, want line 2 with %s", live, step)
			}
		}
		write("")
		printLine("100 %%")
		if _, live := h.follow(); len(live) != 0 {
			t.Errorf("the followers still see %+v after its end", live)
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

// follow reads the output of the run r1 as a node does: from the log stream, and the rest from the executor.
func (h *harness) follow() (lines []string, live []wire.LogLine) {
	h.t.Helper()
	h.settle()
	lines = h.streamedLines()

	request, err := json.Marshal(wire.OutputRequest{Attempt: firstAttempt("r1"), After: len(lines), Lines: true})
	if err != nil {
		h.t.Fatal(err)
	}
	msg, err := h.nc.RequestWithContext(h.t.Context(), wire.DefaultPrefix.OutputSubject(name, h.heartbeat.Incarnation), request)
	if err != nil {
		h.t.Fatal(err)
	}

	var held wire.HeldOutput
	h.decode(msg.Data, &held)
	for _, l := range held.Lines {
		lines = append(lines, l.Text)
	}
	return lines, held.Live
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

func TestFollowersSeeAShortOutputWhileTheRunGoesOn(t *testing.T) {
	inBubble(t, exec.Config{Slots: 1}, func(h *harness) {
		printLine := h.startPrinting()
		var want []string
		for _, text := range []string{"one", "two", "three"} {
			printLine("%s", text)
			want = append(want, text)
			if lines, _ := h.follow(); !slices.Equal(lines, want) {
				t.Fatalf("the followers see %q, want %q", lines, want)
			}
		}
		h.sleep(time.Minute)
		printLine("last")
		h.complete("r1")
		d := h.wantReport(wire.Completed).Data
		if len(d.Logs) != 4 || d.LogsTruncated {
			t.Errorf("got %+v in the report, want 4 lines", d.Logs)
		}
		if h.sleep(time.Minute); len(h.logs) != 0 || h.outputEnds != 0 {
			t.Errorf("got the chunks %v and %d ends in the log stream, want none", h.logs, h.outputEnds)
		}
	})
}

func TestEachLineIsSentOnce(t *testing.T) {
	inBubble(t, exec.Config{Slots: 1}, func(h *harness) {
		printLine := h.startPrinting()
		for n := range 400 {
			printLine("%d %s", n, strings.Repeat("x", 90))
			if n%40 == 20 {
				h.sleep(time.Second)
			}
		}
		h.complete("r1")
		d := h.wantReport(wire.Completed).Data
		texts := h.streamedLines()
		if len(texts) != 400 || len(d.Logs) < 10 || !d.LogsTruncated || h.outputEnds != 1 {
			t.Fatalf("got %d lines in the log stream, %d in the report and %d ends, want 400, at least 10 and 1", len(texts), len(d.Logs), h.outputEnds)
		}
		for n, text := range texts {
			if !strings.HasPrefix(text, fmt.Sprintf("%d x", n)) {
				t.Fatalf("line %d: got %q", n, text)
			}
		}
	})
}

// The number of chunks follows the size of an output, however long its run takes.
func TestHoursOfOutputAreSentInFewChunks(t *testing.T) {
	inBubble(t, exec.Config{Slots: 1, HeartbeatEvery: time.Hour}, func(h *harness) {
		printLine := h.startPrinting()
		const printed = 20_000
		for range printed {
			printLine("")
			time.Sleep(2 * time.Second)
		}
		if lines, _ := h.follow(); len(lines) != printed {
			t.Errorf("the followers see %d lines, want %d", len(lines), printed)
		}
		h.complete("r1")
		if len(h.logs) >= wire.OutputChunksMax {
			t.Errorf("got %d chunks, want fewer than %d", len(h.logs), wire.OutputChunksMax)
		}
		if h.wantReport(wire.Completed); len(h.streamedLines()) != printed {
			t.Errorf("got %d lines, want %d", len(h.streamedLines()), printed)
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
