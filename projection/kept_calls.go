package projection

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// Kept returns what a rerun keeps of the calls of a step. It is nil if an earlier release has restated them without marks.
func (c *Calls) Kept(step string) *eventlog.KeptCalls {
	if len(c.Marks) != len(c.Results) {
		return nil
	}

	masks := c.Masks.ByElement()
	kept := &eventlog.KeptCalls{Step: step, Target: c.Asked.Function.ID + c.Asked.Automation.ID, FanOut: c.FanOut}
	for n, mark := range c.Marks {
		call := eventlog.Call{Kept: mark, Run: c.Runs[n]}

		if call.Run == "" && !c.isLeftToStart(n) {
			call.Result = c.Results[n]
			call.Masks = masks[n]
		}

		kept.List = append(kept.List, call)
	}
	return kept
}

// TakeCalls finds a kept call for each call of a step, or else the zero Call. A kept call fits if it has the same data, and the
// same target or step. Each counts once, completed ones first. rest is kept without the taken calls.
func TakeCalls(kept []eventlog.KeptCalls, step string, asked *eventlog.Calls) (taken []eventlog.Call, rest []eventlog.KeptCalls) {
	wanted := map[string][]int{}
	for n, call := range asked.List {
		mark := call.Mark()
		wanted[mark] = append(wanted[mark], n)
	}

	taken = make([]eventlog.Call, len(asked.List))
	rest = slices.Clone(kept)
	for _, completed := range []bool{true, false} {
		for n, calls := range rest {
			if calls.Step != step && calls.Target != asked.Function.ID+asked.Automation.ID {
				continue
			}

			rest[n].List = nil
			for _, call := range calls.List {
				if places := wanted[call.Kept]; len(places) > 0 && (call.Result != nil) == completed {
					taken[places[0]] = call
					wanted[call.Kept] = places[1:]
				} else {
					rest[n].List = append(rest[n].List, call)
				}
			}
		}
	}
	return taken, rest
}

// dropTakenCalls leaves the kept calls that later steps may take.
func (l *Progress) dropTakenCalls(step string, asked *eventlog.Calls) {
	if len(l.KeptCalls) == 0 {
		return
	}

	_, rest := TakeCalls(l.KeptCalls, step, asked)
	l.KeptCalls = nil
	for _, calls := range rest {
		if calls.Step == step { // the step has other calls now
			calls.Step = ""
		}
		if len(calls.List) > 0 {
			l.KeptCalls = append(l.KeptCalls, calls)
		}
	}
}

// setRun notes the run of a call; "" once Results has its result.
func (c *Calls) setRun(index int, run string) {
	if index < len(c.Runs) {
		c.Runs[index] = run
	}
}

// endCalls keeps the calls of a step that has failed, until the code handles the failure with another step.
func (l *Progress) endCalls(step *eventlog.RunStep) {
	if !step.Thread {
		l.FailedCalls = nil
	}
	if l.Calls != nil && step.Error != nil {
		l.FailedCalls = l.Calls.Kept(step.Name)
	}
}

// noteCallRerun tells an open caller that the rerun of one of its calls has ended.
func (s *State) noteCallRerun(job *Job) {
	if job.Live.FirstCaller == "" || !job.Status.Final() {
		return
	}

	caller := s.Run(job.Live.FirstCaller)
	if !hasEnded(caller) && caller.HasSteps() && caller.Progress().CallRerun == "" {
		s.jobs.edit(caller.ID).Live.Progress.CallRerun = job.ID
	}
}

// CalledBy lists the runs that the steps of a run have called, as far as history has them.
func (s *State) CalledBy(run string) []*Job {
	return s.jobsAmong(s.storedRuns(OfCaller(run)), func(job *Job) bool { return job.Caller == run })
}

// Reruns returns a function that lists the jobs whose Original is a run, which may be pruned. It visits the jobs in memory
// only once, so it is valid until the next event.
func (s *State) Reruns() func(run string) []*Job {
	var unsaved map[string][]string

	return func(run string) (reruns []*Job) {
		if job := s.Run(run); job != nil && !job.Repeated {
			return nil
		}

		if unsaved == nil {
			unsaved = map[string][]string{}
			for id, job := range s.jobs.inMemory() {
				if original := job.Original(); original != "" {
					unsaved[original] = append(unsaved[original], id)
				}
			}
		}

		ids := append(s.storedRuns(OfRetry(run)), unsaved[run]...)
		slices.Sort(ids)
		for _, id := range slices.Compact(ids) {
			if job := s.Job(id); job != nil {
				reruns = append(reruns, job)
			}
		}
		return reruns
	}
}

// storedRuns lists the ids that an index of the store has. Each status is read on its own. So a checkpoint may move a row in
// between, but then memory has that job.
func (s *State) storedRuns(scope Scope) (ids []string) {
	for status := range Status(statuses) {
		prefix := listPrefix(RunsByStart, scope, status)
		for key := range scan(s.backing.rows, prefix, after(prefix)) {
			ids = append(ids, parseTimeKey(key[len(prefix):]).ID)
		}
	}
	return ids
}

// StoppingCall returns the id of an open run that an ended run has called, directly or through others; "" if all have ended.
func (s *State) StoppingCall(run string) string {
	seen := map[string]bool{} // orphans of the same caller
	for id := range s.open.orphans {
		if seen[id] {
			continue
		}

		caller := s.Job(id).awaitingRun()
		if s.descendsFrom(caller, run) {
			return id
		}

		for sibling := range s.open.byOwner[caller] {
			seen[sibling] = true
		}
	}
	return ""
}

func (s *State) descendsFrom(run, ancestor string) bool {
	for run != ancestor {
		job := s.Run(run)
		if job == nil {
			return false
		}
		run = job.awaitingRun()
	}
	return true
}
