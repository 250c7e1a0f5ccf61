package exec

import (
	"errors"

	"github.com/belfryhq/belfry/exec/wire"
)

// Reasons to ignore a message.
var (
	errMalformed   = errors.New("malformed")
	errOtherStream = errors.New("another stream")
	errIncarnation = errors.New("another incarnation")
	errEpoch       = errors.New("a past epoch")
	errLateCopy    = errors.New("below the oldest open claim")
	errDuplicate   = errors.New("already here")
	errStored      = errors.New("already stored")
	errFull        = errors.New("too many attempts")
	errDraining    = errors.New("draining")
)

// fence recognizes late copies of runs. It is for one stream.
type fence struct {
	// oldestOpen is the oldest open claim on this executor. It never decreases.
	oldestOpen uint64
	// stored has the claims of attempts whose reports were stored. When it is full, it replaces olderStored.
	stored, olderStored map[storedClaim]bool
}

// storedClaim includes the claim's commit, since the id of a run is free again when that has ended with history.
type storedClaim struct {
	wire.Attempt
	seq uint64
}

// admit returns nil if a run is new. Otherwise it returns why to ignore the run.
func (f *fence) admit(r *wire.Run) error {
	f.oldestOpen = max(f.oldestOpen, r.OldestOpen)
	if r.ClaimSeq < f.oldestOpen {
		return errLateCopy
	}
	if id := (storedClaim{wire.Attempt{Run: r.Run, Attempt: r.Attempt}, r.ClaimSeq}); f.stored[id] || f.olderStored[id] {
		return errStored
	}
	return nil
}

// remember notes that the report of an attempt was stored.
func (f *fence) remember(id storedClaim) {
	if f.stored == nil || len(f.stored) >= storedMax {
		f.olderStored, f.stored = f.stored, map[storedClaim]bool{}
	}
	f.stored[id] = true
}
