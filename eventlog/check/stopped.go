package check

// judgeStopped judges C5 and C7 by the answers to clients. After an acknowledged pause,
// deletion or cancel, nothing is claimed. If the log has that event, other functions have
// judged it. This one finds claims if the event was lost.
func (h *history) judgeStopped(o *Op) {
	if !o.isAcknowledged() || o.ID == "" {
		return
	}
	switch o.Verb {
	case "trigger.pause":
		if !h.hasStatus(o, paused, deleted) {
			h.judgeNoRuns(o, "C5")
		}
	case "trigger.delete":
		if !h.hasStatus(o, deleted) {
			h.judgeNoRuns(o, "C7")
		}
	case "item.cancel", "run.cancel":
		if l := h.jobs.get(o.ID); l != nil && !h.hasStatus(o, canceled) {
			h.judgeNoClaims(o, "C7", l)
		}
	}
}

// hasStatus says that the op's entity got one of the statuses, by this op or before.
func (h *history) hasStatus(o *Op, statuses ...string) bool {
	c := h.chains.of(o)
	if c == nil {
		return false
	}
	for _, s := range c.steps {
		for _, status := range statuses {
			if s.status == status && (o.cause() != "" && s.cause == o.cause() || s.seq == o.Seq || o.Seq == 0) {
				return true
			}
		}
	}
	return false
}

// judgeNoRuns judges that no run of a trigger is claimed after an op.
func (h *history) judgeNoRuns(o *Op, property string) {
	for id, l := range h.jobs.all {
		if r := h.jobs.runs[id]; r != nil && r.Trigger == o.ID && (!r.Manual || property == "C7") {
			h.judgeNoClaims(o, property, l)
		}
	}
}

// judgeNoClaims judges that an item or run is not claimed after an op, unless its trigger was
// resumed.
func (h *history) judgeNoClaims(o *Op, property string, l *Job) {
	for _, c := range l.Claims {
		if !c.At.After(o.Returned.Add(h.settings.Skew)) || property == "C5" && c.number != 1 || h.faults.hasWrongClock(c.node, o.Returned) {
			continue
		}
		if t := h.triggers[o.ID]; t != nil && t.resumedBetween(o.Seq, c.Seq) {
			continue
		}
		h.findings.fail(property, l.place(c.Seq), "%s %s is claimed at %d, at %s, after %s had been acknowledged at %s", l.Kind, l.ID, c.Seq, timeText(c.At), o, timeText(o.Returned))
	}
}

func (t *Trigger) resumedBetween(after, before uint64) bool {
	for _, seq := range t.resumed {
		if seq > after && seq < before {
			return true
		}
	}
	return false
}
