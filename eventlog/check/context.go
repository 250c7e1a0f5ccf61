package check

// judgeContext judges that a call (S6) or a rerun (L2) inherits from its parent, which may be nil. Earlier releases leave
// these fields out.
func (j *jobs) judgeContext(property string, l, parent *Job, e *Event) {
	if parent == nil {
		return
	}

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
}

// priorityOr returns the priority that an event sets, or else the given one.
func (d *Facts) priorityOr(unchanged int) int {
	if d.Priority == nil {
		return unchanged
	}
	return *d.Priority
}
