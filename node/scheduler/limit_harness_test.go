package scheduler_test

import (
	"fmt"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

const limitID = "lim_api"

// createLimit creates the limit limitID.
func (h *harness) createLimit(fields string) {
	h.t.Helper()
	c, err := command.NewCreate(h.by("admin"), eventlog.EntityLimit, []byte(`{"name":"api",`+fields+`}`), limitID)
	if err != nil {
		h.t.Fatal(err)
	}
	h.do(c)
}

func (h *harness) updateLimit(fields string) {
	h.t.Helper()
	h.do(h.edit(eventlog.EntityLimit, `{"id":"`+limitID+`",`+fields+`}`))
}

// burst creates items that are due now, in the group shop. Their ids are the shop and a number.
func (h *harness) burst(function, shop string, count int, change ...func(*api.ItemInput)) {
	h.t.Helper()
	change = append(change, func(in *api.ItemInput) { in.Data = []byte(`{"shop":"` + shop + `"}`) })
	var items []command.Command
	for n := range count {
		items = append(items, h.newItem(fmt.Sprintf("%s%04d", shop, n), function, 0, change...))
	}
	h.do(items...)
}

// claim is an attempt as the log has it.
type claim struct {
	job        string // without its prefix
	from, till eventlog.Time
}

type claims []claim

// claims lists the attempts of the jobs whose ids begin with a text after their prefix.
func (h *harness) claims(beginning string) (all claims) {
	h.t.Helper()
	open := map[string]int{}
	for _, c := range h.commits() {
		events, err := eventlog.Decode(c.Body)
		if err != nil {
			h.t.Fatal(err)
		}
		for _, e := range events {
			job := eventlog.Suffix(e.Subject)
			if _, claimed := e.Data.(*eventlog.Claimed); claimed && strings.HasPrefix(job, beginning) {
				open[job], all = len(all), append(all, claim{job, e.Time, 1 << 60})
			} else if n, ok := open[job]; ok {
				all[n].till = e.Time
				delete(open, job)
			}
		}
	}
	return all
}

// mostAtOnce is the highest number of attempts that were open together.
func (all claims) mostAtOnce() (most int) {
	for n, c := range all {
		open := 1
		for _, earlier := range all[:n] {
			if earlier.till > c.from {
				open++
			}
		}
		most = max(most, open)
	}
	return most
}

// mostIn is the highest number of claims in any period of a length.
func (all claims) mostIn(period time.Duration) (most int) {
	first := 0
	for n, c := range all {
		for c.from.Std().Sub(all[first].from.Std()) >= period {
			first++
		}
		most = max(most, n-first+1)
	}
	return most
}

func (all claims) order() string {
	var jobs []string
	for _, c := range all {
		jobs = append(jobs, c.job)
	}
	return strings.Join(jobs, " ")
}

// snoozeFirst returns a function that snoozes in the first attempt of one item, and else succeeds.
func snoozeFirst(item string, hold wire.Snooze, after time.Duration) func(wire.Run) (wire.Outcome, time.Duration) {
	return func(r wire.Run) (wire.Outcome, time.Duration) {
		if r.Run == eventlog.PrefixRun+item && r.Attempt == 1 {
			return snooze(hold, after), time.Millisecond
		}
		return succeed(100 * time.Millisecond)(r)
	}
}

func snooze(hold wire.Snooze, after time.Duration) wire.Outcome {
	return wire.Outcome{Kind: wire.Failed, Error: &wire.Error{Type: "Snooze"}, Snooze: hold, RetryAfterMS: after.Milliseconds()}
}

// serve creates functions, and starts an executor until the test ends. It returns when that can be given runs.
func (h *harness) serve(slots int, run func(wire.Run) (wire.Outcome, time.Duration), functions ...string) *executor {
	h.t.Helper()
	e := h.startExecutor("local", "i1", slots, run)
	h.t.Cleanup(e.kill)
	for _, name := range functions {
		h.createFunction(name, "code")
	}
	time.Sleep(2 * time.Second)
	return e
}
