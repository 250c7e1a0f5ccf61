package service

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

func (r *byHand) wantBeganEarlier(want bool) {
	r.t.Helper()

	var got bool
	r.look(func(st *projection.State) { got = st.Job(r.id).BeganEarlier() })
	if got != want {
		r.t.Errorf("BeganEarlier is %t, want %t", got, want)
	}
}

func TestARunRemembersThatItBeganBeforeTheUpgrade(t *testing.T) {
	beginnings := map[string]func(*byHand){
		"a wait": func(r *byHand) { r.sleep() },
		"a step": func(r *byHand) {
			_ = r.store(1) // without the step, the case is the other one
			r.sleep()
		},
	}

	for name, begin := range beginnings {
		for _, level := range []int64{eventlog.LevelSafeDefaults - 1, eventlog.LevelSafeDefaults} {
			t.Run(name, func(t *testing.T) {
				withRunByHand(t, func(r *byHand) {
					r.eventLevel.Store(level)
					r.claim()
					r.wantBeganEarlier(false)
					begin(r)

					r.eventLevel.Store(eventlog.LevelSafeDefaults)
					r.claim()
					r.sleep()
					r.wantBeganEarlier(level < eventlog.LevelSafeDefaults)
				})
			})
		}
	}
}
