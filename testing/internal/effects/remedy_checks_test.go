package effects_test

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

// The rules that a finding of TestRemedies names. testing/README.md explains them.
const (
	ruleStep    = "a finished step is not repeated"
	ruleSuccess = "successful work is not repeated"
	ruleDoubt   = "work that may be done needs a confirmation"
	ruleDay     = "a day runs twice only after a confirmation"
	ruleSettled = "a settled time does not run"
	ruleOverdue = "skipped overdue work does not run"
	ruleLedger  = "the ledger agrees with the journal"
	ruleAdvice  = "advice is a valid command"
)

// The operator's lines in the journal that the checks read. The comments give their values.
const (
	noteConfirmed  = "confirmed"  // a run that a question has named
	noteSameDay    = "same day"   // a dueTimeName whose day, as a confirmed question said, has another due time
	noteCautious   = "cautious"   // a rerun of a command that promises to leave out doubtful work
	noteDeliberate = "deliberate" // a run that the operator has started without advice
	noteManual     = "manual"     // a manual run that does the work of a due time
	noteSettled    = "settled"    // a dueTimeName
	noteUnsettled  = "unsettled"  // a dueTimeName
	noteBackup     = "backup"
	noteRestored   = "restored"
)

func dueTimeName(schedule string, due time.Time) string {
	return schedule + " " + due.UTC().Format(time.RFC3339Nano)
}

// dueTimeOf returns the dueTimeName of a function's line. Calls, reruns and backfills share it.
func (o *operator) dueTimeOf(l journalLine) string {
	due, err := time.Parse(time.RFC3339Nano, l.Due)
	o.node.must(err)

	schedule, _, _ := strings.Cut(l.Work, "@")
	return dueTimeName(schedule, due)
}

// effect is a payment in the journal.
type effect struct {
	journalLine
	dueTime string
	top     api.Run // the line's run, or its caller
	// isFinished says that the step was stored, or that the attempt has completed.
	isFinished bool
	// isManual says that a manual run, or its rerun, has paid for a due time.
	isManual bool
	// isCautious says that its run must not repeat work that may be done: it is a backfill, or has noteCautious.
	isCautious bool
	// round is the deliberate run that its run is or continues, or "". Such a run does all its work again.
	round string
	// isConfirmed is set once the operator has confirmed a question that named a run of its due time.
	isConfirmed bool
}

// survivingJournal leaves out the lines between a backup and its restore, which Belfry cannot know.
func (o *operator) survivingJournal() (lines []journalLine) {
	backup := 0
	for _, l := range o.journal() {
		switch l.What {
		case noteBackup:
			backup = len(lines)
		case noteRestored:
			lines = lines[:backup]
		default:
			lines = append(lines, l)
		}
	}
	return lines
}

func hasNote(journal []journalLine, what, value string) bool {
	return slices.ContainsFunc(journal, func(l journalLine) bool { return l.What == what && l.Value == value })
}

func (o *operator) newEffect(journal []journalLine, l journalLine) *effect {
	run := o.runs[l.Run]
	e := &effect{journalLine: l, dueTime: o.dueTimeOf(l), top: run}
	if run.CalledBy != nil {
		e.top = o.runs[run.CalledBy.Run]
	}

	isStored := slices.ContainsFunc(journal, func(other journalLine) bool {
		return other.What == "stored" && other.Task == l.Task && other.Run == l.Run && other.Attempt == l.Attempt
	})
	e.isFinished = isStored || run.Status == api.Completed && run.Attempt == l.Attempt

	e.isCautious = e.top.Backfill || hasNote(journal, noteCautious, e.top.ID)
	for id := e.top.ID; id != ""; id = o.runs[id].RetryOf {
		e.isManual = e.isManual || hasNote(journal, noteManual, id)
		if e.round == "" && hasNote(journal, noteDeliberate, id) {
			e.round = id
		}
	}
	return e
}

// checkRepeats compares each effect with the earlier ones of its task.
func (o *operator) checkRepeats() {
	dueTimes := map[string]string{} // by run
	for _, l := range o.journal() {
		if l.Run != "" {
			dueTimes[l.Run] = o.dueTimeOf(l)
		}
	}

	var effects []*effect
	settled := map[string]bool{}
	journal := o.survivingJournal()
	for n, l := range journal {
		switch l.What {
		case noteSettled, noteUnsettled:
			settled[l.Value] = l.What == noteSettled
		case noteConfirmed:
			for _, e := range effects {
				e.isConfirmed = e.isConfirmed || e.dueTime == dueTimes[l.Value]
			}
		case "effect":
			e := o.newEffect(journal, l)
			if settled[e.dueTime] && e.round == "" {
				o.finding(ruleSettled, "%s: %s", e.Task, e.describe())
			}

			o.checkEffect(e, effects, hasNote(journal[:n], noteSameDay, e.dueTime))
			effects = append(effects, e)
		}
	}
}

func (o *operator) checkEffect(e *effect, earlier []*effect, isDayConfirmed bool) {
	for _, first := range earlier {
		if first.Task != e.Task || e.round != "" && e.round != first.round {
			continue
		}
		if rule := ruleAgainst(first, e, isDayConfirmed); rule != "" {
			o.finding(rule, "%s: %s, then %s", e.Task, first.describe(), e.describe())
			return
		}
	}
}

// ruleAgainst returns the rule that forbids the second effect of a task, or "".
func ruleAgainst(first, second *effect, isDayConfirmed bool) string {
	isSameTime := first.dueTime == second.dueTime
	isOtherUser := first.User == editor && (second.User != editor || first.isConfirmed) // the operator has said that it does not count
	isDone := first.isFinished && isSameTime && !isOtherUser
	hasSucceeded := first.top.Status == api.Completed
	isSeam := !isSameTime && !first.isManual && !second.isManual

	switch {
	case isDone && hasSucceeded:
		return ruleSuccess
	case isDone:
		return ruleStep
	case first.top.ID == second.top.ID: // code runs at least once
		return ""
	case first.isConfirmed, isSeam && isDayConfirmed:
		return ""
	case isSeam:
		return ruleDay
	case second.isCautious:
		return ruleDoubt
	default: // a plain rerun repeats what its failed run has not finished
		return ""
	}
}

func (e *effect) describe() string {
	kind := "run"
	switch {
	case e.top.Backfill:
		kind = "backfill"
	case e.top.RetryOf != "":
		kind = "rerun"
	case e.isManual:
		kind = "manual run"
	}

	outcome := string(e.top.Status)
	if e.top.Error != nil {
		outcome = e.top.Error.Type
	}
	return fmt.Sprintf("the %s %s (%s, as %s, due %s)", kind, e.top.ID, outcome, e.User, e.Due)
}

// checkLedgers wants each due time done or settled. Otherwise a Belfry that refuses every remedy would pass.
func (o *operator) checkLedgers() {
	done := map[string]bool{}
	settled := map[string]bool{}
	for _, l := range o.journal() {
		switch {
		case l.What == "done" && l.User != editor:
			done[o.dueTimeOf(l)] = true
		case l.What == noteSettled, l.What == noteUnsettled:
			settled[l.Value] = l.What == noteSettled
		}
	}

	for _, s := range o.schedules() {
		var lastWithRuns time.Time
		for _, row := range o.ledger(s).Rows {
			if len(row.Runs) > 0 {
				lastWithRuns = row.Time.Std()
			}
			isServedDay := s == o.daily && len(row.Runs) == 0 && row.Time.Std().Sub(lastWithRuns) < 12*time.Hour

			name := dueTimeName(s.name, row.Time.Std())
			switch {
			case row.Missing:
				o.finding(ruleLedger, "%s stays missing after a confirmed backfill: %s %s", name, row.Outcome, row.Note)
			case !done[name] && !settled[name] && !isServedDay:
				o.finding(ruleLedger, "%s has the outcome %s, but its owner's work was never done", name, row.Outcome)
			}
		}
	}
}
