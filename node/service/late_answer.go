package service

import (
	"context"
	"encoding/json/v2"
	"regexp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// approval is the last wait of a series that collects the answers of several users to one question. Each wait directly
// follows the former, has its signals, and names its users except the one who has answered.
type approval struct {
	wait       eventlog.Wait
	name       string // see givenName
	answeredBy string // "" while the wait is open
	isSeries   bool   // a wait of the series has ended
	// answered are the ended steps that have the name of the wait. Another name may be another question, so an answer that
	// names its step does not carry over to that.
	answered []string
}

// approvalIn folds the events of a run. The result is zero unless the run's last step is a wait.
func approvalIn(events []eventlog.Event) (a approval) {
	seen := map[string]bool{}

	for n := range events {
		switch d := events[n].Data.(type) {
		case *eventlog.Suspended:
			a = a.then(d.Wait, givenName(d.Wait.Step, seen))
			seen[d.Wait.Step] = true
		case *eventlog.StepEnded:
			a = a.after(&d.RunStep)
		}
	}
	return a
}

func (a approval) then(next eventlog.Wait, name string) approval {
	others := slices.DeleteFunc(slices.Clone(a.wait.By), func(user string) bool { return user == a.answeredBy })
	if a.answeredBy == "" || !sameSet(next.Signals, a.wait.Signals) || !sameSet(next.By, others) {
		return approval{wait: next, name: name}
	}

	if name != a.name {
		return approval{wait: next, name: name, isSeries: true}
	}
	return approval{wait: next, name: name, isSeries: true, answered: a.answered}
}

// givenName removes the number that a step gets if the code repeats its name, as in approval#2. The code's own number,
// as in invoice #101, follows no name of an earlier wait.
func givenName(step string, earlier map[string]bool) string {
	if name := stepNumber.ReplaceAllString(step, ""); earlier[name] {
		return name
	}
	return step
}

var stepNumber = regexp.MustCompile(`#\d+$`)

func (a approval) after(step *eventlog.RunStep) approval {
	var signal projection.Signal
	switch {
	case step.Choices:
		return a
	case step.Signal == "" || json.Unmarshal(step.Result, &signal) != nil:
		return approval{}
	}
	return approval{wait: a.wait, name: a.name, answeredBy: signal.User, isSeries: true, answered: append(a.answered, step.Name)}
}

func sameSet(a, b []string) bool {
	return slices.Equal(slices.Compact(slices.Sorted(slices.Values(a))), slices.Compact(slices.Sorted(slices.Values(b))))
}

// isLate says that a signal was meant for a wait of the series which another user has ended, and that its user is still asked.
func (a approval) isLate(user string, in api.Signal) bool {
	isAsked := user != a.answeredBy && slices.Contains(a.wait.By, user)
	isAwaited := slices.ContainsFunc(a.wait.Signals, func(name string) bool { return strings.TrimSpace(name) == strings.TrimSpace(in.Name) })
	isMissed := a.isSeries && (in.Step == "" || slices.Contains(a.answered, in.Step))

	return isAsked && isAwaited && isMissed
}

// stepForLateAnswer returns the open wait that takes a late answer, or "". While the run is on its way to its next wait,
// it waits as long as the request may. A kept signal would need no waiting, but could answer any later question.
func (h *runs) stepForLateAnswer(ctx context.Context, user string, in api.Signal) string {
	ctx, cancel := context.WithDeadline(ctx, lastStart(ctx))
	defer cancel()

	run := in.ID
	if strings.HasPrefix(run, eventlog.PrefixItem) {
		run = eventlog.RunOfItem(run)
	}

	for ctx.Err() == nil {
		changed, stop := h.scheduler.WatchRun(run)

		a := h.approvalOf(ctx, in.ID)
		if !a.isLate(user, in) {
			stop()
			return ""
		}
		if a.answeredBy == "" {
			stop()
			return a.wait.Step
		}

		select {
		case <-changed:
		case <-ctx.Done():
		}
		stop()
	}
	return ""
}

// approvalOf reads the log, since the state forgets whom a wait has named. The result is zero for a run that has ended.
// After an error it is zero too, so the caller's first refusal stands.
func (h *runs) approvalOf(ctx context.Context, id string) approval {
	var open *projection.Job
	err := h.scheduler.Read(ctx, func(st *projection.State) {
		open = nil // a view may be called again
		if job := st.JobOf(id); job != nil && !job.Status.Final() && job.HasSteps() {
			open = new(job.Copy())
		}
	})
	if err != nil || open == nil {
		return approval{}
	}

	events, _, err := h.reader.HistoryOfJob(ctx, open)
	if err != nil {
		return approval{}
	}
	return approvalIn(events)
}
