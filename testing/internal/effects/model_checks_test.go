package effects_test

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func (m *model) checkJournal() {
	journal := m.journal()
	m.checkAttempts(journal)
	m.checkHolds(journal)
	m.checkQueues(journal)
	m.checkBatches(journal)
	m.checkContext(journal)
	m.checkFinished(journal)
	m.checkAlarms(journal)
	m.checkOutcomes(journal)
	m.checkErrors(journal)
}

// linesOf returns the lines that say one thing.
func linesOf(journal []journalLine, what string) []journalLine {
	return slices.DeleteFunc(slices.Clone(journal), func(l journalLine) bool { return l.What != what })
}

// checkAttempts demands that code sees its attempts as 1, 2, 3. Only a kill may leave a gap.
func (m *model) checkAttempts(journal []journalLine) {
	last := map[string]int{}
	for _, l := range linesOf(journal, "begin") {
		kills := killsSince(journal, m.runs[l.Run].CreatedDate, l)
		gap := l.Attempt - last[l.Run] - 1
		if gap < 0 || gap > kills {
			m.finding(ruleStart, "%s sees attempt %d after attempt %d", l.Work, l.Attempt, last[l.Run])
		}
		last[l.Run] = l.Attempt

		if why := m.workNamed(l.Work).never; why != "" && (kills == 0 || l.Attempt == 1) && m.runs[l.Run].RetryOf == "" {
			m.finding(ruleStart, "%s began, although %s", l.Work, why)
		}
	}
}

// checkQueues demands that the work of a key, with all its calls, takes turns in the order of acceptance.
func (m *model) checkQueues(journal []journalLine) {
	for key, queue := range m.queues {
		for _, l := range journal {
			if m.workNamed(l.root()).key != key {
				continue
			}

			turn := slices.Index(queue, l.root())
			if turn < 0 {
				m.finding(ruleOrder, "%s did %q after %s had begun; the queue of %s is %v", l.Task, l.What, queue[0], key, m.queues[key])
				break
			}
			queue = queue[turn:]
		}
	}

	for _, l := range linesOf(journal, "signal") {
		if l.Value != l.Work {
			m.finding(ruleOrder, "%s got the signal for %s", l.Work, l.Value)
		}
	}
}

func (m *model) checkBatches(journal []journalLine) {
	for _, batch := range m.batches {
		last := map[string]int{} // by group
		for _, l := range linesOf(journal, "begin") {
			place := slices.Index(batch, m.workNamed(l.Work))
			if place < 0 {
				continue
			}

			if place < last[l.Group] {
				m.finding(ruleOrder, "%s began after %s, which came later in the same request", l.Work, batch[last[l.Group]].name)
			}
			last[l.Group] = place
		}
	}
}

// checkContext demands that all calls and reruns of a piece of work see the same time and zone, and have its priority.
func (m *model) checkContext(journal []journalLine) {
	first := map[string]journalLine{}
	for _, l := range linesOf(journal, "begin") {
		if _, known := first[l.root()]; !known {
			first[l.root()] = l
		}

		zone := "UTC"
		if m.workNamed(l.root()).trigger == "daily" || strings.HasPrefix(l.Work, "daily@") {
			zone = "Asia/Tokyo"
		}
		if due := first[l.root()].Due; l.Due != due || l.Zone != zone {
			m.finding(ruleContext, "%s sees %s in %s, want %s in %s", l.Work, l.Due, l.Zone, due, zone)
		}
		if l.Value != "" && l.Value != zone {
			m.finding(ruleContext, "an expression of %s sees the zone %s, want %s", l.Work, l.Value, zone)
		}
	}

	for _, run := range m.runs {
		from := run.RetryOf
		if run.CalledBy != nil {
			from = run.CalledBy.Run
		}
		if origin, known := m.runs[from]; known && run.Priority != origin.Priority {
			m.finding(ruleContext, "%s has the priority %d, want %d of %s", run.ID, run.Priority, origin.Priority, from)
		}
	}
}

// checkFinished finds steps and calls that ran again after they had finished, and answers that changed in a replay.
func (m *model) checkFinished(journal []journalLine) {
	finished := map[string]string{} // the run that has finished a step or a piece of work
	scheduled := map[string]journalLine{}

	for _, l := range journal {
		earlier := finished[l.Task]
		switch {
		case l.What == "stored", l.What == "done" && m.runs[l.Run].Status == api.Completed:
			finished[l.Task] = l.Run
		case l.What == "effect" && earlier != "":
			m.finding(ruleFinished, "the step %s had finished in %s, and ran again in %s", l.Task, earlier, l.Run)
		case l.What == "begin" && l.Run != earlier && earlier != "":
			m.finding(ruleFinished, "%s had completed in %s, and ran again in %s", l.Work, earlier, l.Run)
		case l.What == "paid" && l.Value != "same":
			m.finding(ruleFinished, "%s ordered at one shop and paid another", l.Task)
		case l.What == "scheduled":
			if before := scheduled[l.Task]; before.Value != l.Value && before.Value != "" {
				m.finding(ruleFinished, "%s scheduled %s, and later %s", l.Task, before.Value, l.Value)
			}
			scheduled[l.Task] = l
		}
	}
}

// checkAlarms demands that the completed runs of the rule "alarm" stand for all its messages.
func (m *model) checkAlarms(journal []journalLine) {
	counts := map[string]int{}
	for _, l := range linesOf(journal, "done") {
		if strings.HasPrefix(l.Work, "alarm") && m.runs[l.Run].Status == api.Completed {
			counts[l.Run] = l.Count
		}
	}

	sum := 0
	for _, count := range counts {
		sum += count
	}
	if sum != m.alarms {
		m.finding(ruleSnooze, "the runs of the alarm stand for %d of %d messages", sum, m.alarms)
	}
}

// checkOutcomes demands that all accepted work is done, has failed, or was canceled for a reason that the operator gave.
func (m *model) checkOutcomes(journal []journalLine) {
	done := linesOf(journal, "done")
	for _, w := range m.work {
		if slices.ContainsFunc(done, func(l journalLine) bool { return l.Work == w.name }) || w.never != "" {
			continue
		}

		run := m.lastRunOf(w)
		switch {
		case run.Status == api.Failed:
		case run.Status == api.Canceled && w.mayCancel && run.CancelReason != "":
		case run.ID == "" && w.mayCancel: // a canceled backfill creates no further runs
		default:
			m.finding(ruleAccounted, "%s is not done, and its run %s is %s: %q", w.name, run.ID, run.Status, run.CancelReason)
		}
	}
}

func (m *model) lastRunOf(w *modelWork) api.Run {
	last := m.runs[w.run]
	for _, run := range m.runs {
		isOccurrence := run.Backfill && run.ScheduledFor.Std().UTC().Format("daily@2006-01-02T15:04:05") == w.name
		if (isOccurrence || run.CalledBy == nil && m.workOf(run) == w) && run.ID > last.ID {
			last = run
		}
	}
	return last
}

// checkErrors demands that each failure follows from a plan, a kill or pruning.
func (m *model) checkErrors(journal []journalLine) {
	causes := []string{"as planned"}
	if len(linesOf(journal, "killed")) > 0 {
		causes = append(causes, "was lost")
	}
	if m.pruning == pruned {
		causes = append(causes, "retention has removed")
	}

	for _, run := range m.runs {
		if run.Status == api.Failed && !slices.ContainsFunc(causes, func(cause string) bool { return strings.Contains(run.Error.Message, cause) }) {
			m.finding(ruleAccounted, "%s has failed without a cause: %s: %s", run.ID, run.Error.Type, run.Error.Message)
		}
	}
}

// checkFailures demands that a window which opens as a run fails has that failure. All work must have ended.
func (m *model) checkFailures() {
	journal := m.journal()
	unresolved := m.listRuns(fields{"unresolved": true})

	for _, run := range m.listRuns(fields{"status": api.Failed, "top_level": true}) {
		window := fields{"since": failedAt(run, journal)}
		if run.RetryOf == "" && run.Function.ID != "" {
			stats := ask[api.StatsView](m.node, "run.stats", merged(window, fields{"function": run.Function.ID}))
			if stats.Failed == 0 {
				m.finding(ruleFailures, "run.stats %v misses the failure of %s", window, run.ID)
			}
		}
		if m.resolved[run.ID] || m.wasRerun(run) || m.mayHaveRecovered(run, journal) {
			continue
		}

		shown := ask[api.FailuresView](m.node, "run.failures", window).Failures
		isShown := slices.ContainsFunc(shown, func(f api.Failure) bool {
			return f.Function.Name+f.Automation.Name == targetName(run) && f.Error.Type == run.Error.Type
		})
		if !isShown || !slices.ContainsFunc(unresolved, func(other api.Run) bool { return other.ID == run.ID }) {
			m.finding(ruleFailures, "the failure of %s needs no attention %v", run.ID, window)
		}
	}
}

// failedAt is when a run's code last wrote to the journal. An automation has no code, so its record tells.
func failedAt(run api.Run, journal []journalLine) eventlog.Time {
	for _, l := range slices.Backward(journal) {
		if l.Run == run.ID {
			return min(eventlog.Time(l.MS), run.Finished)
		}
	}
	return run.Finished
}

// mayHaveRecovered reports whether a completed run of the trigger "daily" began after a run of it had failed. The runs of
// "tick" and those of backfills are each their own work.
func (m *model) mayHaveRecovered(failed api.Run, journal []journalLine) bool {
	ofDaily := func(run api.Run) bool {
		return !run.Backfill && run.CalledBy == nil && (m.workOf(run).trigger == "daily" || m.inputOf(run).Work == "daily@")
	}

	for _, run := range m.runs {
		if ofDaily(failed) && ofDaily(run) && run.Status == api.Completed && run.Started >= failedAt(failed, journal) {
			return true
		}
	}
	return false
}
