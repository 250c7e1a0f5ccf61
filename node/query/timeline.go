package query

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/record/title"
	"github.com/belfryhq/belfry/projection"
)

// timeline gathers past runs and future starts.
type timeline struct {
	api.TimelineView
	step   eventlog.Time // its length
	rows   map[string]*timelineRow
	starts []api.TimelineStarts // of all rows, by step
	named  bool                 // the request names a function or a trigger
	queues defaultQueues        // nil if the request names a function, so that Late counts even reports of aborts
}

// timelineRow is a trigger, a function or an automation.
type timelineRow struct {
	id string
	api.TimelineRow
	starts []api.TimelineStarts // by step, from now on; nil if there are none
	urgent bool                 // a run goes on or has failed
	keyed  bool                 // it is an active trigger with a key
}

// Timeline answers run.timeline.
func (rd *Reader) Timeline(ctx context.Context, by Caller, in api.Timeline) (any, error) {
	rows, err := limitOf("rows", in.Rows, api.TimelineRowsDefault, api.TimelineRowsMax)
	if err != nil {
		return nil, err
	}
	t, err := newTimeline(in, eventlog.TimeOf(time.Now()))
	if err != nil {
		return nil, err
	}
	runs, trigger, err := rd.runsOf(ctx, by, in.Function, in.Trigger)
	if err != nil {
		return nil, err
	}
	t.named = runs.target != "" || trigger != ""
	active, err := scanTriggers(ctx, rd, by, projection.Cursor{}, math.MaxInt, func(of *projection.Trigger) bool {
		return (of.NextRun != 0 || of.PausedUntil != 0) && (trigger == "" || trigger == of.ID) && (runs.target == "" || runs.target == of.Target())
	}, func(of *projection.Trigger, _ *projection.State) projection.Trigger { return of.Copy() })
	if err != nil {
		return nil, err
	}
	if runs.target == "" {
		err = rd.Read(ctx, by, func(st *projection.State) { t.queues = readDefaultQueues(st) })
	}
	if err != nil {
		return nil, err
	}
	for _, of := range active { // without the state's lock
		row := t.row(of.ID)
		row.keyed = of.Key != ""
		row.Next = command.NextOccurrence(&of, rd.scheduler.Zone)
		command.Steps(&of, rd.scheduler.Zone, t.begin(), t.Until, time.Duration(t.StepMS)*time.Millisecond, func(first eventlog.Time, count int) { t.due(row, first, count) })
	}
	if err := rd.query(ctx, by, func(v *snapshot) {
		if trigger == "" {
			t.addItems(v, selection{target: runs.target, allowed: runs.allowed}.only(projection.Queued))
		}
		t.addRuns(v, runs)
		t.HistorySince = v.begins.shortens(t.Since)
	}); err != nil {
		return nil, err
	}
	t.choose(rows)
	err = rd.Read(ctx, by, t.name)
	return t.TimelineView, err
}

// newTimeline reads the bounds of a request.
func newTimeline(in api.Timeline, now eventlog.Time) (*timeline, error) {
	t := &timeline{rows: map[string]*timelineRow{}}
	since, until, err := timeRange("since", in.Since, "until", in.Until)
	if err != nil {
		return nil, err
	}
	t.Late = new(0)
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

// addQueued adds a queued job to its row.
func (t *timeline) addQueued(row *timelineRow, e *projection.Entry) {
	isLate := e.Due <= t.Now
	if isLate && !t.queues[e.Target].hasReports() {
		*t.Late++
		row.Late++
		row.LateSince = earlier(row.LateSince, e.Due)
	}

	if e.Waits { // it has started, and its wait may have no end
		row.Waiting++
		return
	}

	t.due(row, e.Due, 1)
	if isLate && t.Since <= t.Now && t.Now < t.Until {
		t.DueLate++
		t.starts[0].Late++
		row.starts[0].Late++
	}
}

// addItems adds the queued items that do not wait in a step. Of those after the timeline, it needs only the first of each row.
func (t *timeline) addItems(v *snapshot, queued selection) {
	add := func(e *projection.Entry) {
		if e.RunDateTime < t.Until {
			t.DueItems++
		}
		if e.RunDateTime > t.Now && e.RunDateTime < t.Until {
			t.UpcomingItems++
		}
		t.addQueued(t.row(e.Target), e)
	}
	queued = queued.that(func(e *projection.Entry) bool { return !e.Waits })
	sizes := map[string]int{}
	for g, n := range v.groups() {
		if queued.hasGroup(g) && !g.Waits {
			sizes[g.Target] += n
		}
	}
	addOwn := func(target string, from projection.Cursor) {
		own := projection.Range{Order: projection.ItemsByCreation, Scope: projection.OfTarget(target), Statuses: queued.statuses}
		for e := range v.matching(queued, v.Scan(own)) {
			if projection.ItemsByDue.Place(&e.Job).Compare(from) >= 0 {
				add(e)
			}
		}
	}
	// unseen has the sizes of the large targets whose first item may still come. After the timeline, the scan by due time
	// reads at most as many items as these have. From then on their own indexes are cheaper.
	unseen, budget := map[string]int{}, 0
	for target, size := range sizes {
		if size > sortMax {
			unseen[target], budget = size, budget+size
		} else {
			addOwn(target, projection.Cursor{Time: math.MinInt64})
		}
	}
	if len(unseen) == 0 {
		return
	}
	for e := range v.Scan(projection.Range{Order: projection.ItemsByDue, Statuses: queued.statuses, Ascending: true}) {
		if e.RunDateTime >= t.Until && e.RunDateTime > t.Now { // late items count also after a period in the past
			budget--
		}
		if budget < 0 || v.isLate() {
			for target := range unseen {
				addOwn(target, projection.ItemsByDue.Place(&e.Job))
			}
			return
		}
		if sizes[e.Target] <= sortMax || !queued.has(e) {
			continue
		}
		if add(e); e.Due <= e.RunDateTime { // else it waits for a retry, and a later item may start first
			budget -= unseen[e.Target]
			delete(unseen, e.Target)
		}
	}
}

// addRuns adds all open runs, and the ended ones in the timeline. It skips queued runs of items, as addItems has counted them.
// A failed run stands at its end, and other runs at their creation.
func (t *timeline) addRuns(v *snapshot, runs selection) {
	shown := period{t.Since, t.Until}
	openRuns := v.newestFirst(runs.only(open()...), projection.Cursor{})
	endedRuns := v.oldestFirst(runs.only(ended()...).startedIn(shown)) // the store reads faster forward

	for _, part := range []ordered{openRuns, endedRuns} {
		for at, e := range part {
			if t.omits(v, e) {
				continue
			}
			if shown.has(at.Time) {
				t.Runs++
			}
			if e.Status == projection.Failed {
				continue
			}
			switch row := t.row(cmp.Or(e.Trigger, e.Target)); {
			case e.Status.Final():
				t.addEnded(row, &e.Job, v.outcome(e), at.Time)
			case e.Status == projection.Processing:
				t.Running++
				if row.urgent = true; len(row.Running) < api.TimelineRunningMax {
					row.Running = append(row.Running, api.TimelineRunning{Run: e.RunID(), Name: e.Name, Started: v.Job(e.ID).Live.Run.Claimed})
				}
			case e.Waits, e.Kind != projection.KindItem:
				t.addQueued(row, e)
			}
		}
	}

	for _, e := range v.newestFirst(runs.only(projection.Failed).endedIn(shown), projection.Cursor{}) {
		if t.omits(v, e) {
			continue
		}
		t.addEnded(t.row(cmp.Or(e.Trigger, e.Target)), &e.Job, e.Status, e.End().Time)
		if e.RunSince() < t.Since {
			t.Older++
		}
	}
}

// omits reports whether a run stays out of the rows and the totals. The runs of a removed example do, unless the request
// names that example or it has a row for unfinished work.
func (t *timeline) omits(v *snapshot, e *projection.Entry) bool {
	id := cmp.Or(e.Trigger, e.Target)
	return !t.named && e.Status.Final() && t.rows[id] == nil && v.isRemovedExample(id)
}

// addEnded keeps the latest step first in row.Past.
func (t *timeline) addEnded(row *timelineRow, job *projection.Job, outcome projection.Status, at eventlog.Time) {
	n, found := slices.BinarySearchFunc(row.Past, at/t.step, func(in api.TimelineRuns, step eventlog.Time) int { return cmp.Compare(step, in.From/t.step) })
	if !found {
		row.Past = slices.Insert(row.Past, n, api.TimelineRuns{From: at})
	}

	in := &row.Past[n]
	failed := outcome == projection.Failed
	switch {
	case in.Count == 0, failed && in.Failed == 0:
		in.Run = job.RunID()
	case in.Failed == 0:
		in.Run = ""
	}
	in.From = min(in.From, at)
	in.Count++
	t.Ended++
	if failed {
		in.Failed++
		row.urgent = true
	}
	if job.Status == projection.Failed { // a failed successor counts in its own row
		t.Failed++
	}
	if outcome == projection.Canceled {
		in.Canceled++
	}
}

// rank orders rows: those with a run that goes on or has failed, then those that start again or wait.
// Triggers with a key come last, since thousands of them would leave no room for other rows.
func (r *timelineRow) rank() int {
	switch {
	case r.urgent:
		return 0
	case r.keyed:
		return 3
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

// name adds the names and keys that the records have now, and marks the built-in ones.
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

		row.BuiltIn = title.IsBuiltIn(st.FunctionByRef(row.Function.ID, true))
		if schedule := st.Trigger(row.Trigger.ID); schedule != nil {
			row.TriggerKey = schedule.Key
			row.BuiltIn = title.IsBuiltInSchedule(st.FunctionByRef(schedule.Target(), true))
		}

		for n := range row.Running {
			if job := st.Run(row.Running[n].Run); job != nil {
				row.Running[n].Title = title.Of(job, st)
			}
		}
	}
}
