package projection_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

func TestABacklogHasItsDueJobsInOrder(t *testing.T) {
	const now = 1500
	random := rand.New(rand.NewPCG(1, 2))
	state := projection.NewState()
	fold := func(n int, data eventlog.Payload) {
		state.Evolve(&eventlog.Event{Entity: eventlog.EntityItem, Subject: fmt.Sprint("sci_", n), Time: 1, Data: data}, projection.At{Seq: 1})
	}

	times := make([]eventlog.Time, 3000)
	for n := range times {
		times[n] = eventlog.Time(1 + n)
		if n >= len(times)/3 { // the first ones fill their blocks in order
			times[n] = eventlog.Time(1 + random.IntN(2000))
		}
		fold(n, &eventlog.ItemCreated{ItemSpec: eventlog.ItemSpec{Function: eventlog.Ref{ID: "fun_1"}, RunDateTime: times[n]}})
	}

	var want []eventlog.Time
	for _, n := range random.Perm(len(times)) {
		if random.IntN(3) == 0 || times[n] < 300 {
			fold(n, &eventlog.Canceled{})
		} else if times[n] <= now {
			want = append(want, times[n])
		}
	}
	slices.Sort(want)

	var got []eventlog.Time
	for b := range state.Backlogs(now) {
		for d := range b.Spaced(b.Count) {
			got = append(got, d.At)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("the backlog has %d jobs, want %d in the order of their times", len(got), len(want))
	}
}
