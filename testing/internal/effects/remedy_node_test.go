package effects_test

import (
	"path/filepath"
	"slices"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

func (o *operator) killDuringWork() {
	pick(o.model, o.backfillNewDays, o.followManual, o.followPending)()
	time.Sleep(time.Duration(o.rand.IntN(50)) * time.Millisecond) // varies what the kill meets

	o.node.process.Kill()
	o.startAgain("killed")
}

// outlastCatchUp keeps the node down until the due times of both schedules have left their catch_up_window.
func (o *operator) outlastCatchUp() {
	o.node.process.Kill()
	time.Sleep(time.Minute + 4*time.Second)
	o.startAgain("killed")

	o.awaitIdle()
	o.readFailures()
}

// restoreBackup makes a backup while a run sleeps, lets work continue, and then returns to the backup.
func (o *operator) restoreBackup() {
	sleeper := o.node.item("wage", nil, fields{"data": fields{"work": "sleeper", "shape": "long_sleep", "fault": "none"}})
	o.node.awaitRun(sleeper, "sleeps", func(run api.Run) bool { return run.Waiting != nil || hasEnded(run) })

	dir := filepath.Dir(o.node.process.Dir)
	file := filepath.Join(dir, "backup.tar")
	o.note(noteBackup, "")
	if output, succeeded := o.belfry("backup", file); !succeeded {
		o.t.Fatal(output)
	}

	o.followPending()
	o.awaitIdle()
	o.readFailures()
	o.node.process.Kill()

	o.node.process.Dir = filepath.Join(dir, "restored")
	if stdout, stderr, status := o.node.process.Belfry("restore", file, "--data", o.node.process.Dir); status != 0 {
		o.t.Fatal(stdout, stderr)
	}
	o.startAgain(noteRestored)
	o.readFailures()

	overdue := pick(o.model, "run", "skip")
	o.enter("belfry cluster resume --overdue " + overdue)
	o.awaitIdle()

	isRepeat := func(l journalLine) bool { return l.Run == sleeper && l.Epoch == o.epoch && l.What == "effect" }
	if overdue == "skip" && slices.ContainsFunc(o.journal(), isRepeat) {
		o.finding(ruleOverdue, "%s has repeated the step after its sleep", sleeper)
	}
}

func (o *operator) markHistory() { o.setBoundary("wage", 6) }

func (o *operator) pruneHistory() {
	o.awaitIdle()
	o.pruneTo("1MiB")
}
