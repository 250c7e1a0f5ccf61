package sim

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"testing"
	"testing/cryptotest"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/testing/setting"
)

// run runs the world of a seed in a synctest bubble, after change has adapted it. It returns the verdict of the judge.
func run(t *testing.T, seed uint64, change func(*World)) (w *World, v *check.Verdict) {
	t.Helper()
	cryptotest.SetGlobalRandom(t, seed) // for the ids of records
	synctest.Test(t, func(t *testing.T) {
		w = newWorld(seed)
		change(w)
		w.live()
		v = w.judge()
		w.stop()
		t.Logf("seed %d: %d nodes, keepers: %t, scale %s: %s, %d commits, %d events, %d items, %d triggers, %d runs, %d operations, %d faults, %d lines of the journal",
			seed, w.plan.nodes, w.plan.keepers, w.plan.scale, time.Since(w.born).Round(time.Second), v.Commits, v.Events,
			len(v.Items), len(v.Triggers), len(v.Runs), len(w.history.All()), len(w.faults.all()), len(w.journal.All()))
	})
	return w, v
}

// leastActivity returns how much must happen in a world. With less, its verdict proves nothing.
func leastActivity() check.Minimum { return check.Minimum{Ops: 20, Events: 30, Faults: 5, Ended: 3} }

// judgeSeed runs the world of a seed without planted faults. It fails the test if the judge finds an error, or if too
// little happened.
func judgeSeed(t *testing.T, seed uint64, all *tally) {
	t.Helper()
	reproduce := fmt.Sprintf("GOMAXPROCS=1 SIM_SEED=%d SIM_SEEDS=1 go test -run TestSeeds ./testing/sim", seed)
	var output bytes.Buffer
	w, v := run(t, seed, func(w *World) {
		if os.Getenv("SIM_LOG") != "" {
			w.output = &output
		}
		w.moveToChange()
		w.planCuts()
		w.plan.ledgers = true
	})
	all.add(w, v)
	for _, failure := range w.failures {
		t.Errorf("%s\nreproduce: %s", failure, reproduce)
	}
	if report := v.Report(reproduce); report != "" {
		t.Error(report)
	}
	if err := v.Enough(leastActivity()); err != nil {
		t.Errorf("%v\nreproduce: %s", err, reproduce)
	}
	if t.Failed() && os.Getenv("SIM_LOG") != "" {
		for _, m := range w.messages() {
			fmt.Fprintf(&output, "%d %s %s\n", m.Seq, m.Node, m.Body)
		}
		for _, op := range w.history.All() {
			fmt.Fprintf(&output, "%+v\n", op)
		}
		for _, line := range w.journal.All() {
			fmt.Fprintf(&output, "%+v\n", line)
		}
		t.Log(output.String())
	}
}

// tally is the sum of several worlds.
type tally struct {
	worlds, operations, events, runs int
	ofRules, keyed                   int // items that rules have made; items with a key
	steps, calls                     int // steps that have ended; runs that steps have called
	keepers                          int // worlds with the product's keepers
	elections, transfers             int // leaders that have decided, and orderly changes of the leader
	cuts, purged                     int // cuts that were cleared, and the messages that they have removed
	ledgerRows                       int
	lived                            time.Duration // simulated time
	faults                           map[string]int
}

func (a *tally) add(w *World, v *check.Verdict) {
	a.worlds++
	a.operations += len(w.history.All())
	a.events += v.Events
	a.runs += len(w.journal.All())
	a.lived += v.Last.Sub(w.born)
	for _, f := range w.faults.all() {
		a.faults[f.Kind]++
	}
	for _, r := range v.Runs {
		if a.steps += r.Steps(); r.Called() {
			a.calls++
		}
	}
	for _, i := range v.Items {
		a.steps += i.Steps()
		if i.Rule() != "" {
			a.ofRules++
		}
		if i.Key() != "" {
			a.keyed++
		}
	}
	a.cuts, a.purged = a.cuts+w.cuts, a.purged+len(w.purged)
	a.ledgerRows += w.ledgerRows
	a.elections += v.Openings
	a.transfers += w.raft.transfers
	if w.plan.keepers {
		a.keepers++
	}
}

func (a *tally) String() string {
	s := fmt.Sprintf("%d worlds, %.0f simulated hours, %d operations, %d events, %d lines in journals, %d items of rules, %d with keys, %d steps, %d calls, %d worlds with keepers, %d elections, %d orderly transfers, %d cuts, %d purged messages, %d rows of ledgers; faults:\n",
		a.worlds, a.lived.Hours(), a.operations, a.events, a.runs, a.ofRules, a.keyed, a.steps, a.calls, a.keepers, a.elections, a.transfers, a.cuts, a.purged, a.ledgerRows)
	for _, kind := range slices.Sorted(maps.Keys(a.faults)) {
		s += fmt.Sprintf("  %7d  %s\n", a.faults[kind], kind)
	}
	return s
}

// TestSeeds proves that random clusters keep all properties of testing/README.md during random faults. A failure prints
// the seed that reproduces it.
//
// It runs SIM_SEEDS worlds from the seed SIM_SEED on, or as many as SIM_MINUTES allow. SIM_CORES processes may share
// the work; then SIM_CORE is the number of this one.
func TestSeeds(t *testing.T) {
	first, count := setting.Number(t, "SIM_SEED", uint64(1)), setting.Number(t, "SIM_SEEDS", uint64(0))
	minutes, core, cores := setting.Number(t, "SIM_MINUTES", 0), setting.Number(t, "SIM_CORE", uint64(0)), setting.Number(t, "SIM_CORES", uint64(1))
	if count == 0 && minutes == 0 {
		if count = 20; Race || testing.Short() {
			count = 2
		}
	}
	began, printed, all := time.Now(), time.Now(), &tally{faults: map[string]int{}}
	until := began.Add(time.Duration(minutes) * time.Minute)
	for seed := first + core; count > 0 && seed < first+count || count == 0 && time.Now().Before(until); seed += cores {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) { judgeSeed(t, seed, all) })
		if time.Since(printed) > time.Minute {
			printed = time.Now()
			fmt.Printf("core %d: %d worlds, the last is seed %d\n", core, all.worlds, seed)
		}
	}
	if minutes > 0 || os.Getenv("SIM_SEEDS") != "" {
		fmt.Printf("core %d: in %s %s", core, time.Since(began).Round(time.Second), all)
	}
}
