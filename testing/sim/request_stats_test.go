package sim

import (
	"context"
	"encoding/json/v2"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// read sends a request that only reads, and decodes its answer. It repeats the request if the node cannot answer just then,
// as programs do.
func (c *callers) read(n *node, verb string, in body, answer any) {
	text, err := json.Marshal(in)
	if err != nil {
		c.w.fail("%v", err)
	}
	raw, _, refused := n.process().service.Ask(context.Background(), verb, api.Admin, "", text)
	for end := time.Now().Add(time.Minute); refused != nil && (api.AsError(refused).Code == api.Timeout || api.AsError(refused).Code == api.Unavailable) && time.Now().Before(end); {
		time.Sleep(time.Second)
		raw, _, refused = n.process().service.Ask(context.Background(), verb, api.Admin, "", text)
	}
	if refused != nil {
		c.w.fail("%s %s at %s: %v", verb, text, n.name, refused)
	} else if err := json.Unmarshal(raw, answer); err != nil {
		c.w.fail("%s %s at %s: %v", verb, text, n.name, err)
	}
}

// compareStats compares run.stats with the runs that run.list shows. If these change meanwhile, it compares nothing.
func (c *callers) compareStats(n *node) {
	var stats api.StatsView
	before := c.listedSum(n)
	c.read(n, "run.stats", body{}, &stats)
	if !reflect.DeepEqual(before, c.listedSum(n)) {
		return
	}
	inSteps := 0
	for _, step := range stats.Steps {
		inSteps += step.Completed + step.Failed
	}
	if c.compared++; stats.StatsSum != before || inSteps != stats.Completed+stats.Failed {
		c.errors = append(c.errors, fmt.Sprintf("run.stats at %s answers %+v, with %d runs in its steps; the runs of run.list make %+v", n.name, stats.StatsSum, inSteps, before))
	}
}

// readAttempts reads on in the log. run.list has the whole life of a run with steps, and run.stats the sum of its attempts.
func (c *callers) readAttempts() {
	for _, m := range c.w.messages()[c.attemptsRead:] {
		c.attemptsRead++
		events, _ := eventlog.Decode(m.Body) // countEvents reports an error
		ended := func(run string, end eventlog.Ended) {
			if end.Started != 0 {
				c.took[run] += max(1, int64(end.Finished-end.Started))
			}
		}
		for _, e := range events {
			switch d := e.Data.(type) {
			case *eventlog.Claimed:
				if !c.lasts[d.Run] {
					delete(c.took, d.Run)
				}
			case *eventlog.StepEnded:
				c.lasts[d.Run] = true
			case *eventlog.Suspended:
				c.lasts[d.Run] = true
				ended(d.Run, d.Ended)
			case *eventlog.RetryScheduled:
				ended(d.Run, d.Ended)
			case *eventlog.Completed:
				ended(d.Run, d.Ended)
			case *eventlog.Failed:
				ended(d.Run, d.Ended)
			}
		}
	}
}

// listedSum sums up all runs that have ended by themselves, without tries and repetitions.
func (c *callers) listedSum(n *node) (sum api.StatsSum) {
	var took []int64
	for in := (body{"limit": api.PageMax}); ; {
		var page api.Page[api.Run]
		c.read(n, "run.list", in, &page)
		c.readAttempts()
		for _, run := range page.Records {
			switch {
			case run.Try, run.RetryOf != "":
				continue
			case run.Status == api.Completed:
				sum.Completed++
			case run.Status == api.Failed:
				sum.Failed++
			default:
				continue
			}
			if ms := c.took[run.ID]; c.lasts[run.ID] && ms > 0 {
				took = append(took, ms)
			} else if !c.lasts[run.ID] && run.Started != 0 {
				took = append(took, max(1, int64(run.Finished-run.Started)))
			}
		}
		if page.Next == "" {
			break
		}
		in["cursor"] = page.Next
	}
	if slices.Sort(took); len(took) > 0 {
		sum.TypicalMS, sum.SlowestMS = took[len(took)/2], took[len(took)-1]
	}
	return sum
}
