package samework

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// doubtsNamed is how many doubts a sentence names. It counts the rest.
const doubtsNamed = 5

const (
	reasonPruned = "follows a run that retention has pruned"
	reasonSteps  = "has finished steps, which would run again"
	reasonParts  = "has handed its work on to several tasks, and the finished ones would run again"
)

// Doubts lists the runs whose effects a further run of some work may repeat. kept is the run whose steps it keeps, or nil.
func (r Runs) Doubts(row work.Row, kept *projection.Job) (doubts []api.Doubt) {
	for _, run := range row.Runs {
		job := r.Get(run.ID)
		if job == nil || run.Status == work.Unfinished {
			continue
		}

		if reason := r.doubtOf(job, row, kept); reason != "" {
			doubts = append(doubts, api.Doubt{Run: run.ID, Reason: reason})
		}
	}

	if kept != nil {
		doubts = append(doubts, r.doubtsOfCalls(kept)...)
	}
	return doubts
}

func (r Runs) doubtOf(job *projection.Job, row work.Row, kept *projection.Job) string {
	switch {
	case job.HandsOn:
		return ""
	case job.Status == projection.Completed && job.Live.OtherUser:
		return "completed as " + job.Runner + ", who is not the schedule's user"
	case job.Status == projection.Completed:
		return "completed"
	case HasProgress(job) && !r.keepsStepsOf(job, row, kept):
		return reasonSteps
	case r.followsPruned(job):
		return reasonPruned
	case hasPassed(kept, job):
		return ""
	}
	return interruption(job)
}

// Continuation returns the run whose steps a further run of some work keeps, or nil, and the doubts about that further run.
func (r Runs) Continuation(row work.Row, restart bool) (kept *projection.Job, _ []api.Doubt) {
	if restart {
		return nil, AfterRestart(r.Doubts(row, nil))
	}

	kept = r.ToContinue(row)
	return kept, append(r.Doubts(row, kept), r.DoubtsOfParts(row)...)
}

// DoubtsOfParts names a run whose work a chain or a chord may have done in part. Only a backfill repeats that part: a rerun
// continues at the failed task.
func (r Runs) DoubtsOfParts(row work.Row) []api.Doubt {
	for _, run := range row.Runs {
		job := r.Get(run.ID)
		if job == nil || !job.HandsOn {
			continue
		}

		next := r.Get(eventlog.RunOfItem(job.Live.Successor))
		if next != nil && (next.HandsOn || next.Live.Continues == "") { // a member of a chord continues no run
			return []api.Doubt{{Run: run.ID, Reason: reasonParts}}
		}
	}
	return nil
}

// AfterRestart removes the doubts that a user accepts by asking to do the finished steps again.
func AfterRestart(doubts []api.Doubt) []api.Doubt {
	return slices.DeleteFunc(doubts, func(d api.Doubt) bool { return d.Reason == reasonSteps })
}

// Returned says how a job has failed after its code had returned, if a rerun would execute that code again; else "".
// For a job with steps only a step counts, since the code around steps runs in each replay anyway.
func Returned(job *projection.Job, keepsSteps bool) string {
	attempt := job.Live.Run

	switch {
	case attempt == nil, HasProgress(job) && !keepsSteps:
		return ""
	case work.FollowsReturn(attempt.DoubtfulStepError):
		return attempt.DoubtfulStepError
	case work.FollowsReturn(attempt.DoubtfulError) && !HasProgress(job):
		return attempt.DoubtfulError
	}
	return ""
}

func (r Runs) followsPruned(job *projection.Job) bool {
	return job.Original() != "" && r.Get(job.Original()) == nil
}

// DoubtBefore says why the work of an unfinished job may have been done before that job; else "". restored is the time of the
// last restore.
func (r Runs) DoubtBefore(job *projection.Job, restored eventlog.Time) string {
	row := r.Row(job)
	if doubts := r.Doubts(row, nil); len(doubts) > 0 {
		return doubts[0].Run + ": " + doubts[0].Reason
	}
	if r.followsPruned(job) {
		return reasonPruned
	}

	trigger, due := work.DueTime(row.ID)
	if trigger == "" {
		due = DueSince(cmp.Or(r.Get(row.ID), job))
	}
	if due <= restored {
		return Restored(restored).Reason
	}
	return ""
}

// DueSince returns the earliest time at which a job could run.
func DueSince(job *projection.Job) eventlog.Time { return max(job.Created, job.RunDateTime) }

// keepsStepsOf is false if a run has begun again after the job, unless kept has come at least as far.
func (r Runs) keepsStepsOf(job *projection.Job, row work.Row, kept *projection.Job) bool {
	if kept == nil || job.Seq > kept.Seq {
		return false
	}

	ahead := finishedSteps(kept) - finishedSteps(job)
	if job.ID == kept.ID || ahead > 0 || ahead == 0 && len(openCalls(job)) == 0 {
		return true
	}

	for range row.Runs {
		if kept == nil || !kept.Live.KeepsSteps {
			return false
		}

		kept = r.Get(kept.Original())
		if kept != nil && kept.Seq <= job.Seq { // an earlier run continues only if the later ones have finished nothing
			return !job.Live.OtherUser || kept.ID == job.ID
		}
	}
	return false
}

// hasPassed says that a later run has finished the step at which a job has stopped. Other code may have other steps.
func hasPassed(later, job *projection.Job) bool {
	if later == nil || later.Live.Run == nil || job.Live.Run == nil {
		return false
	}
	return later.Live.Run.Version == job.Live.Run.Version && finishedSteps(later) > finishedSteps(job)
}

// interruption says why the unfinished part of a run may have had its effect; else "".
func interruption(job *projection.Job) string {
	attempt := job.Live.Run
	if job.FirstClaimed == 0 || attempt == nil {
		return ""
	}

	if errorType := cmp.Or(attempt.DoubtfulError, attempt.DoubtfulStepError); errorType != "" {
		return work.DoubtOf(errorType)
	}

	isBetweenAttempts := attempt.Error != nil || attempt.Snoozes > 0 || job.Progress().Wait != nil
	if job.Status == projection.Canceled && (attempt.Ended.Stopped != "" || !isBetweenAttempts) {
		return "canceled after its code had begun"
	}
	return ""
}

// Restored returns the doubt about work that was already due at a restore. It may have been done after the backup.
func Restored(restored eventlog.Time) api.Doubt {
	return api.Doubt{Reason: "may have run between the backup and the restore of " + restored.Std().UTC().Format(time.DateTime+" MST")}
}

// Describe names the first doubts, with their times in a zone.
func Describe(doubts []api.Doubt, zone *time.Location) string {
	var named []string
	for _, d := range doubts[:min(len(doubts), doubtsNamed)] {
		subject := []string{d.Run}
		if d.Time != 0 {
			subject = append(subject, d.Time.Std().In(zone).Format(time.DateTime+" MST"))
		}

		subject = slices.DeleteFunc(subject, func(part string) bool { return part == "" })
		named = append(named, fmt.Sprintf("%s (%s)", strings.Join(subject, " for "), d.Reason))
	}

	text := strings.Join(named, ", ")
	if len(doubts) > len(named) {
		text += fmt.Sprintf(" and %d more", len(doubts)-len(named))
	}
	return text
}

// Listed returns the doubts for a response.
func Listed(doubts []api.Doubt) *[]api.Doubt {
	if len(doubts) == 0 {
		return nil
	}
	return new(doubts[:min(len(doubts), api.DoubtsMax)])
}
