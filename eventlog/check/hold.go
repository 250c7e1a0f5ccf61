package check

import "time"

// hold judges B2: what a restore holds back, and what its resume skips.
type hold struct {
	findings *Findings
	since    uint64 // the sequence of the restore; 0 while nothing is held
	// skipSeq and skipTime are those of the last resume that skips what is overdue.
	skipSeq  uint64
	skipTime time.Time
	// skipWaits says that the skip covers the runs whose wait was over.
	skipWaits bool
	// arrived has the ids of the work that is new since the last restore. spared has those that the last skip leaves out.
	arrived, spared map[string]bool
}

// judge judges an event before it is applied. l is its item or run, or nil before the creation.
func (h *hold) judge(e *Event, l *Job) {
	own := e.Actor == system
	h.noteArrival(e)
	switch {
	case e.Type == "belfry.cluster.restored":
		h.since = e.Seq
		h.arrived = map[string]bool{}
	case e.Type == "belfry.cluster.resumed":
		if h.since == 0 {
			h.findings.fail("B2", e.place(), "%s at %d follows no restore", e.Type, e.Seq)
		}
		if h.since = 0; e.Data.Overdue == "skip" {
			h.skipSeq, h.skipTime = e.Seq, e.Time
			h.skipWaits = e.Data.WaitsOver > 0
			h.spared = h.arrived
			if e.Data.HoldSince.IsZero() { // earlier releases skip new work, too
				h.spared = nil
			}
		}
	case h.since != 0 && (e.verb == "claimed" || e.verb == "completed" || e.verb == "fired" && !e.Data.Manual || e.verb == "skipped" && own):
		h.findings.fail("B2", e.place(), "%s of %s at %d, during the hold that began at %d", e.Type, e.Subject, e.Seq, h.since)
	case e.verb == "claimed" && h.isOverdue(l) && !l.lasts():
		h.findings.fail("B2", e.place(), "%s %s is claimed at %d, and the resume at %d has skipped it", l.Kind, l.ID, e.Seq, h.skipSeq)
	case e.verb == "step_ended" && own && e.Data.Signal == "" && h.skipsWait(l):
		h.findings.fail("B2", e.place(), "%s %s continues after its wait at %d, and the resume at %d has skipped it", l.Kind, l.ID, e.Seq, h.skipSeq)
	case e.verb == "canceled" && own && h.skipWaits && h.skips(l) && l.Called() && !l.made().caller.ended():
		h.findings.fail("B2", e.place(), "run %s is skipped at %d, and its caller continues after the resume at %d", l.ID, e.Seq, h.skipSeq)
	case e.verb == "skipped" && e.Data.Reason == "restored" && h.since == 0 && parseTime(e.Data.To).After(h.skipTime):
		h.findings.fail("B2", e.place(), "trigger %s skips %s at %d for a restore, and no resume has asked for that", e.Subject, e.Data.To, e.Seq)
	}
}

// noteArrival notes an item or a run that is created during a hold, or counts a message.
func (h *hold) noteArrival(e *Event) {
	switch {
	case h.since == 0:
	case e.verb == "fired":
		h.arrived[e.Data.Run] = true
	case e.verb == "created", e.verb == "updated" && e.Data.Count != 0:
		h.arrived[e.Subject] = true
	}
}

// skips says that a resume may skip an item or a run, as that has had no event since.
func (h *hold) skips(l *Job) bool {
	return l != nil && max(l.born, l.changed) <= h.skipSeq && !h.spared[l.ID]
}

// isOverdue says that a resume may skip an item or a run, and that it was due by then.
func (h *hold) isOverdue(l *Job) bool { return h.skips(l) && !later(l.Due, l.retry).After(h.skipTime) }

// skipsWait says that a resume has skipped an item or a run, as the time of its wait had passed.
func (h *hold) skipsWait(l *Job) bool {
	if !h.skipWaits || !h.skips(l) {
		return false
	}

	w := l.made().wait
	return w != nil && !w.Until.IsZero() && w.Until.Before(h.skipTime)
}
