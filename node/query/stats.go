package query

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// Stats answers run.stats: it sums up the runs that have ended.
func (rd *Reader) Stats(ctx context.Context, by Caller, in api.Stats) (any, error) {
	view := api.StatsView{Until: eventlog.TimeOf(time.Now()), Steps: []api.StatsStep{}}
	var err error
	if view.Since, _, err = timeRange("since", in.Since, "", ""); err != nil {
		return nil, err
	}
	if in.Since == "" {
		const day = 24 * time.Hour
		view.Since = eventlog.TimeOf(view.Until.Std().Truncate(day).Add(-(api.StatsDefault - 1) * day))
	}
	s, _, err := rd.runsOf(ctx, by, in.Function, in.Trigger)
	if err != nil {
		return nil, err
	}
	err = rd.query(ctx, by, func(v *snapshot) {
		view.HistorySince = v.begins.shortens(view.Since)
		view.Since = max(view.Since, view.HistorySince)
		v.addStats(&view, s.inStats().endedIn(period{from: view.Since}), in.Trigger != "")
	})
	return view, err
}

// runsOf selects the runs of a function and of a trigger. Both are optional. It also returns the trigger's id.
func (rd *Reader) runsOf(ctx context.Context, by Caller, function *api.RefInput, trigger string) (s selection, id string, err error) {
	s.runs = true
	if s.allowed, err = rd.allowedTargets(ctx, by); err != nil {
		return s, "", err
	}
	if s.target, err = rd.refFilter(ctx, by, eventlog.EntityFunction, "function", function); err != nil {
		return s, "", err
	}
	if id, err = rd.filterID(ctx, by, eventlog.EntityTrigger, trigger); id != "" {
		s = s.ofTrigger(id)
	}
	return s, id, err
}

// inStats selects the runs that say how their function does: they have ended by themselves, and are neither tries nor
// repetitions.
func (s selection) inStats() selection {
	return s.only(projection.Completed, projection.Failed).that(func(e *projection.Entry) bool { return !e.Try && e.RetryOf == "" })
}

// addStats adds the sums of runs, each in the step of its end. For a trigger, a run counts with its outcome.
func (v *snapshot) addStats(view *api.StatsView, s selection, ofTrigger bool) {
	earliest := v.earliestEnd(s)
	if earliest == 0 {
		return
	}
	view.StepMS = stepOf(view.Until.Std().Sub(earliest.Std()), api.StatsStepsMax).Milliseconds()

	all, steps := tally{took: map[uint32]int{}}, map[eventlog.Time]*tally{}
	for _, e := range v.oldestFirst(s) {
		if e.HandsOn && ofTrigger {
			e = new(*e)
			e.Status = v.outcome(e)
		}
		if e.Status != projection.Completed && e.Status != projection.Failed {
			continue
		}

		end := e.End().Time
		view.Until = max(view.Until, end+1) // so that run.list until then has them all, also if the clock of another node is ahead
		begin := end - (end-view.Since)%eventlog.Time(view.StepMS)
		if steps[begin] == nil {
			steps[begin] = &tally{took: map[uint32]int{}}
		}
		steps[begin].add(e)
		if all.add(e); e.Took > 0 && int64(e.Took) == all.SlowestMS {
			view.SlowestRun = e.RunID()
		}
	}
	for _, begin := range slices.Sorted(maps.Keys(steps)) {
		view.Steps = append(view.Steps, api.StatsStep{From: begin, StatsSum: steps[begin].sum()})
	}
	view.StatsSum = all.sum()
}

// earliestEnd returns 0 if the selection is empty.
func (v *snapshot) earliestEnd(s selection) (earliest eventlog.Time) {
	for start, e := range v.oldestFirst(s) {
		if earliest == 0 || e.End().Time < earliest {
			earliest = e.End().Time
		}
		if start.Time >= earliest {
			break
		}
	}
	return earliest
}

// tally counts runs by their milliseconds. So the median is exact, and memory does not grow with the runs.
type tally struct {
	api.StatsSum
	took  map[uint32]int
	timed int // runs in took
}

func (t *tally) add(e *projection.Entry) {
	if e.Status == projection.Failed {
		t.Failed++
	} else {
		t.Completed++
	}
	if e.Took > 0 {
		t.took[e.Took]++
		t.timed, t.SlowestMS = t.timed+1, max(t.SlowestMS, int64(e.Took))
	}
}

func (t *tally) sum() api.StatsSum {
	t.TypicalMS = t.percentile(50)
	return t.StatsSum
}

// percentile returns the shortest duration that more than percent of the runs stayed within, or 0 without durations.
func (t *tally) percentile(percent int) int64 {
	within := 0
	for _, took := range slices.Sorted(maps.Keys(t.took)) {
		within += t.took[took]
		if within > t.timed*percent/100 {
			return int64(took)
		}
	}
	return 0
}
