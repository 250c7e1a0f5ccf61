package scheduler_test

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/testing/memlog"
)

// Done is closed also if the scheduler ends before it has started.
func TestDoneWithoutAStart(t *testing.T) {
	defect := errors.New("defect")
	for _, test := range []struct {
		name string
		end  func(*scheduler.Scheduler)
		want error
	}{
		{"it was stopped and never started", (*scheduler.Scheduler).Stop, nil},
		{"it failed while it started", func(s *scheduler.Scheduler) {
			s.Fail(defect)
			if err := s.Start(t.Context()); err != nil {
				t.Errorf("Start returned %v, want no error: Err has it", err)
			}
		}, defect},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHarness(t, memlog.Faults{})
				s := scheduler.New(scheduler.Config{Node: "n1", Process: "n1a", Log: h.log, Stream: streamID, Bus: h.bus, Logger: h.logger})
				test.end(s)
				<-s.Done()
				if err := s.Err(); !errors.Is(err, test.want) {
					t.Errorf("got the error %v, want %v", err, test.want)
				}
				s.Stop()
				s.Stop()
			})
		})
	}
}

// The last checkpoint is written when nothing waits for the loop, so it does not count as a long pause.
func TestStopIsNoPauseOfTheLoop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.store = store.InMemory()
		h.boot()
		h.createFunction("hello", "code")
		h.Stop()
		if pause := time.Duration(h.Stats().StallMaxNanos.Load()); pause > time.Second {
			t.Errorf("the longest pause took %s, want less than a second", pause)
		}
	})
}
