package query

import (
	"cmp"
	"context"
	"math"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// stillWaits is the end of a wait that has not ended.
const stillWaits eventlog.Time = math.MaxInt64

// QueueHistory answers run.queue_history from the index rows of the jobs that were open in its period.
func (rd *Reader) QueueHistory(ctx context.Context, by Caller, in api.QueueHistory) (any, error) {
	allowed, err := rd.allowedTargets(ctx, by)
	if err != nil {
		return nil, err
	}
	s, err := rd.inPool(ctx, by, selection{allowed: allowed}, in.Pool)
	if err != nil {
		return nil, err
	}

	h, err := newQueueHistory(in.Since, eventlog.TimeOf(time.Now()))
	if err != nil {
		return nil, err
	}

	err = rd.query(ctx, by, func(v *snapshot) {
		h.HistorySince = v.begins.shortens(h.Since)
		h.addRuns(v, s)
		h.addUnstartedItems(v, s)
		h.Scanned = v.read
	})
	h.BackedUpSince = h.backlogStart()
	return h.QueueHistoryView, err
}

// queueHistory gathers the intervals of a queue.
type queueHistory struct {
	api.QueueHistoryView
	step eventlog.Time // its length
	// lateFrom has, for each interval, the earliest arrival of the jobs that were long due at its end; 0 if it has none.
	lateFrom []eventlog.Time
}

func newQueueHistory(text string, now eventlog.Time) (*queueHistory, error) {
	since, _, err := timeRange("since", text, "", "")
	if err != nil {
		return nil, err
	}
	if text == "" {
		since = eventlog.TimeOf(now.Std().Add(-api.QueueHistoryDefault))
	}

	length := now.Std().Sub(since.Std())
	if length <= 0 || length > api.QueueHistoryMax {
		return nil, api.Errorf(api.InvalidTime, "since", "since is not within the last %d days: choose a time in them", api.QueueHistoryMax/(24*time.Hour))
	}

	step := eventlog.Time(stepOf(length, api.QueueHistoryStepsMax).Milliseconds())
	h := &queueHistory{step: step, QueueHistoryView: api.QueueHistoryView{Since: since - since%step, Until: now, StepMS: int64(step)}}
	for from := h.Since; from <= now; from += step {
		h.Steps = append(h.Steps, api.QueueStep{From: from})
	}
	h.lateFrom = make([]eventlog.Time, len(h.Steps))
	return h, nil
}

// addRuns adds the open runs, and those that have ended in the period.
func (h *queueHistory) addRuns(v *snapshot, s selection) {
	s.runs = true

	for _, part := range []selection{s.only(open()...), s.endedIn(period{from: h.Since})} {
		for e := range v.all(part) {
			h.add(e)
		}
	}
}

// addUnstartedItems adds the items that are due and have no run. No index has the canceled ones by their end, so it finds
// only those that became due or were created in the period.
func (h *queueHistory) addUnstartedItems(v *snapshot, s selection) {
	s = s.inGroups(func(g projection.Group) bool { return !g.Run })
	read := func(order projection.Order, status projection.Status, from eventlog.Time) entries {
		if _, most := v.plan(s.only(status)); most == 0 {
			return func(func(*projection.Entry) bool) {}
		}

		return v.matching(s, v.Scan(projection.Range{
			Order: order, Statuses: []projection.Status{status}, From: projection.Cursor{Time: from}, To: projection.Cursor{Time: h.Until + 1}, Ascending: true,
		}))
	}

	for e := range read(projection.ItemsByDue, projection.Queued, 0) {
		h.add(e)
	}

	for _, status := range []projection.Status{projection.Failed, projection.Canceled} {
		for e := range read(projection.ItemsByDue, status, h.Since) {
			h.add(e)
		}
		for e := range read(projection.ItemsByCreation, status, h.Since) {
			if e.RunDateTime < h.Since {
				h.add(e)
			}
		}
	}
}

// add adds a job with its first wait and its last one.
func (h *queueHistory) add(e *projection.Entry) {
	due := e.Due
	isDueAgain := e.FirstClaimed != 0 && e.Due > e.FirstClaimed
	if isDueAgain {
		due = e.RunDateTime
	}

	arrival := max(due, e.Created)
	left := cmp.Or(e.FirstClaimed, e.End().Time, stillWaits)
	if e.FirstClaimed == 0 && arrival > min(left, h.Until) { // it was never due
		return
	}

	arrival = min(arrival, left) // the clock may have gone back
	if arrival >= h.Since {
		h.Steps[h.index(arrival)].Arrived++
	}
	if e.End().Time >= h.Since {
		h.Steps[h.index(e.End().Time)].Ended++
	}
	h.addWait(due, arrival, left)

	if e.FirstClaimed != 0 {
		h.addLaterWaits(e)
	}
}

// addLaterWaits adds the waits for retries and after steps. An index row has the times of only the last one.
func (h *queueHistory) addLaterWaits(e *projection.Entry) {
	unknownUntil := e.Claimed

	switch {
	case e.Status == projection.Queued || e.Due > e.Claimed: // no attempt has followed the wait
		left := cmp.Or(e.End().Time, stillWaits)
		if e.Status != projection.Processing && e.Due <= min(left, h.Until) {
			h.addWait(e.Due, max(e.Due, e.Claimed), left)
		}
	case e.Attempts > 1 && e.Due >= e.FirstClaimed:
		h.addWait(e.Due, e.Due, e.Claimed)
		if e.Attempts == 2 {
			return
		}
		unknownUntil = e.Due
	}

	if e.Attempts > 1 && unknownUntil >= h.Since {
		for n := h.index(e.FirstClaimed); n <= h.index(unknownUntil); n++ {
			h.Steps[n].UnknownWaits++
		}
	}
}

// addWait adds a job that has been in the backlog from its arrival until it left. It may have been due before it arrived.
func (h *queueHistory) addWait(due, arrival, left eventlog.Time) {
	if left < h.Since {
		return
	}

	last := h.index(left)
	for n := h.index(arrival); n <= last; n++ {
		step := &h.Steps[n]
		end := min(step.From+h.step, h.Until)
		step.DelayMS = max(step.DelayMS, int64(min(left, end)-arrival))

		if n == last && left != stillWaits {
			return
		}

		step.Backlog++
		if int64(end-due) >= api.BackedUpAfter.Milliseconds() {
			h.lateFrom[n] = earlier(h.lateFrom[n], arrival)
		}
	}
}

// index returns the interval of a time, or the nearest one.
func (h *queueHistory) index(at eventlog.Time) int {
	return int((min(max(at, h.Since), h.Until) - h.Since) / h.step)
}

// backlogStart is QueueHistoryView.BackedUpSince.
func (h *queueHistory) backlogStart() (start eventlog.Time) {
	for n := len(h.Steps) - 1; n >= 0 && h.lateFrom[n] != 0; n-- {
		start = earlier(start, h.lateFrom[n])
	}
	return start
}
