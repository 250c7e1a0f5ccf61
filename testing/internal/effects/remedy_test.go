package effects_test

import (
	_ "embed"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

//go:embed testdata/payroll.py
var payrollCode string

const (
	remedyActionsPerSeed = 24
	// seedsPerOutage keeps long outages out of short rounds, since each takes more than a minute.
	seedsPerOutage = 20
	// editor is a user whose reruns do not run as the owner of the schedules.
	editor = "ed"
)

// TestRemedies plays an operator who types every command that Belfry advises, in random order and also much later.
// The journal must show no work twice, unless the operator has confirmed a question that named it.
func TestRemedies(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	first := setting.Number[uint64](t, "REMEDIES_SEED", 1)
	seeds := setting.Number[uint64](t, "REMEDIES_SEEDS", 3)
	program := cluster.QuickCuts(t)

	help, _, _ := cluster.New(t).Belfry("trigger", "--help")
	canSettle := strings.Contains(help, "settle")

	for seed := first; seed < first+seeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			o := newOperator(t, program, seed, canSettle)
			defer o.explain("remedies", seed)

			if seed%seedsPerOutage == 0 {
				o.outlastCatchUp()
			}
			for _, action := range o.drawActions() {
				action()
				if o.chance(50) {
					o.awaitIdle()
				}
			}

			o.catchUp()
			o.checkLedgers()
			o.checkRepeats()
			o.verifyLog()
			o.node.checkLog()
		})
	}
}

// operator looks after two schedules that pay wages. It uses the model's node, journal and random numbers.
type operator struct {
	*model
	daily, frequent *schedule
	canSettle       bool // false for a release without trigger.settle

	owners  int      // counts the users who have owned the schedules
	starts  int      // counts items and manual starts
	pending []string // advice that the operator has yet to follow
	stale   []string // advice that the operator has followed
}

func newOperator(t *testing.T, program string, seed uint64, canSettle bool) *operator {
	o := &operator{canSettle: canSettle, model: &model{
		t: t, rand: rand.New(rand.NewPCG(seed, 1)), runs: map[string]api.Run{},
		setup: modelSetup{envFile: filepath.Join(t.TempDir(), "env")},
	}}
	o.nextEpoch()
	o.node = startProgram(t, program, "--env-file", o.setup.envFile, "--slots", "2")

	o.createUser(editor)
	o.createUser(o.owner())
	o.createFunctions()
	o.createSchedules()
	o.backfillNewDays()

	return o
}

func (o *operator) owner() string { return fmt.Sprint("owner", o.owners) }

func (o *operator) createUser(id string) {
	o.do("user.create", fields{"id": id, "name": id})
	o.do("user.set_role", fields{"id": id, "role": "editor"})
}

// createFunctions draws the faults of the runs: see testdata/payroll.py.
func (o *operator) createFunctions() {
	kinds := []string{"none", "none", "none", "early", "early", "early", "late", "late"}
	kinds = append(kinds, pick(o.model, "none", "object", "object", "book_object"), pick(o.model, "none", "hang"))

	faults := make([]string, 100)
	for n := range faults {
		faults[n] = pick(o.model, kinds...)
	}

	code := strings.NewReplacer("DIRECTORY", o.node.dir, "DRAWN", strings.Join(faults, " ")).Replace(payrollCode)
	for _, name := range []string{"wage", dailyName, frequentName} {
		function := fields{"name": name, "code": code, "env": []string{"EPOCH"}, "isolation": "shared"}
		o.node.do("function.create", merged(function, fields{"on_executor_loss": pick(o.model, "retry", "fail")}))
		o.do("function.update", fields{"id": name, "keep_worker": true}, api.Invalid) // saves cold starts, if the release has it

		if name != "wage" && slices.Contains(kinds, "hang") {
			o.do("function.update", fields{"id": name, "timeout": "2s"})
		}
	}
}

// drawActions returns the actions of a seed. The costly ones occur at most once.
func (o *operator) drawActions() []func() {
	var lots []func()
	for _, action := range []struct {
		weight int
		do     func()
	}{
		{5, o.readFailures}, {4, o.readLedger}, {12, o.followPending}, {4, o.followStale}, {3, o.followManual}, {2, o.rerunAsEditor},
		{1, o.backfillNewDays}, {1, o.extendFrequent}, {1, o.pauseFrequent}, {1, o.moveToNow}, {1, o.moveHour}, {1, o.moveZone},
		{1, o.startOtherWork}, {2, o.payManually}, {1, o.waive}, {1, o.rerunCompleted}, {1, o.cancelDuringWork}, {1, o.handOver},
	} {
		lots = append(lots, slices.Repeat([]func(){action.do}, action.weight)...)
	}

	actions := make([]func(), remedyActionsPerSeed)
	for n := range actions {
		actions[n] = pick(o.model, lots...)
	}

	for _, action := range []func(){o.killDuringWork, o.restoreBackup} {
		if o.chance(35) {
			actions = slices.Insert(actions, o.rand.IntN(len(actions)), action)
		}
	}
	if o.chance(35) {
		half := len(actions) / 2
		actions = slices.Insert(actions, half+o.rand.IntN(half), o.pruneHistory)
		actions = slices.Insert(actions, o.rand.IntN(half), o.markHistory)
	}
	return actions
}

// awaitIdle returns when no run is unfinished or about to start.
func (o *operator) awaitIdle() {
	for o.describeBusy() != "" {
		lines := len(o.node.notes())
		progresses := o.eventually(ruleAccounted, func() string {
			time.Sleep(200 * time.Millisecond) // many seeds share the processors
			if len(o.node.notes()) > lines {
				return ""
			}
			return o.describeBusy()
		})
		if !progresses {
			o.t.FailNow()
		}
	}
}

// describeBusy returns "" if Belfry is idle. It reads in the order in which work moves.
func (o *operator) describeBusy() string {
	for _, trigger := range ask[api.Page[api.Trigger]](o.node, "trigger.list", fields{}).Records {
		if trigger.Backfill != nil && trigger.Backfill.Finished == 0 {
			return "the backfill of " + trigger.Name + " does not end"
		}
		if trigger.NextRun != 0 && time.Until(trigger.NextRun.Std()) < time.Minute {
			return trigger.Name + " stays due"
		}
	}

	if items := o.listAll("item.list", fields{"status": api.Queued}); len(items) > 0 {
		return items[0].ID + " stays queued"
	}
	for _, run := range o.listRuns(fields{}) {
		if !hasEnded(run) {
			return fmt.Sprintf("%s stays %s, held by %+v", run.ID, run.Status, run.Held)
		}
	}
	return ""
}

// catchUp ends the faults, follows the remaining advice, and confirms a backfill of all that is still missing.
func (o *operator) catchUp() {
	o.awaitIdle()
	o.node.setFlag("healthy")
	for _, s := range o.schedules() {
		o.do("function.update", fields{"id": s.name, "timeout": "5m"})
	}

	o.readFailures()
	for range len(o.pending) {
		o.followPending()
	}

	for _, s := range o.schedules() {
		o.awaitIdle()
		if _, found := o.drawMissing(s); found {
			o.confirm(o.backfillMissing(s))
		}
	}
	o.awaitIdle()

	o.follow(rerunAllFailed)
	o.awaitIdle()
}
