package fair_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/scheduler/fair"
)

func (w *world) setSlots(function string, slots int) {
	w.fold(eventlog.EntityFunction, function, &eventlog.Updated{Changes: fmt.Appendf(nil, `{"slots":%d}`, slots)})
}

func TestABypassTriesOnlyTheFirstFunctionsOfClassesWithRoom(t *testing.T) {
	const functions = 400
	w := newWorld(slices.Repeat([]string{"p"}, functions)...)
	for n := range functions {
		w.setSlots(function(n), []int{2, 200}[n%2])
		w.addItem(fmt.Sprint("sci_", n), function(n), "", 0)
		w.takeDue()
	}

	tried := 0
	w.queue.SetClassesAside("p", func(sample fair.Choice) bool {
		tried++
		return sample.Slots == 2
	})
	first, found := w.queue.FirstBypass("p", func(c fair.Choice) bool {
		tried++
		return c.Slots == 200 && c.Target != "fun_1"
	})

	if !found || first.Target != "fun_3" || tried > 5 {
		t.Errorf("got %+v after %d tries, want a run of fun_3 after at most 5", first.Due, tried)
	}
}

// firstThat finds a run of the pool p without the index: it sets all lines before that run aside.
func (w *world) firstThat(fits func(fair.Choice) bool) fair.Choice {
	defer w.queue.Restore()

	for {
		first, found := w.queue.First("p")
		if !found || fits(first) {
			return first
		}
		w.queue.SetLineAside(first)
	}
}

func TestTheIndexOfClassesAgreesWithTheTree(t *testing.T) {
	for seed := range uint64(10) {
		m := &model{world: newWorld("p", "p", "p", "p", "p"), random: rand.New(rand.NewPCG(seed, 0))}
		limited := func(c fair.Choice) bool { return m.state.LimitOf(c.Target) != nil }

		for step := range 300 {
			m.change()
			if step%10 == 0 {
				m.setSlots(function(m.random.IntN(5)), oneOf(m, 0, 2, 2, 200))
			}
			m.takeDue()

			blocked := oneOf(m, 0, 2, 200)
			atShare := function(m.random.IntN(5))
			fits := func(c fair.Choice) bool { return !limited(c) && c.Target != atShare }

			m.queue.SetClassesAside("p", func(sample fair.Choice) bool { return sample.Slots == blocked })
			first, found := m.queue.First("p")
			bypass, _ := m.queue.FirstBypass("p", fits)
			m.queue.Restore()

			wantFirst := m.firstThat(func(c fair.Choice) bool { return c.Slots != blocked || limited(c) })
			wantBypass := m.firstThat(func(c fair.Choice) bool { return c.Slots != blocked && c.Slots > 0 && fits(c) })
			if first != wantFirst || bypass != wantBypass {
				t.Fatalf("seed %d, step %d: got %+v and %+v, want %+v and %+v", seed, step, first.Due, bypass.Due, wantFirst.Due, wantBypass.Due)
			}

			if found && step%4 == 0 {
				m.start(first)
			}
		}
	}
}
