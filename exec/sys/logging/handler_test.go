package logging_test

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/exec/sys/logging"
	"github.com/belfryhq/belfry/testing/logged"
)

// newLogger returns a logger, and a function that returns the lines since its last call, without their times.
func newLogger(t *testing.T, level slog.Level) (*slog.Logger, func() []string) {
	t.Helper()
	var out logged.Log
	h, err := logging.New(&out, "text", level)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(h.Flush)
	return slog.New(h), func() (lines []string) {
		synctest.Wait()
		for l := range strings.Lines(out.Take()) {
			_, l, _ = strings.Cut(strings.TrimSpace(l), " level=")
			lines = append(lines, l)
		}
		return lines
	}
}

func wantLines(t *testing.T, got []string, want ...string) {
	t.Helper()
	if a, b := strings.Join(got, "\n"), strings.Join(want, "\n"); a != b {
		t.Errorf("the log has\n%s\nwant\n%s", a, b)
	}
}

func TestARepeatedLineIsWrittenOnceAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, lines := newLogger(t, slog.LevelInfo)
		for n := range 200_000 { // 140 s
			log.Warn("a client sent nonsense", "from", fmt.Sprint("10.0.0.1:", n), "error", errors.New(fmt.Sprint("byte ", n)))
			time.Sleep(700 * time.Microsecond)
		}
		got := lines()
		if len(got) != 3 {
			t.Fatalf("got %d lines in 140 s, want 3: %q", len(got), got)
		}
		if want := `WARN msg="a client sent nonsense" from=10.0.0.1:0 error="byte 0"`; got[0] != want {
			t.Errorf("got the first line %q, want %q", got[0], want)
		}
		if !strings.Contains(got[1], " repeated=") || !strings.Contains(got[1], " last=2000-01-01T00:00:") {
			t.Errorf("got the second line %q, want the number of repetitions and the time of the last one", got[1])
		}
		time.Sleep(time.Minute)
		if got := lines(); len(got) != 1 {
			t.Errorf("got %q after the last repetition, want one line", got)
		}
		time.Sleep(time.Hour)
		wantLines(t, lines())
	})
}

func TestAnAlarmIsRepeatedEachMinuteUntilItEnds(t *testing.T) {
	for _, level := range []slog.Level{slog.LevelInfo, slog.LevelWarn} {
		synctest.Test(t, func(t *testing.T) {
			log, lines := newLogger(t, level)
			for range 130 { // a component may log the alarm every second
				log.WarnContext(logging.Alarm("node n3"), "a node does not answer", "node", "n3")
				time.Sleep(time.Second)
			}
			wantLines(t, lines(), `WARN msg="a node does not answer" node=n3`,
				`WARN msg="a node does not answer" node=n3 since=2000-01-01T00:00:00.000Z`,
				`WARN msg="a node does not answer" node=n3 since=2000-01-01T00:00:00.000Z`)
			log.InfoContext(logging.State("node n3"), "a node answers again", "node", "n3")
			if level == slog.LevelInfo {
				wantLines(t, lines(), `INFO msg="a node answers again" node=n3 after=2m10s`)
			}
			time.Sleep(time.Hour)
			wantLines(t, lines())
		})
	}
}

func TestAStateThatFlapsIsSummedUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, lines := newLogger(t, slog.LevelInfo)
		for range 20 {
			log.InfoContext(logging.State("executor a"), "executor lost", "executor", "a")
			log.InfoContext(logging.State("executor a"), "executor joined", "executor", "a")
			time.Sleep(time.Second)
		}
		lost, joined := `INFO msg="executor lost" executor=a`, `INFO msg="executor joined" executor=a`
		wantLines(t, lines(), lost, joined, lost, joined)
		time.Sleep(time.Minute)
		wantLines(t, lines(), joined+" repeated=36 last=2000-01-01T00:00:19.000Z")
	})
}

func TestLinesAboutDifferentThingsAreNotFolded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, lines := newLogger(t, slog.LevelInfo)
		for range 3 {
			log.Warn("no answer", "node", "n1", "took", time.Second)
			log.Warn("no answer", "node", "n2")
			log.With("executor", "a").Warn("no answer")
			log.With("executor", "b").Warn("no answer")
		}
		wantLines(t, lines(), `WARN msg="no answer" node=n1 took=1s`, `WARN msg="no answer" node=n2`,
			`WARN msg="no answer" executor=a`, `WARN msg="no answer" executor=b`)
	})
}

func TestManyNamesDoNotFloodTheLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, lines := newLogger(t, slog.LevelInfo)
		for n := range 100_000 {
			log.Warn("an executor is odd", "executor", n)
			log.WarnContext(logging.Alarm(fmt.Sprint("executor ", n)), "an executor is silent", "executor", n)
		}
		if got := len(lines()); got > 100 {
			t.Errorf("got %d lines about 100,000 names, want at most 100", got)
		}
		time.Sleep(time.Minute)
		if got := strings.Join(lines(), "\n"); !strings.Contains(got, "repeated=99967") {
			t.Errorf("got these lines, want one with the number of lines that were left out:\n%s", got)
		}
	})
}

func TestDebugHasEveryLine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, lines := newLogger(t, slog.LevelDebug)
		for range 3 {
			log.Debug("detail")
		}
		log.Info("fact")
		log.Info("fact")
		wantLines(t, lines(), `DEBUG msg=detail`, `DEBUG msg=detail`, `DEBUG msg=detail`, `INFO msg=fact`, `DEBUG msg=fact`)
	})
}

func TestFlushWritesFoldedLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		h, err := logging.New(&out, "json", slog.LevelInfo)
		if err != nil {
			t.Fatal(err)
		}
		log := slog.New(h)
		for range 3 {
			log.Info("fact", "took", 1500*time.Millisecond)
		}
		h.Flush()
		want := `{"time":"2000-01-01T00:00:00.000Z","level":"INFO","msg":"fact","took":"1.5s"}
{"time":"2000-01-01T00:00:00.000Z","level":"INFO","msg":"fact","took":"1.5s","repeated":2,"last":"2000-01-01T00:00:00.000Z"}
`
		if out.String() != want {
			t.Errorf("the log has\n%s\nwant\n%s", out.String(), want)
		}
	})
}

func TestAnUnknownFormatIsRejected(t *testing.T) {
	if _, err := logging.New(nil, "xml", slog.LevelInfo); err == nil || !strings.Contains(err.Error(), "text or json") {
		t.Errorf("got error %v, want one that names the formats", err)
	}
}
