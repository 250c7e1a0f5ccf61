package cluster_test

import (
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// errSeen ends a follower that has seen what it waits for.
var errSeen = errors.New("seen")

// longOutputCode prints 6,000 numbered lines in each attempt, then says that it has done so, and fails twice.
const longOutputCode = `import valstorm

def execute(current_user, **kwargs):
    for n in range(6000):
        print("row", valstorm.run.attempt, n)
    if valstorm.run.attempt < 3:
        raise valstorm.Retry(after=0)
    if kwargs:
        import time
        print("goes on", flush=True)
        time.sleep(600)
`

// The output of a run needs several answers of run.logs. belfry run logs shows all of it, as do the Go client and
// -o json, for an attempt that has ended and for one that goes on. An answer with a part of it says so.
func TestLongOutputIsShownWhole(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	p.Start()
	c := p.Client(api.Admin)
	name, code := "long", longOutputCode
	if _, err := c.Functions().Create(t.Context(), api.FunctionInput{Name: &name, Code: &code, Retry: &api.RetryInput{MaxAttempts: new(3)}}); err != nil {
		t.Fatal(err)
	}
	ended, err := c.RunFunction(t.Context(), api.Call{ID: name, Wait: "1m"})
	if err != nil || ended.Status != api.Completed {
		t.Fatalf("the run is %+v, want Completed: %v", ended, err)
	}
	open, err := c.RunFunction(t.Context(), api.Call{ID: name, Data: jsontext.Value(`{"stay":true}`)})
	if err != nil {
		t.Fatal(err)
	}
	// The last line of the open run says that the others were printed.
	err = c.FollowRun(t.Context(), api.RunLogsInput{ID: open.ID, After: api.FirstOutput}, func(logs api.RunLogs) error {
		if n := len(logs.Lines); n > 0 && logs.Lines[n-1].Text == "goes on" {
			return errSeen
		}
		return nil
	})
	if !errors.Is(err, errSeen) {
		t.Fatal(err)
	}
	for _, test := range []struct {
		name    string
		args    []string
		attempt int
		lines   int
	}{
		{"the last attempt of an ended run", []string{ended.ID}, 3, 6000},
		{"the first attempt", []string{ended.ID, "--attempt", "1"}, 1, 6000},
		{"a run that goes on", []string{open.ID}, 3, 6001},
	} {
		out, errs, status := p.Belfry(append([]string{"run", "logs"}, test.args...)...)
		lines := strings.Split(strings.TrimSuffix(out, "\n"), "\n")
		if status != 0 || len(lines) != test.lines || !strings.HasSuffix(lines[5999], fmt.Sprintf("row %d 5999", test.attempt)) || strings.Contains(errs, "is missing") {
			t.Errorf("%s: run logs ends with %d and shows %d lines, want 0 and %d: %s", test.name, status, len(lines), test.lines, errs)
		}
		var logs api.RunLogs
		out, errs, status = p.Belfry(append([]string{"run", "logs", "-o", "json"}, test.args...)...)
		if err := json.Unmarshal([]byte(out), &logs); err != nil || status != 0 || len(logs.Lines) != test.lines || logs.Truncated || logs.More || logs.Attempt != test.attempt {
			t.Errorf("%s: run logs -o json ends with %d and shows %d lines, truncated %t, more %t, want all %d lines: %v %s",
				test.name, status, len(logs.Lines), logs.Truncated, logs.More, test.lines, err, errs)
		}
	}
	part, err := c.Ask(t.Context(), "run", "logs", api.RunLogsInput{ID: ended.ID})
	var logs api.RunLogs
	if err != nil || json.Unmarshal(part, &logs) != nil || len(logs.Lines) >= 6000 || !logs.More || !logs.Truncated || logs.Missing != "" || logs.Ended {
		t.Errorf("one answer has %d lines, more %t, truncated %t, missing %q, ended %t, want a part that says that there is more: %v",
			len(logs.Lines), logs.More, logs.Truncated, logs.Missing, logs.Ended, err)
	}
}
