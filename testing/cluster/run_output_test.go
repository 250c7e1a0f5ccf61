package cluster_test

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// talkingCode prints as many lines as rounds says within three seconds. Attempts up to the number fail raise an
// error.
const talkingCode = `import time

def execute(current_user, rounds=0, width=0, fail=0, **kwargs):
    from valstorm import run
    for n in range(rounds):
        print(run.attempt, n, time.time(), "x" * width)
        time.sleep(3 / rounds)
    if run.attempt <= fail:
        raise ValueError("once more")
    return rounds
`

// receivedLine is a line and the time at which it was received.
type receivedLine struct {
	text string
	at   time.Time
}

// followRun follows a run to its end. It returns the lines and the answers that contained them.
func followRun(t *testing.T, c *client.Client, run string) (lines []receivedLine, answers []api.RunLogs) {
	t.Helper()
	err := c.FollowRun(wait.Context(t), api.RunLogsInput{ID: run, After: api.FirstOutput}, func(logs api.RunLogs) error {
		answers = append(answers, logs)
		for _, l := range logs.Lines {
			lines = append(lines, receivedLine{l.Text, time.Now()})
		}
		return nil
	})
	if err != nil {
		t.Errorf("following %s: %v", run, err)
	}
	return lines, answers
}

// createRepeatedly creates an item every 50 ms until the test ends. It returns a function with the time of the
// longest request, which shows how busy the machine is.
func createRepeatedly(t *testing.T, c *client.Client) (longest func() time.Duration) {
	t.Helper()
	const pause = 50 * time.Millisecond
	var most atomic.Int64
	ctx, cancel := context.WithCancel(context.Background())
	var calling sync.WaitGroup
	t.Cleanup(func() { cancel(); calling.Wait() })
	calling.Go(func() {
		for ctx.Err() == nil {
			begun := time.Now()
			_, _ = c.Items().Create(ctx, api.ItemInput{ // only the time matters
				Name: new("beside"), RunDateTime: new("2100-01-01T00:00:00Z"), Function: &api.RefInput{IDOrName: "talk"},
			})
			sleep(ctx, pause) // it takes longer, too, if this process gets no processor
			most.Store(max(most.Load(), int64(time.Since(begun)-pause)))
		}
	})
	return func() time.Duration { return time.Duration(most.Load()) }
}

// A follower gets each line of output once, in order and within a second, however much the code prints. On a busy
// machine the time of a single request is added to the second.
func TestFollowerGetsOutputAtOnce(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t, "--slots", "8")
	p.Start()
	create(t, p.Client(api.Admin), "talk", talkingCode)
	longest := createRepeatedly(t, p.Client(api.Admin))
	for _, test := range []struct {
		name          string
		rounds, width int
	}{
		{"no output", 0, 0}, {"6 short lines", 6, 10}, {"less than 4 KiB", 12, 200}, {"more than 4 KiB", 30, 300}, {"240 KB", 60, 4000},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			c := p.Client(api.Admin)
			item, err := c.Items().Create(t.Context(), api.ItemInput{
				Name: &test.name, RunDateTime: new("2020-01-01T00:00:00Z"), Function: &api.RefInput{IDOrName: "talk"},
				Data: fmt.Appendf(nil, `{"rounds":%d,"width":%d}`, test.rounds, test.width),
			})
			if err != nil {
				t.Fatal(err)
			}
			lines, answers := followRun(t, c, "run_"+item.ID[4:])
			if len(lines) != test.rounds {
				t.Fatalf("the follower got %d lines, want %d", len(lines), test.rounds)
			}
			for n, line := range lines {
				var attempt, number int
				var printed float64
				if _, err := fmt.Sscan(line.text, &attempt, &number, &printed); err != nil || number != n {
					t.Fatalf("line %d is %.40q, want the number %d in it", n, line.text, n)
				}
				if late, call := float64(line.at.UnixMicro())/1e6-printed, longest(); late > 1+call.Seconds() {
					t.Errorf("line %d arrived after %.3f s, want at most 1 s and the time of the longest request, %s", n, late, call)
				}
			}
			last := answers[len(answers)-1]
			if !last.Ended || last.Status != api.Completed || last.Attempt != 1 {
				t.Errorf("the last answer is %+v, want a run that completed at its first attempt", last)
			}
			for _, a := range answers {
				if a.Truncated {
					t.Error("an answer is truncated, want all lines")
				}
			}
			// After the run, a single request returns all output.
			logs, err := c.RunLogs(t.Context(), "run_"+item.ID[4:])
			if err != nil || len(logs.Lines) != test.rounds || logs.Truncated || !logs.Ended {
				t.Errorf("after the run, run.logs returns %d lines, truncated: %t, ended: %t; want %d, false and true: %v",
					len(logs.Lines), logs.Truncated, logs.Ended, test.rounds, err)
			}
		})
	}
}

// A follower of a run that is retried gets the output of all attempts. Afterwards the output of each attempt can be
// read.
func TestFollowerGetsOutputOfAllAttempts(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	p.Start()
	c := p.Client(api.Admin)
	create(t, c, "talk", talkingCode)
	out, errs, status := p.Belfry("item", "create", "--name", "thrice", "--in", "0s", "--function", "talk",
		"--data", `{"rounds":40,"width":200,"fail":2}`, "--retry", `{"max_attempts":3,"backoff":"1s","multiplier":1}`, "--wait", "--follow")
	lines := strings.Split(strings.TrimSuffix(out, "\n"), "\n")
	if status != 0 || len(lines) != 121 || lines[120] != "40" {
		t.Fatalf("item create --follow ends with %d and prints %d lines, the last is %.100q; want 0, 121 and the result 40: %s", status, len(lines), lines[len(lines)-1], errs)
	}
	for n, line := range lines[:120] {
		if !strings.HasPrefix(line, fmt.Sprintf("%d %d ", n/40+1, n%40)) {
			t.Fatalf("line %d is %.40q, want line %d of attempt %d", n, line, n%40, n/40+1)
		}
	}
	for attempt := 1; attempt <= 2; attempt++ {
		// The rest of the line depends on whether the next attempt has begun already.
		if note := fmt.Sprintf("belfry: attempt %d has ended: ", attempt); strings.Count(errs, note) != 1 {
			t.Errorf("standard error is %s, want %q in it exactly once", errs, note)
		}
	}
	item, err := c.Items().Get(t.Context(), "thrice")
	if err != nil {
		t.Fatal(err)
	}
	for attempt := 1; attempt <= 3; attempt++ {
		out, errs, status := p.Belfry("run", "logs", item.Run, "-f", "--attempt", fmt.Sprint(attempt), "-o", "json")
		lines := strings.Split(strings.TrimSuffix(out, "\n"), "\n")
		var last struct {
			Attempt      int
			Time         time.Time
			Stream, Text string
		}
		if err := json.Unmarshal([]byte(lines[len(lines)-1]), &last); err != nil || status != 0 || len(lines) != 40 ||
			last.Attempt != attempt || last.Stream != "stdout" || last.Time.IsZero() || !strings.HasPrefix(last.Text, fmt.Sprintf("%d 39 ", attempt)) {
			t.Errorf("run logs --attempt %d ends with %d and prints %d lines, the last is %.80q; want 0, 40 and the last line of this attempt: %v, %s", attempt, status, len(lines), lines[len(lines)-1], err, errs)
		}
	}
}

// run.logs returns the output so far while the code runs. A request that waits for more output is answered at the end
// of its wait. When the run is canceled, its followers end.
func TestOutputSoFar(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	p.Start()
	c := p.Client(api.Admin)
	create(t, c, "hang", "import time\ndef execute(current_user, **kwargs):\n    print('here')\n    time.sleep(3600)\n")
	run, err := c.RunFunction(t.Context(), api.Call{ID: "hang"})
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(cluster.Binary(t), "run", "logs", run.ID, "--follow")
	cmd.Env = append(os.Environ(), "BELFRY_NATS="+p.URL)
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = cmd.Process.Kill() }() // it may have ended by itself
	if line, err := bufio.NewReader(stdout).ReadString('\n'); err != nil || !strings.HasSuffix(line, "  stdout  here\n") {
		t.Fatalf("run logs --follow prints %q, want the line here: %v", line, err)
	}
	logs, err := c.RunLogs(t.Context(), run.ID)
	if err != nil || len(logs.Lines) != 1 || logs.Lines[0].Text != "here" || logs.Ended || logs.Status != api.Processing || logs.Attempt != 1 {
		t.Fatalf("run.logs returns %+v, want the line here of a run in Processing: %v", logs, err)
	}
	begun := time.Now()
	raw, err := c.Ask(t.Context(), "run", "logs", api.RunLogsInput{ID: run.ID, After: logs.Next, Wait: "300ms"})
	var more api.RunLogs
	if err != nil || json.Unmarshal(raw, &more) != nil || len(more.Lines) != 0 || more.Ended || more.Next != logs.Next || time.Since(begun) < 300*time.Millisecond {
		t.Errorf("a request that waits 300ms is answered after %v with %s, want no lines after at least 300ms: %v", time.Since(begun), raw, err)
	}
	// A follower that is interrupted with Ctrl-C ends without an error.
	if err := errors.Join(cmd.Process.Signal(os.Interrupt), cmd.Wait()); err != nil {
		t.Errorf("an interrupted follower ends with %v, want exit status 0", err)
	}
	ended := make(chan []api.RunLogs, 1)
	go func() {
		_, answers := followRun(t, c, run.ID)
		ended <- answers
	}()
	if _, err := c.CancelRun(t.Context(), api.Cancel{ID: run.ID, Reason: "enough"}); err != nil {
		t.Fatal(err)
	}
	select {
	case answers := <-ended:
		if last := answers[len(answers)-1]; last.Status != api.Canceled {
			t.Errorf("the last answer is %+v, want the status Canceled", last)
		}
	case <-time.After(wait.Timeout):
		t.Errorf("the follower of a canceled run has not ended after %s", wait.Timeout)
	}
}

// countInOutputStream counts a text in a node's files of the output stream.
func countInOutputStream(p *cluster.Process, text string) (count int) {
	blocks, _ := filepath.Glob(filepath.Join(eventsDir(p), "..", "BELFRY_LOGS", "msgs", "*.blk"))
	for _, block := range blocks {
		data, _ := os.ReadFile(block) // the server may have removed it
		count += strings.Count(string(data), text)
	}
	return count
}

// run.logs and run.get return what a run printed before its executor was killed. This works for a run that waits for
// its next attempt, for one that failed, and for one that was canceled while it waited.
func TestOutputOfAKilledExecutor(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := nodeWithoutExecutor(t)
	c := p.Client(api.Admin)
	e := start(p.Executor("one"))
	code := `import time
import valstorm

def execute(current_user, **kwargs):
    print("attempt", valstorm.run.attempt, flush=True)
    if valstorm.run.attempt == 1:
        raise valstorm.Retry(after=0)
    time.sleep(60)
`
	var runs []string
	for n, loss := range []string{"retry", "fail"} {
		f := api.FunctionInput{Name: &loss, Code: &code, OnExecutorLoss: &loss, Retry: &api.RetryInput{MaxAttempts: new(2)}}
		if _, err := c.Functions().Create(t.Context(), f); err != nil {
			t.Fatal(err)
		}
		item, err := c.Items().Create(t.Context(), api.ItemInput{
			ID: itemID(n + 1), Name: &loss, RunDateTime: new("2026-01-01T00:00:00Z"), Function: &api.RefInput{IDOrName: loss},
		})
		if err != nil {
			t.Fatal(err)
		}
		runs = append(runs, eventlog.RunOfItem(item.ID))
	}
	// shown reports whether run.get and run.logs return the output of the second attempt.
	shown := func(run string) bool {
		got, err := c.GetRun(t.Context(), run)
		if err != nil {
			t.Fatal(err)
		}
		logs, err := c.RunLogs(t.Context(), run)
		if err != nil {
			t.Fatal(err)
		}
		return len(got.Logs) == 1 && got.Logs[0].Text == "attempt 2" && len(logs.Lines) == 1 && logs.Lines[0].Text == "attempt 2"
	}
	for _, run := range runs {
		wait.Until(t, "the second attempt prints", func() bool { return shown(run) })
	}
	wait.Until(t, "checkpoints have both lines", func() bool { return countInOutputStream(p, `"attempt 2"`) >= len(runs) })
	e.Kill()
	for n, status := range []api.Status{api.Queued, api.Failed} {
		wait.Until(t, "the run is "+string(status), func() bool {
			run, err := c.GetRun(t.Context(), runs[n])
			return err == nil && run.Status == status
		})
		if !shown(runs[n]) {
			t.Errorf("the run is %s, and its output is missing", status)
		}
	}
	if _, err := c.CancelItem(t.Context(), api.Cancel{ID: itemID(1)}); err != nil {
		t.Fatal(err)
	}
	if !shown(runs[0]) {
		t.Error("the run was canceled, and its output is missing")
	}
}
