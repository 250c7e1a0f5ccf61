package projection

import (
	"cmp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// HandedCall is a call whose work successors do. It ends with the last of them, whichever has the result. A successor may
// end before its sender, and the end of the caller would then cancel that sender.
type HandedCall struct {
	Index int `json:"index" cbor:"1,keyasint"`
	Open  int `json:"open" cbor:"2,keyasint"` // of the called run and its successors
	// Succeeded says that the call has its result already.
	Succeeded bool `json:"succeeded" cbor:"3,keyasint,omitempty"`
	// Failure counts only if no success follows. An event replaces it.
	Failure *eventlog.CallFailure `json:"failure" cbor:"4,keyasint,omitempty"`
}

// follow takes the creation or the end of a called run, or of one of its successors. It returns the event that begins or
// ends the call, or nil. Each call gets one end.
func (c *Calls) follow(index int, job *Job, e *eventlog.Event) *eventlog.Event {
	n, isHandedOn := slices.BinarySearchFunc(c.HandedOn, index, func(h HandedCall, index int) int { return cmp.Compare(h.Index, index) })
	isSuccessor := job.Live.PartOf != nil

	switch {
	case isHandedOn && e.Creates():
		c.HandedOn[n].Open++
	case isHandedOn:
		return c.endPart(n, job, e)
	case !isSuccessor:
		return e
	case e.Creates():
		c.HandedOn = slices.Insert(c.HandedOn, n, HandedCall{Index: index, Open: 2})
	}
	return nil
}

// endPart is follow for the end of a job of HandedOn[n].
func (c *Calls) endPart(n int, job *Job, e *eventlog.Event) (end *eventlog.Event) {
	h := &c.HandedOn[n]
	h.Open--

	decides := job.Live.PartOf == nil || job.Live.PartOf.Decides
	switch {
	case h.Succeeded:
	case job.Status == Completed && decides && !job.HandsOn:
		h.Succeeded = true
		c.Open++ // until the last job has ended
		end = e
	case job.Status != Completed && (decides || h.Failure == nil):
		h.Failure = new(c.failureOf(h.Index, e))
	}

	if h.Open > 0 {
		return end
	}

	if h.Succeeded {
		c.Open--
	} else {
		end = &eventlog.Event{Data: &eventlog.Failed{Error: h.failure()}}
	}

	c.HandedOn = slices.Delete(c.HandedOn, n, n+1)
	return end
}

func (h *HandedCall) failure() eventlog.Error {
	if h.Failure == nil {
		return eventlog.Error{Type: "ChordResultsLost", Message: "the members of its chord have ended without sending the body: see the family of the called run"}
	}
	return eventlog.Error{Type: h.Failure.Type, Message: h.Failure.Message}
}
