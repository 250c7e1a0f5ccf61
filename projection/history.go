package projection

import (
	"encoding/json/v2"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// History is what the log says of its own past: limits, marks, cuts and its seal.
type History struct {
	Limits eventlog.HistoryLimits `json:"limits"`
	// LimitedBy has set the limits, and AskedBy has requested the last erasure.
	LimitedBy string `json:"limited_by"`
	AskedBy   string `json:"asked_by"`
	// First is the mark at which history begins. Before the first cut it has only the time of the first event.
	First Mark `json:"first"`
	// CutBy is the reason of the last cut.
	CutBy string `json:"cut_by"`
	// Cleared is the sequence before which the log may be purged. It reaches First.Seq soon after a cut.
	Cleared  uint64   `json:"cleared"`
	Clearing Position `json:"-" cbor:"clearing"`
	// Marks are those from First on, the oldest first. An event replaces the list.
	Marks []Mark `json:"-" cbor:"marks"`

	// Asked is the commit of the last request for an erasure, and Erasing lasts from there until its mark. Erased is the mark
	// of the last cut that has erased.
	Asked   uint64 `json:"asked"`
	Erasing bool   `json:"erasing"`
	Erased  uint64 `json:"erased"`
	// Erasure is the last mark that has followed such a request.
	Erasure Mark `json:"erasure"`
	// Padded counts the bytes of padding since the last mark, or that request.
	Padded int `json:"padded"`

	// Seal and Bytes are of all commits that Digest has got. Bytes leaves out the events of history.
	Seal  eventlog.Seal `json:"seal"`
	Bytes int64         `json:"bytes"`
	// Sealed and Uptime are of the last event that has them. AgeCutDue is the Uptime from which an age may cause a cut.
	Sealed    eventlog.Time     `json:"sealed"`
	Uptime    eventlog.Duration `json:"uptime"`
	AgeCutDue eventlog.Duration `json:"age_cut_due"`
}

// Mark is a place at which the log can begin.
type Mark struct {
	Seq    uint64        `json:"seq"`
	Time   eventlog.Time `json:"time"`
	Bytes  int64         `json:"bytes"` // History.Bytes before it
	Erases bool          `json:"erases"`
	// Ripe says that the mark has nine tenths of the age of Keep. It must spend the last tenth by a clock that cannot jump,
	// until Uptime reaches Due.
	Ripe bool              `json:"ripe"`
	Due  eventlog.Duration `json:"due"`
}

// LastMark is zero in a log without marks.
func (h History) LastMark() Mark {
	if len(h.Marks) == 0 {
		return Mark{}
	}
	return h.Marks[len(h.Marks)-1]
}

// Ended says that a job had ended before history begins. Answers must lack it, though its row goes a little later.
func (m Mark) Ended(job *Job) bool { return job.Status.Final() && job.Seq < m.Seq }

// Kept is how many bytes count against the limit.
func (h History) Kept() int64 { return h.Bytes - h.First.Bytes }

// local is what members with the same state may know differently. The hash of the state leaves it out.
type local struct {
	Generation generation `cbor:"1,keyasint"`
	Highest    highestIDs `cbor:"2,keyasint"`
	// Incomplete lasts from the first message of a log without its beginning, until a cut is cleared whose mark was folded.
	Incomplete bool   `cbor:"3,keyasint"`
	Parts      []byte `cbor:"4,keyasint"` // of a restatement
	Doubt      uint64 `cbor:"5,keyasint"` // see State.Doubt
	// Restored is not part of the marks of earlier releases: see Snapshot.Restored.
	Restored eventlog.Time `cbor:"6,keyasint,omitempty"`
	// RestatedCode is the size of the functions and automations that the log has restated since its last mark.
	RestatedCode int64 `cbor:"7,keyasint,omitempty"`
	// Rekeyed is Snapshot.LastRekey.
	Rekeyed uint64 `cbor:"8,keyasint,omitempty"`
}

// History is read-only.
func (s *State) History() *History { return &s.history }

// Complete is false while the state lacks what a log without its beginning has yet to restate.
func (s *State) Complete() bool { return !s.local.Incomplete }

// Doubt is the last commit in which a restatement differed from this state, or a cut met an open record; 0 without one. That
// is a defect of Belfry. A log that begins at an earlier mark may lack something.
func (s *State) Doubt() uint64 { return s.local.Doubt }

// RestatedCode is how many bytes of functions and automations the log has restated since its last mark.
func (s *State) RestatedCode() int64 { return s.local.RestatedCode }

// Digest adds the next commit to the seal. Call it after the events of that commit, and before a later event with a seal.
func (s *State) Digest(seq uint64, body []byte, events []eventlog.Event) {
	h, counted := &s.history, len(body)
	for n := range events {
		if e := &events[n]; e.Entity == eventlog.EntityHistory {
			encoded, _ := eventlog.Encode(e) // it was encoded before
			counted -= len(encoded) + len(`0},`) + eventlog.Padding(e)
		}
	}
	h.Seal, h.Bytes = h.Seal.Next(seq, body), h.Bytes+int64(max(counted, 0))
}

// markState is the State of a HistoryBegun.
type markState struct {
	Cluster *Cluster `json:"cluster"`
	History *History `json:"history"`
}

// Begun returns the payload of a mark. The state must have digested all its events.
func (s *State) Begun(uptime eventlog.Duration) *eventlog.HistoryBegun {
	return &eventlog.HistoryBegun{
		HistorySealed: eventlog.HistorySealed{Seal: s.history.Seal, Uptime: uptime},
		Erases:        s.history.Erasing, State: toJSON(markState{&s.cluster, &s.history}),
	}
}

// beginsAt takes the state of a mark, if the events begin with one.
func (s *State) beginsAt(events []eventlog.Event) (bool, error) {
	if len(events) == 0 {
		return false, nil
	}
	mark, is := events[0].Data.(*eventlog.HistoryBegun)
	if !is {
		return false, nil
	}
	return true, json.Unmarshal(mark.State, &markState{&s.cluster, &s.history}, rowJSON)
}

func (s *State) evolveHistory(e *eventlog.Event, seq uint64) {
	h := &s.history
	switch d := e.Data.(type) {
	case *eventlog.HistoryLimited:
		h.Limits, h.LimitedBy, h.AgeCutDue = d.HistoryLimits, e.Actor, 0
		h.ripen(e.Time, true)
	case *eventlog.HistorySealed:
		h.Sealed, h.Uptime = e.Time, d.Uptime
		h.ripen(e.Time, false)
	case *eventlog.HistoryBegun:
		h.Marks = append(slices.Clip(h.Marks), Mark{Seq: seq, Time: e.Time, Bytes: h.Bytes, Erases: d.Erases})
		h.Uptime, h.Erasing, h.Padded, s.local.Parts = d.Uptime, false, 0, nil
		s.local.RestatedCode = 0
		if d.Erases {
			h.Erasure = h.LastMark()
			s.eraseResolutions()
		}
		s.dropEndedPauses(e.Time)
	case *eventlog.HistoryRestated:
		s.evolveRestated(d, seq)
	case *eventlog.HistoryErasureRequested:
		h.Asked, h.AskedBy, h.Erasing, h.Padded = seq, e.Actor, true, 0
	case *eventlog.HistoryPadded:
		h.Padded += d.Bytes
	case *eventlog.HistoryCut:
		h.cut(d)
		s.dropResolutions(d.FirstSeq)
	case *eventlog.HistoryCleared:
		for s.clear(seq); d.Done && !s.HasCleared(); { // only the portions of another release leave a rest
			s.clear(seq)
		}
		if d.Done {
			h.Cleared, h.Clearing = d.FirstSeq, Position{}
			s.completeAt(d.FirstSeq)
		}
	}
}

// ripen notes which marks are almost as old as Keep. A clock that is corrected makes them young again. A caller who sets
// Keep has seen the present time in the preview, so the marks that are too old then need not wait.
func (h *History) ripen(now eventlog.Time, bySetting bool) {
	h.Marks = slices.Clone(h.Marks)
	for n := range h.Marks {
		m, keep := &h.Marks[n], h.Limits.Keep
		switch age := eventlog.Duration(now.Std().Sub(m.Time.Std())); {
		case keep == 0 || age < keep-keep/10:
			m.Ripe, m.Due = false, 0
		case bySetting:
			m.Ripe, m.Due = true, h.Uptime+max(keep-age, 0)
		case !m.Ripe:
			m.Ripe, m.Due = true, h.Uptime+keep/10
		}
	}
}

func (h *History) cut(d *eventlog.HistoryCut) {
	h.First, h.CutBy, h.Clearing = Mark{Seq: d.FirstSeq, Time: d.Since}, d.Reason, Position{}
	h.Uptime, h.AgeCutDue = d.Uptime, d.Uptime+h.Limits.Keep/10
	if d.Reason == eventlog.CutByErasure {
		h.Erased = d.FirstSeq
	}
	// A fold that began after the mark lacks it.
	if n := slices.IndexFunc(h.Marks, func(m Mark) bool { return m.Seq == d.FirstSeq }); n >= 0 {
		h.First.Bytes, h.Marks = h.Marks[n].Bytes, h.Marks[n:]
	}
}

// completeAt ends the fold of a log without its beginning, if that has seen the mark of a cleared cut. Until now, a call
// may have come before its caller, and a trigger before its runs.
func (s *State) completeAt(mark uint64) {
	if !s.local.Incomplete || s.history.Marks[0].Seq != mark {
		return
	}
	s.local.Incomplete = false
	s.findOrphans()
	for _, t := range s.triggersByAge {
		s.schedule(t)
	}
}
