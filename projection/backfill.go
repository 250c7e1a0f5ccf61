package projection

import "github.com/belfryhq/belfry/eventlog"

// Backfill is the last backfill of a trigger. It is zero before the first one.
type Backfill struct {
	eventlog.Span
	Next     eventlog.Time `json:"next"`     // the first occurrence without a run; 0 if none is left
	Started  int           `json:"started"`  // runs
	Ended    int           `json:"ended"`    // runs
	Failed   int           `json:"failed"`   // runs
	Canceled int           `json:"canceled"` // runs
	Run      string        `json:"run"`      // the newest one
	Open     bool          `json:"open"`     // Run or its successor has not ended
	Stale    bool          `json:"stale"`    // the days of the calendar have changed since Run, so Span and Next may be wrong
	Finished eventlog.Time `json:"finished"`
	Reason   string        `json:"reason"` // why it has ended early
	Latest   eventlog.Time `json:"latest"` // the occurrence of Run
	Rest     eventlog.Time `json:"rest"`   // what Next was at the end
	// TimeZone is the schedule's at the start. A row that an earlier release has restated has "".
	TimeZone string `json:"time_zone,omitzero"`
	// LongestMS is how long its slowest completed run took, with its waits.
	LongestMS int64 `json:"longest_ms"`
	// Missing is set while a backfill of listed times is under way. Started and Skipped count those that it has decided.
	Missing *eventlog.MissingTimes `json:"missing"`
	Skipped int                    `json:"skipped"`
	// OnlyNeeded is set while a backfill that skips finished work is under way.
	OnlyNeeded *eventlog.OnlyNeeded `json:"only_needed,omitzero" cbor:"only_needed,omitempty"`
	// ArrivedInHold is as that of LiveJob.
	ArrivedInHold eventlog.Time `json:"arrived_in_hold,omitzero"`
}

// UnderWay says that the backfill has started and not ended.
func (b *Backfill) UnderWay() bool { return b.Count > 0 && b.Finished == 0 }

// fired also counts the earlier runs as ended, for a record that is folded without the events of its runs.
func (b *Backfill) fired(d *eventlog.TriggerFired) {
	b.Next, b.Run, b.Open = d.Backfill.Next, d.Run, true
	b.Started, b.Ended = b.Started+1, b.Started
	b.Latest = d.ScheduledFor
	b.Stale = false
}

func (b *Backfill) ended(job *Job) {
	b.Open, b.Ended = false, b.Started
	if job.Status == Completed {
		b.LongestMS = max(b.LongestMS, int64(job.Live.Modified-job.FirstClaimed))
	}
	if job.Status == Failed {
		b.Failed++
	}
	if job.Status == Canceled {
		b.Canceled++
	}
}

// BackfillGoesOn says that the backfill of a trigger may start its next run now, or has only its end left.
func (s *State) BackfillGoesOn(t *Trigger) bool {
	b := &t.Backfill
	return b.UnderWay() && !b.Open && (b.Next == 0 || bool(t.Active) && s.hasRoom(t))
}
