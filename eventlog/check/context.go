package check

import "cmp"

// callerKey is the key of a run's topmost caller.
type callerKey struct {
	Key  string `json:"key"`
	Rule string `json:"rule"`
}

// judgeContext judges that a call (S6) or a rerun (L2) inherits from its parent, which may be nil. Earlier releases leave
// these fields out.
func (j *jobs) judgeContext(property string, l, parent *Job, e *Event) {
	if parent == nil {
		return
	}

	j.judgeKeptUser(l, parent, e)

	first := parent.first
	if r := j.runs[parent.ID]; first.IsZero() && r != nil {
		first = r.ScheduledFor
	} else if first.IsZero() {
		first = parent.Due
	}

	if !l.first.IsZero() && !l.first.Equal(first) {
		j.findings.fail(property, e.place(), "run %s at %d says that its work was first due at %s, and %s says %s", l.ID, e.Seq, timeText(l.first), parent.ID, timeText(first))
	}
	if l.priority != 0 && l.priority != parent.priority {
		j.findings.fail(property, e.place(), "run %s at %d has the priority %d, and %s has %d", l.ID, e.Seq, l.priority, parent.ID, parent.priority)
	}

	if got := e.Data.CallerKey; got.Key != "" {
		l.ensureOrigin().callerKey = got
		if want := cmp.Or(parent.from().callerKey.Key, familyOf(parent.Key())); want != "" && got.Key != want {
			j.findings.fail(property, e.place(), "run %s at %d works for the key %q, and %s for %q", l.ID, e.Seq, got.Key, parent.ID, want)
		}
	}
}

// priorityOr returns the priority that an event sets, or else the given one.
func (d *Facts) priorityOr(unchanged int) int {
	if d.Priority == nil {
		return unchanged
	}
	return *d.Priority
}
