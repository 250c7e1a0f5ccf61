package scheduler

import (
	"cmp"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/scheduler/fair"
)

// shares counts the open attempts of an executor by function. An executor with automatic slots counts in the same way, in
// exec/occupancy.go, so it can start what the leader claims.
type shares struct {
	offer      wire.AutoSlots    // zero if the executor has fixed slots
	byFunction map[string]*share // only functions with open attempts
	// common and dedicated are the slots that the open attempts need. Attempts beyond a function's share need none.
	common, dedicated int
}

// share is a function's part of an executor.
type share struct {
	slots, open int
	progress    time.Time // when its first attempt was claimed, or one last ran to its end
}

func (s *shares) automatic() bool { return s.offer.Base > 0 }

// reset forgets all attempts.
func (s *shares) reset() {
	*s = shares{offer: s.offer, byFunction: map[string]*share{}}
}

// add counts an open attempt. slots is the setting of its function.
func (s *shares) add(function string, slots int, now time.Time) {
	if !s.automatic() {
		return
	}

	f := s.byFunction[function]
	if f == nil {
		f = &share{progress: now}
		s.byFunction[function] = f
	}

	s.count(f, -1)
	f.slots = cmp.Or(slots, s.offer.Base)
	f.open++
	s.count(f, 1)
}

// remove stops counting an attempt. ran is false if it may never have had a slot.
func (s *shares) remove(function string, ran bool) {
	f := s.byFunction[function]
	if f == nil {
		return
	}

	s.count(f, -1)
	f.open--
	s.count(f, 1)

	if f.open == 0 {
		delete(s.byFunction, function)
	} else if ran {
		f.progress = time.Now()
	}
}

// count adds the slots that a function needs to the sums, or subtracts them.
func (s *shares) count(f *share, sign int) {
	needed := sign * min(f.open, f.slots)
	if f.slots > s.offer.Base {
		s.dedicated += needed
	} else {
		s.common += needed
	}
}

func (s *shares) isDedicated(next fair.Choice) bool { return next.Slots > s.offer.Base }

// left is what remains of the share of a run's function.
func (s *shares) left(next fair.Choice) int {
	left := cmp.Or(next.Slots, s.offer.Base)
	if f := s.byFunction[next.Target]; f != nil {
		left -= f.open
	}
	return left
}

// free counts the slots in which a run could start at once.
func (s *shares) free(next fair.Choice) int {
	free := s.offer.Common - s.common
	if s.isDedicated(next) {
		free = s.offer.Dedicated - s.dedicated
	}

	switch {
	case next.OfTrigger && next.Short:
		free += s.offer.Spare
	case next.OfTrigger:
		free += s.offer.Spare / 2 // the rest is kept for short runs
	}
	return min(free, s.left(next))
}

// busy counts the attempts that have a slot.
func (s *shares) busy() int {
	return min(s.common, s.offer.Common) + min(s.dedicated, s.offer.Dedicated)
}

// turnover is how many slots work off a backlog of a run's function. It is 0 if the run might wait behind long ones, and be
// handed back.
func (s *shares) turnover(next fair.Choice, now time.Time) int {
	if f := s.byFunction[next.Target]; f != nil && now.Sub(f.progress) > wire.LongRun {
		return 0
	}
	if !s.isDedicated(next) {
		return cmp.Or(next.Slots, s.offer.Base)
	}
	if s.left(next) > 0 { // the run would wait for those of other functions
		return 0
	}
	return s.offer.Base // hundreds of runs that began together also end together, and not one every few milliseconds
}

// turnsOverFullShare says that turnover may be above 0 for some function with this number of dedicated slots.
func (s *shares) turnsOverFullShare(slots int, now time.Time) bool {
	for _, f := range s.byFunction {
		if f.open >= slots && now.Sub(f.progress) <= wire.LongRun {
			return true
		}
	}
	return false
}
