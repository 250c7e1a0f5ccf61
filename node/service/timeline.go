package service

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// timeline gathers past runs and future starts. It sees each job once, and computes the occurrences of
// triggers without the state's lock.
type timeline struct {
	api.TimelineView
	step              eventlog.Time // its length
	trigger, function string        // ids of those to show; "" for all
	rows              map[string]*timelineRow
	starts            []api.TimelineStarts // of all rows, by step
}

// timelineRow is a trigger, a function or an automation.
type timelineRow struct {
	id string
	api.TimelineRow
	starts []api.TimelineStarts // by step, from now on; nil if there are none
	urgent bool                 // a run goes on or has failed
}

func (h *overviews) timeline(ctx context.Context, r *request, in api.Timeline) (any, error) {
	rows := api.TimelineRowsDefault
	if in.Rows != nil {
		if rows = *in.Rows; rows < 1 || rows > api.TimelineRowsMax {
			return nil, api.Errorf(api.Invalid, "rows", "%d is out of range: use 1 to %d", rows, api.TimelineRowsMax)
		}
	}
	t, err := newTimeline(in, eventlog.TimeOf(time.Now()))
	if err != nil {
		return nil, err
	}
	if t.function, err = h.reader.refFilter(ctx, r, eventlog.EntityFunction, "function", in.Function); err != nil {
		return nil, err
	}
	if t.trigger, err = h.reader.filterID(ctx, r, eventlog.EntityTrigger, in.Trigger); err != nil {
		return nil, err
	}
	due := map[string]projection.Trigger{}
	if err := visit(ctx, h.reader, r, (*projection.State).ScanTriggers, func(of *projection.Trigger) bool {
		if of.NextRun != 0 && t.shows(of.ID, of.Target()) {
			due[of.ID] = of.Copy()
		}
		return true
	}); err != nil {
		return nil, err
	}
	for id, of := range due {
		row := t.row(id)
		row.Next = of.NextRun
		command.Steps(&of, h.zones, t.begin(), t.Until, time.Duration(t.StepMS)*time.Millisecond, func(first eventlog.Time, count int) { t.due(row, first, count) })
	}
	if err := visit(ctx, h.reader, r, (*projection.State).ScanItems, t.seeItem); err != nil {
		return nil, err
	}
	if err := visit(ctx, h.reader, r, (*projection.State).ScanRuns, t.seeRun); err != nil {
		return nil, err
	}
	t.choose(rows)
	_, err = h.reader.read(ctx, r, t.name)
	return t.TimelineView, err
}

// newTimeline reads the bounds of a request.
func newTimeline(in api.Timeline, now eventlog.Time) (*timeline, error) {
	t := &timeline{rows: map[string]*timelineRow{}}
	since, until, err := timeRange("since", in.Since, "until", in.Until)
	if err != nil {
		return nil, err
	}
	reach := eventlog.Time(api.TimelineDefault.Milliseconds())
	t.Now, t.Since, t.Until = now, cmp.Or(since, now-reach), cmp.Or(until, now+reach)
	span := time.Duration(t.Until-t.Since) * time.Millisecond
	switch {
	case t.Until <= t.Since:
		return nil, api.Errorf(api.InvalidTime, "until", "until is not after since: choose a later one")
	case t.Until-t.Since > eventlog.Time(api.TimelineMax.Milliseconds()):
		return nil, api.Errorf(api.InvalidTime, "until", "since and until are more than %d days apart: choose a shorter time", api.TimelineMax/(24*time.Hour))
	}
	t.StepMS = stepOf(span, api.TimelineStepsMax).Milliseconds()
	t.step = eventlog.Time(t.StepMS)
	if t.Until > t.begin() {
		t.starts = make([]api.TimelineStarts, t.Until/t.step-t.begin()/t.step+1)
	}
	return t, nil
}

// stepOf is the shortest round step that divides a time into at most so many steps.
func stepOf(span time.Duration, most int) time.Duration {
	for _, step := range []time.Duration{
		time.Second, 2 * time.Second, 5 * time.Second, 10 * time.Second, 30 * time.Second,
		time.Minute, 2 * time.Minute, 5 * time.Minute, 10 * time.Minute, 30 * time.Minute, time.Hour, 2 * time.Hour, 6 * time.Hour,
	} {
		if span <= time.Duration(most)*step {
			return step
		}
	}
	const day = 24 * time.Hour
	return (span/time.Duration(most) + day - 1).Truncate(day)
}

// begin is where the future begins.
func (t *timeline) begin() eventlog.Time { return max(t.Now, t.Since) }

// shows reports whether a row of a trigger, or what a trigger or a job runs, was asked for.
func (t *timeline) shows(trigger, target string) bool {
	return (t.trigger == "" || t.trigger == trigger) && (t.function == "" || t.function == target)
}

func (t *timeline) row(id string) *timelineRow {
	row := t.rows[id]
	if row == nil {
		row = &timelineRow{id: id}
		switch {
		case strings.HasPrefix(id, eventlog.PrefixTrigger):
			row.Trigger.ID = id
		case strings.HasPrefix(id, eventlog.PrefixAutomation):
			row.Automation.ID = id
		default:
			row.Function.ID = id
		}
		t.rows[id] = row
	}
	return row
}

// due adds starts to a row. Those that are overdue start now.
func (t *timeline) due(row *timelineRow, at eventlog.Time, count int) {
	at = max(at, t.Now)
	if row.Next == 0 || at < row.Next {
		row.Next = at
	}
	if at < t.begin() || at >= t.Until {
		return
	}
	if row.starts == nil {
		row.starts = make([]api.TimelineStarts, len(t.starts))
	}
	t.Due += count
	for _, starts := range [][]api.TimelineStarts{row.starts, t.starts} {
		in := &starts[at/t.step-t.begin()/t.step]
		if in.Count == 0 || at < in.From {
			in.From = at
		}
		in.Count += count
	}
}

func (t *timeline) seeItem(job *projection.Job) bool {
	if job.Status == projection.Queued && job.Waiting() == nil && t.shows("", job.Target) {
		if job.RunDateTime < t.Until {
			t.DueItems++
		}
		t.due(t.row(job.Target), job.Live.Due, 1)
	}
	return true
}

// seeRun takes runs from the newest to the oldest. It skips queued runs of items, as seeItem has
// counted them.
func (t *timeline) seeRun(job *projection.Job) bool {
	at := job.RunSince()
	inTime := at >= t.Since && at < t.Until
	if !t.shows(job.Trigger, job.Target) || job.Status.Final() && !inTime {
		return true
	}
	if inTime {
		t.Runs++
	}
	row := t.row(cmp.Or(job.Trigger, job.Target))
	switch job.Status {
	case projection.Queued:
		if job.Waiting() != nil { // it has started, and its wait may have no end
			row.Waiting++
		} else if job.Kind != projection.KindItem {
			t.due(row, job.Live.Due, 1)
		}
	case projection.Processing:
		t.Running++
		row.urgent = true
		if len(row.Running) < api.TimelineRunningMax {
			row.Running = append(row.Running, api.TimelineRunning{Run: job.RunID(), Name: job.Live.Name, Started: job.Live.Run.Claimed})
		}
	case projection.Completed, projection.Failed, projection.Canceled:
		t.addEnded(row, job, at)
	}
	return true
}

func (t *timeline) addEnded(row *timelineRow, job *projection.Job, at eventlog.Time) {
	if n := len(row.Past); n == 0 || row.Past[n-1].From/t.step != at/t.step {
		row.Past = append(row.Past, api.TimelineRuns{})
	}
	in := &row.Past[len(row.Past)-1]
	failed := job.Status == projection.Failed
	switch {
	case in.Count == 0, failed && in.Failed == 0:
		in.Run = job.RunID()
	case in.Failed == 0:
		in.Run = ""
	}
	in.From = at
	in.Count++
	t.Ended++
	if failed {
		in.Failed++
		t.Failed++
		row.urgent = true
	}
	if job.Status == projection.Canceled {
		in.Canceled++
	}
}

// rank orders rows: those with a run that goes on or has failed, then those that start again or wait.
func (r *timelineRow) rank() int {
	switch {
	case r.urgent:
		return 0
	case r.Next != 0, r.Waiting > 0:
		return 1
	}
	return 2
}

// choose keeps the rows that matter most, and finds the busiest step.
func (t *timeline) choose(limit int) {
	all := make([]*timelineRow, 0, len(t.rows))
	for _, row := range t.rows {
		all = append(all, row)
	}
	slices.SortFunc(all, func(a, b *timelineRow) int {
		return cmp.Or(cmp.Compare(a.rank(), b.rank()), cmp.Compare(a.Next, b.Next), cmp.Compare(a.id, b.id))
	})
	shown := min(limit, len(all))
	t.More = len(all) - shown
	for _, row := range all[:shown] {
		slices.Reverse(row.Past)
		row.Future = slices.DeleteFunc(row.starts, func(s api.TimelineStarts) bool { return s.Count == 0 })
		t.Rows = append(t.Rows, row.TimelineRow)
	}
	for n := range t.starts {
		if in := &t.starts[n]; in.Count > 0 && (t.Busiest == nil || in.Count > t.Busiest.Count) {
			t.Busiest = in
		}
	}
}

// name adds the names that the records have now.
func (t *timeline) name(st *projection.State) {
	for n := range t.Rows {
		row := &t.Rows[n]
		for entity, ref := range map[eventlog.Entity]*eventlog.Ref{
			eventlog.EntityTrigger: &row.Trigger, eventlog.EntityFunction: &row.Function, eventlog.EntityAutomation: &row.Automation,
		} {
			if found := st.Find(entity, ref.ID); ref.ID != "" && found != nil {
				ref.Name = found.Header().Name
			}
		}
	}
}
