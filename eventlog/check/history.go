package check

import (
	"maps"
	"slices"
	"time"
)

// history compares the answers to all clients with the log.
type history struct {
	findings *Findings
	settings *Settings
	stream   *stream
	chains   *chains
	requests *requests
	jobs     *jobs
	triggers map[string]*Trigger
	faults   *faults
	cut      uint64 // where history begins after the last cut

	ops     []Op
	asked   map[string]time.Time // cause → when it was first asked
	creates map[string]int       // id → how often its creation was asked
}

// History judges the answers to all clients. What was acknowledged is in the log (L1). The log
// has nothing that was refused or not requested (L2). It has the order of real time (L5).
// Reads are current (P3). Nothing starts after an acknowledged pause, cancel or deletion (C5,
// C7). Call it once, after Finish.
func (v *Verdict) History(ops []Op) {
	v.ops += len(ops)
	asked, creates := map[string]time.Time{}, map[string]int{}
	ops = slices.Clone(ops)
	for n := range ops {
		o := &ops[n]
		if v.statements.reused[o.ID] { // the id no longer says which record the answer means
			o.ID, o.Revision = "", 0
		}
		if o.cause() != "" {
			if at, known := asked[o.cause()]; !known || o.Invoked.Before(at) {
				asked[o.cause()] = o.Invoked
			}
		}
		if o.action() == "create" && o.ID != "" {
			creates[o.ID]++
		}
	}
	h := &history{
		findings: v.Findings, settings: v.Settings, stream: v.stream, chains: v.chains, requests: v.requests,
		jobs: v.jobs, triggers: v.Triggers, faults: v.faults, cut: v.past.cut, ops: ops, asked: asked, creates: creates,
	}
	for n := range ops {
		h.judgeStored(&ops[n])
	}
	h.judgeRequested()
	h.judgeOrder()
	h.judgeReads()
	for n := range ops {
		h.judgeStopped(&ops[n])
	}
}

// placeOf returns the place in the log that the answer names.
func (h *history) placeOf(o *Op) place {
	at := place{seq: min(o.Seq, h.stream.end()), subject: o.ID, partition: -1}
	if c := h.chains.of(o); c != nil {
		at.partition = c.partition
	}
	return at
}

// judgeStored judges L1 of one op. If the same create was sent again with another request id,
// the log may have the cause of either.
func (h *history) judgeStored(o *Op) {
	if !o.isAcknowledged() || o.Read {
		return
	}
	c := h.chains.of(o)
	switch s, known := c.at(o.Revision); {
	case o.ID != "" && o.Revision > 0 && !known:
		h.findings.fail("L1", h.placeOf(o), "%s was acknowledged as revision %d at %d, and the log has no such revision", o, o.Revision, o.Seq)
		return
	case known && o.Seq != 0 && s.seq != o.Seq:
		h.findings.fail("L1", h.placeOf(o), "%s was acknowledged as revision %d at %d, in the log that stands at %d", o, o.Revision, o.Seq, s.seq)
		return
	case known && !h.hasCause(o) && (o.action() != "create" || h.creates[o.ID] <= 1):
		h.findings.fail("L1", h.placeOf(o), "%s was acknowledged as revision %d, and the log has nothing that it caused", o, o.Revision)
		return
	case known:
		return
	}
	if o.Seq > h.stream.end() {
		h.findings.fail("L1", h.placeOf(o), "%s was acknowledged at %d, the log ends at %d", o, o.Seq, h.stream.end())
		return
	}
	switch o.action() {
	case "delete":
		if o.ID != "" && (c == nil || c.gone == 0) {
			h.findings.fail("L1", h.placeOf(o), "%s was acknowledged, and the log has no deletion of it", o)
		}
	case "create", "create_many":
		if _, found := h.requests.first[o.cause()]; o.cause() != "" && !found {
			h.findings.fail("L1", h.placeOf(o), "%s was acknowledged, and the log has nothing that it caused", o)
		} else if o.ID != "" && o.Seq > 0 && c == nil && h.jobs.get(o.ID) == nil {
			h.findings.fail("L1", h.placeOf(o), "%s was acknowledged at %d, and the log does not know it", o, o.Seq)
		}
	}
}

// hasCause says that the log has an event with the op's cause. A canceled run ends later, by
// its executor.
func (h *history) hasCause(o *Op) bool {
	_, found := h.requests.first[o.cause()]
	return found || o.cause() == "" || o.Verb == "run.cancel"
}

// judgeRequested judges L2: each request id in the log was sent, and not refused each time. A
// refused create is not in the log.
func (h *history) judgeRequested() {
	maybe, created := map[string]bool{}, map[string]bool{} // requests and ids that may have been stored
	for n := range h.ops {
		if o := &h.ops[n]; o.Outcome == Acknowledged || o.Outcome == Unknown {
			maybe[o.cause()] = true
			if o.action() == "create" {
				created[o.ID] = true
			}
		}
	}
	drawn := false // whether the clients know the causes that nodes generate
	for request := range h.asked {
		drawn = drawn || request[0] == generated
	}
	for _, request := range slices.Sorted(maps.Keys(h.requests.first)) {
		at := place{seq: h.requests.first[request], partition: -1}
		_, wanted := h.asked[request]
		switch {
		case len(h.asked) == 0 || request[0] == generated && !drawn: // it cannot be judged
		case !wanted:
			h.findings.fail("L2", at, "commit %d is of request %s, which nobody asked for", at.seq, request)
		case !maybe[request]:
			h.findings.fail("L2", at, "commit %d is of request %s, which was refused or unavailable each time that it was asked", at.seq, request)
		}
	}
	for n := range h.ops {
		o := &h.ops[n]
		if (o.Outcome == Refused || o.Outcome == Unavailable) && o.Request == "" && o.action() == "create" && o.ID != "" && !created[o.ID] {
			if c := h.chains.of(o); c != nil && len(c.steps) > 0 {
				h.findings.fail("L2", place{c.steps[0].seq, o.ID, c.partition}, "%s was %v, and it stands at %d", o, o.Outcome, c.steps[0].seq)
			}
		}
	}
}

// judgeOrder judges L5: a request that was sent after an acknowledgement is later in the log.
func (h *history) judgeOrder() {
	type moment struct {
		at  time.Time
		seq uint64
		op  *Op
	}
	var ends, begins []moment
	for n := range h.ops {
		o := &h.ops[n]
		if !o.isAcknowledged() {
			continue
		}
		if o.Seq > 0 && !o.Read {
			ends = append(ends, moment{o.Returned, o.Seq, o})
		}
		at, seq := o.Invoked, o.Seq
		if first, found := h.requests.first[o.cause()]; o.cause() != "" && found {
			at, seq = h.asked[o.cause()], first
		} else if o.cause() != "" || o.action() != "create" {
			continue // it may have found all as it wanted it, and stored nothing
		}
		if !o.Read && seq > 0 {
			begins = append(begins, moment{at, seq, o})
		}
	}
	byTime := func(a, b moment) int { return a.at.Compare(b.at) }
	slices.SortStableFunc(ends, byTime)
	slices.SortStableFunc(begins, byTime)
	var highest moment
	next := 0
	for _, b := range begins {
		for ; next < len(ends) && ends[next].at.Before(b.at); next++ {
			if ends[next].seq > highest.seq {
				highest = ends[next]
			}
		}
		if highest.op != nil && b.seq <= highest.seq {
			h.findings.fail("L5", h.placeOf(b.op), "%s, asked at %s, stands at %d, behind which stands at %d what was acknowledged at %s: %s",
				b.op, timeText(b.at), b.seq, highest.seq, timeText(highest.at), highest.op)
		}
	}
}
