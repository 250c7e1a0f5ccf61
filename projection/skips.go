package projection

import "github.com/belfryhq/belfry/eventlog"

// Skips counts the occurrences that a trigger has skipped because its runs were open. It is zero again after two
// consecutive occurrences have fired.
type Skips struct {
	Count  int           `json:"count"`
	Since  eventlog.Time `json:"since"`    // the first skipped occurrence
	Reason eventlog.Skip `json:"reason"`   // of the last one
	InARow int           `json:"in_a_row"` // since the last occurrence that fired
	Runs   int           `json:"runs"`     // occurrences that fired in between
}

// Expired is the latest series of consecutive occurrences that were older than the trigger's catch_up_window.
type Expired struct {
	eventlog.Span
	Date eventlog.Time `json:"date"` // when the last one was skipped
}

// noteSkips updates Skips and Expired. Call it before the event changes the other fields.
func (t *Trigger) noteSkips(e *eventlog.Event) {
	switch d := e.Data.(type) {
	case *eventlog.TriggerSkipped:
		t.skipped(d, e.Time)
	case *eventlog.TriggerFired:
		if !d.Manual {
			t.firedOnSchedule()
		}
	case *eventlog.BackfillStarted:
		if d.To >= t.Expired.To && d.From <= t.FirstToBackfill() {
			t.Expired = Expired{}
		}
	case *eventlog.TriggerPaused:
		t.Skips = Skips{}
	case *eventlog.Updated:
		if d.Has("cron_schedule") || d.Has("overlap") {
			t.Skips = Skips{}
		}
	}
}

func (t *Trigger) skipped(d *eventlog.TriggerSkipped, now eventlog.Time) {
	switch d.Reason {
	case eventlog.SkipOverlap, eventlog.SkipBacklog:
	case eventlog.SkipExpired:
		if t.Expired.Count == 0 || t.Expired.To != t.DecidedUpTo {
			t.Expired.Span = eventlog.Span{From: d.From}
		}
		t.Expired.To = d.To
		t.Expired.Count += d.Count
		t.Expired.Date = now
	default: // a user has asked for these skips
		return
	}

	if t.Skips.Count == 0 {
		t.Skips.Since = d.From
	}
	t.Skips.Count += d.Count
	t.Skips.InARow += d.Count
	t.Skips.Reason = d.Reason
}

func (t *Trigger) firedOnSchedule() {
	if t.CatchUp != eventlog.CatchUpAll { // this run replaces the earlier ones
		t.Expired = Expired{}
	}

	if t.Skips.InARow == 0 {
		t.Skips = Skips{}
		return
	}

	t.Skips.InARow = 0
	t.Skips.Runs++
}

// FirstToBackfill is the first occurrence in Expired that needs a run. Unless catch_up is "all", the last one replaces the others.
func (t *Trigger) FirstToBackfill() eventlog.Time {
	if t.CatchUp == eventlog.CatchUpAll {
		return t.Expired.From
	}
	return t.Expired.To
}
