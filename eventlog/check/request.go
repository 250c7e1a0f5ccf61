package check

import (
	"hash/maphash"
	"strconv"
)

// requestEffect is what one request did, or one entry of a request with many.
type requestEffect struct {
	seq   uint64
	last  int64 // the time of its last event, in Unix milliseconds
	parts []uint64
}

// lastRequest is the last request of a caller with an id in one partition.
type lastRequest struct {
	digest uint64
	last   int64 // the time of its last event, in Unix milliseconds
}

// requests holds the events' ids, and what each request did.
type requests struct {
	findings *Findings
	seed     maphash.Seed
	ids      map[uint64]struct{}       // hashes of the events' ids
	effects  map[uint64]*requestEffect // by a hash of the request
	last     map[uint64]lastRequest    // by a hash of caller, id and partition
	first    map[string]uint64         // cause → the sequence of its first event
}

func newRequests(findings *Findings) *requests {
	return &requests{
		findings: findings, seed: maphash.MakeSeed(), ids: map[uint64]struct{}{},
		effects: map[uint64]*requestEffect{}, last: map[uint64]lastRequest{}, first: map[string]uint64{},
	}
}

// rememberedFor is how long nodes know a request id, in milliseconds: ten minutes, minus the
// possible difference of two clocks.
const rememberedFor = (10*60 - 10) * 1000

// judge judges L2 by the log alone. No event is there twice, and one request id stands
// for one request of a caller, whose events are in one commit. A request that cancels or moves
// many items or runs, repeats many runs or changes many triggers, may need several commits, but concerns each one once.
func (r *requests) judge(e *Event) {
	id := maphash.String(r.seed, e.ID)
	if _, twice := r.ids[id]; twice {
		r.findings.fail("L2", e.place(), "event id %s stands twice, again at %d", e.ID, e.Seq)
	}
	r.ids[id] = struct{}{}
	if !e.hasRequest() {
		return
	}
	if _, known := r.first[e.Cause]; !known {
		r.first[e.Cause] = e.Seq
	}
	if e.Data.ScheduledBy != "" {
		delete(r.first, e.Cause) // a run has sent it, so no client has it in its history
	}
	index := ""
	if e.CauseIndex != nil {
		index = strconv.Itoa(*e.CauseIndex)
	}
	part := r.hash(e.Type)
	if e.verb != "created" && e.verb != "sent" { // one request creates one record, or sends one message
		part = r.hash(e.Type, e.Subject)
	}
	if e.verb == "canceled" || e.onlyMoves() { // one request changes many, in several commits
		index = e.Subject
	} else if e.verb == "cancel_requested" { // the same request cancels it later
		index = e.verb + e.Subject
	} else if e.mayBeOfManyTriggers() {
		index += e.Subject
	}
	k := r.hash(e.Actor, e.Cause, index, e.CauseDigest)
	if e.CauseDigest == "" && e.Cause[0] != generated {
		// Old releases accepted the same id for another request in another partition.
		k = r.hash(e.Actor, e.Cause, index, strconv.Itoa(e.Partition), strconv.FormatUint(part, 16))
	}
	before, now := r.effects[k], e.Time.UnixMilli()
	if before == nil || now-before.last > rememberedFor {
		r.effects[k] = &requestEffect{seq: e.Seq, last: now, parts: []uint64{part}}
		r.judgeSame(e, now)
		return
	}
	if before.seq != e.Seq {
		r.findings.fail("L2", e.place(), "%s of %s at %d is of request %s, which was carried out at %d", e.Type, e.Subject, e.Seq, e.Cause, before.seq)
	} else {
		for _, p := range before.parts {
			if p == part {
				r.findings.fail("L2", e.place(), "%s of %s at %d is of request %s, which was carried out in the same commit", e.Type, e.Subject, e.Seq, e.Cause)
			}
		}
	}
	before.seq, before.last, before.parts = e.Seq, now, append(before.parts, part)
}

// judgeSame judges that no other request was carried out under a known id. It judges
// each partition for itself, since earlier releases had an owner for each. A canceled
// run ends later, so its end does not count.
func (r *requests) judgeSame(e *Event, now int64) {
	if e.CauseDigest == "" || e.verb == "canceled" {
		return
	}
	k, digest := r.hash(e.Actor, e.Cause, strconv.Itoa(e.Partition)), r.hash(e.CauseDigest)
	if before, known := r.last[k]; known && before.digest != digest && now-before.last <= rememberedFor {
		r.findings.fail("L2", e.place(), "%s of %s at %d is of another request than what was carried out under the id %s before", e.Type, e.Subject, e.Seq, e.Cause)
	}
	r.last[k] = lastRequest{digest, now}
}

// mayBeOfManyTriggers reports whether a bulk change of triggers can write the event.
func (e *Event) mayBeOfManyTriggers() bool {
	switch e.Type {
	case "belfry.trigger.paused", "belfry.trigger.resumed", "belfry.trigger.deleted", "belfry.trigger.skipped", "belfry.trigger.backfill_ended":
		return true
	}
	return false
}

// onlyMoves reports whether an event gives an item another time, and changes nothing else that is
// judged.
func (e *Event) onlyMoves() bool {
	d := &e.Data
	return e.Type == "belfry.item.updated" && !d.RunDateTime.IsZero() &&
		d.Name == nil && d.Function == nil && d.Automation == nil && d.Data == nil && d.Retry == nil && d.RunningUser == nil
}

// hash returns a hash of several texts.
func (r *requests) hash(texts ...string) uint64 {
	var h maphash.Hash
	h.SetSeed(r.seed)
	for _, text := range texts {
		_, _ = h.WriteString(text) // never fails
		_ = h.WriteByte(0)
	}
	return h.Sum64()
}
