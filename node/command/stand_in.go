package command

import (
	"encoding/json/v2"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// A stand-in answers a wait whose approvers are all deleted. Code enforces a four-eyes rule by the names in its waits, and knows
// nothing of stand-ins. So Belfry keeps one person from answering for two in the same run.

// pastAnswer is a signal that has ended an earlier wait of a run.
type pastAnswer struct {
	user      string
	inPlaceOf []string // empty unless the user was a stand-in
}

func pastAnswers(state *projection.State, job *projection.Job) (all []pastAnswer) {
	for _, step := range state.Steps(job) {
		if step.Signal == "" {
			continue
		}

		var signal projection.Signal
		_ = json.Unmarshal(step.Result, &signal) // a step that has failed has no result, and has approved nothing
		all = append(all, pastAnswer{signal.User, step.InPlaceOf})
	}
	return all
}

// MayStandIn says whether a user may answer the present wait of a job in place of its approvers. The job must be in a wait.
func MayStandIn(state *projection.State, job *projection.Job, user string) bool {
	return mayStandIn(user, job.Waiting(), pastAnswers(state, job), job.Progress().Signals)
}

func mayStandIn(user string, w *eventlog.Wait, answers []pastAnswer, kept []projection.Signal) bool {
	named := w.InPlaceOf
	if len(named) == 0 {
		named = w.By
	}

	for _, answer := range answers {
		forSamePerson := len(named) == 1 && slices.Equal(answer.inPlaceOf, named)
		if answer.user == user && !forSamePerson {
			return false
		}
	}

	// The wait would take an early signal at once, although the user has meant it for another wait.
	return !slices.ContainsFunc(kept, func(signal projection.Signal) bool {
		return signal.User == user && slices.Contains(w.Signals, signal.Name)
	})
}

// withStandIn returns a new wait as it is stored: with a successor if all its approvers have left.
func (s *steps) withStandIn(state *projection.State, w eventlog.Wait) eventlog.Wait {
	if len(w.By) == 0 {
		return w
	}

	answers := pastAnswers(state, s.job)
	w = withoutStandIns(w, answers)

	ends := func(signal projection.Signal) bool {
		return slices.Contains(w.Signals, signal.Name) && w.Admits(signal.User)
	}
	if slices.ContainsFunc(w.By, state.IsActiveUser) || slices.ContainsFunc(s.have.Signals, ends) {
		return w
	}

	for _, user := range w.By {
		successor := state.UserOrSuccessor(user)
		if successor != "" && mayStandIn(successor, &w, answers, s.have.Signals) {
			return w.WithApprover(user, successor)
		}
	}
	return w
}

// withoutStandIns takes the users out of a wait who have already answered for another person. If no approver is left, the wait
// names that person instead. It then needs attention, and a hand-over to a third user solves that.
func withoutStandIns(w eventlog.Wait, answers []pastAnswer) eventlog.Wait {
	standIns := slices.DeleteFunc(slices.Clone(answers), func(answer pastAnswer) bool { return len(answer.inPlaceOf) == 0 })
	others := slices.DeleteFunc(slices.Clone(w.By), func(user string) bool {
		return slices.ContainsFunc(standIns, func(answer pastAnswer) bool { return answer.user == user })
	})

	if len(others) > 0 {
		w.By = others
		return w
	}

	w.InPlaceOf = w.By
	w.By = standIns[0].inPlaceOf // a later one may have answered in place of the first stand-in
	return w
}
