package output

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/query"
)

func wantMessages(t *testing.T, o *Stream, want uint64) {
	t.Helper()
	stream, err := o.find(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if got := stream.CachedInfo().State.Msgs; got != want {
		t.Errorf("the stream has %d messages, want %d", got, want)
	}
}

// Another node, or this one after a start, does not repeat the purge of an erasure.
func TestEraseRemovesOutputOnceForEachMark(t *testing.T) {
	first, store := startStream(t)
	for _, step := range []struct{ mark, left, upTo uint64 }{{mark: 7, upTo: 1}, {mark: 7, left: 1, upTo: 1}, {mark: 9, upTo: 3}} {
		store("e", "[]")
		next := startOn(t, first.js)
		if err := next.Erase(t.Context(), step.mark, time.Now()); err != nil {
			t.Fatal(err)
		}
		wantMessages(t, first, step.left)
		if mark, upTo, err := first.Erased(t.Context()); err != nil || mark != step.mark || upTo != step.upTo {
			t.Errorf("the last erasure has mark %d and sequence %d, want %+v: %v", mark, upTo, step, err)
		}
	}
}

func TestARestoredStreamKeepsItsOutputAfterAnOldErasure(t *testing.T) {
	o, store := startStream(t)
	store("e", "[]")
	if err := o.Erase(t.Context(), 7, time.Now().Add(-time.Hour)); err != nil {
		t.Fatal(err)
	}
	wantMessages(t, o, 1)
	if mark, upTo, err := o.Erased(t.Context()); err != nil || mark != 7 || upTo != 0 {
		t.Errorf("the last erasure has mark %d and sequence %d, want 7 and 0: %v", mark, upTo, err)
	}
}

func TestExpireRemovesOnlyOlderOutput(t *testing.T) {
	o, store := startStream(t)
	var before []time.Time // each message
	for n := range 5 {
		before = append(before, time.Now())
		store(fmt.Sprint("e", n), "[]")
	}
	before = append(before, time.Now())
	for _, n := range []uint64{0, 1, 4, 5} {
		if err := o.Expire(t.Context(), before[n]); err != nil {
			t.Fatal(err)
		}
		wantMessages(t, o, 5-n)
	}
}

func TestEraseIsRepeatedOnlyForOutputAfterItsPurge(t *testing.T) {
	o, store := startStream(t)
	for _, step := range []struct{ upTo, left uint64 }{{upTo: 0}, {upTo: 1, left: 1}, {upTo: 2}, {upTo: 2, left: 1}, {upTo: 99, left: 2}} {
		store("e", "[]")
		if err := o.EraseUpTo(t.Context(), 7, step.upTo, time.Now().Add(time.Hour)); err != nil {
			t.Fatal(err)
		}
		wantMessages(t, o, step.left)
	}
}

// greet names the last erasure.
func (r *rig) greet() {
	r.send("belfry.exec.e1.demand", wire.Alive{Owner: "n1", Stream: r.log, Epoch: 1, Erasure: &r.erasure})
}

// confirm names an erasure, and returns how far the executor wants the purge to reach.
func (r *rig) confirm(mark uint64) (upTo uint64) {
	r.erasure = mark
	r.greet()

	for began := time.Now(); r.introduce().Erased != mark; time.Sleep(10 * time.Millisecond) {
		if time.Since(began) > time.Minute {
			r.Fatal("the executor does not confirm the erasure")
		}
	}
	return r.introduce().ErasedUpTo
}

// eraseWhenConfirmed does the leader's part of an erasure.
func (r *rig) eraseWhenConfirmed() {
	r.confirm(r.erasure + 1)
	r.must(r.stream.Purge(r.Context()))
}

func TestAnExecutorAsksForAPurgeOnlyOfOutputSinceItsLastGreeting(t *testing.T) {
	inRig(t, 1<<30, func(r *rig) {
		r.burst(3)
		time.Sleep(time.Minute)
		r.greet()
		if upTo := r.confirm(1); upTo != 0 {
			r.Errorf("a quiet executor wants a purge up to %d, want none", upTo)
		}

		r.burst(3)
		time.Sleep(time.Minute)
		stored := r.state().LastSeq
		if upTo := r.confirm(2); upTo < stored {
			r.Errorf("the executor wants a purge up to %d, but has stored up to %d", upTo, stored)
		}
	})
}

func TestTheOutputOfARunningAttemptNeedsNoSecondPurge(t *testing.T) {
	inRig(t, 1<<30, func(r *rig) {
		r.burst(3)
		time.Sleep(time.Minute)
		r.greet()

		running := r.begin()
		running.print(50, 1000)
		time.Sleep(time.Minute)
		if upTo := r.confirm(1); upTo != 0 {
			r.Errorf("the executor wants a purge up to %d, want none", upTo)
		}
		r.finish(running, false)
	})
}

// A reader learns from its number that earlier lines are missing.
func TestTheLastLineOutlastsAnErasureDuringItsAttempt(t *testing.T) {
	inRig(t, 1<<30, func(r *rig) {
		running := r.begin()
		running.print(3, 6000)
		time.Sleep(time.Minute)

		r.eraseWhenConfirmed()
		r.finish(running, false)
		time.Sleep(time.Minute)

		var numbers []int
		_, end, err := r.stream.Read(r.Context(), running.Printed, query.OutputPlace{}, func(l wire.LogLine) bool {
			numbers = append(numbers, l.N)
			return true
		})
		if err != nil || !end || !slices.Equal(numbers, []int{3}) {
			r.Errorf("the stream has the lines %v, and the end: %v; want line 3 as the end: %v", numbers, end, err)
		}
	})
}

func TestAnErasureAfterARestoreMayHaveAnEarlierMarkAgain(t *testing.T) {
	inRig(t, 1<<30, func(r *rig) {
		r.slowDisk(100*time.Millisecond, nil)
		r.eraseWhenConfirmed()
		r.confirm(0)
		r.burst(400)

		r.eraseWhenConfirmed()
		time.Sleep(3 * time.Minute)

		if got := r.state().Msgs; got != 0 {
			r.Errorf("%d messages have followed the purge", got)
		}
	})
}

func TestNoOutputOfEndedAttemptsFollowsTheirErasure(t *testing.T) {
	for name, backlog := range map[string]time.Duration{"chunks are on their way": 0, "a checkpoint is on its way": time.Second} {
		t.Run(name, func(t *testing.T) {
			inRig(t, 1<<30, func(r *rig) {
				r.slowDisk(100*time.Millisecond, nil)
				r.burst(400)
				time.Sleep(backlog)

				r.eraseWhenConfirmed()
				time.Sleep(3 * time.Minute)

				if got := r.state().Msgs; got != 0 {
					r.Errorf("%d messages have followed the purge", got)
				}
			})
		})
	}
}

func TestAnErasureSparesRunningAndLaterAttempts(t *testing.T) {
	inRig(t, 1<<30, func(r *rig) {
		r.slowDisk(100*time.Millisecond, nil)
		running := r.begin()
		running.print(5, 1000)

		r.eraseWhenConfirmed()
		r.finish(running, false)
		runs := append(r.burst(100), running)
		r.greet()
		time.Sleep(time.Minute)

		for _, p := range runs {
			r.wantAll(p, true)
		}
	})
}
