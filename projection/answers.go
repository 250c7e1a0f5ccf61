package projection

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// answersMax bounds LiveJob.Answers. An attempt may schedule half as many items, so a replay needs no more.
const answersMax = 20_000

// errorScheduleRefused is the type of the exception with which Python reports a refusal.
const errorScheduleRefused = "ScheduleRefused"

// applyToAnswers keeps the answers of valstorm.schedule that the job's code may ask for again.
func (job *Job) applyToAnswers(e *eventlog.Event) {
	switch d := e.Data.(type) {
	case *eventlog.RunCreated:
		job.Live.Answers = slices.Clip(d.Answers)
	case *eventlog.WorkCopied:
		job.Live.Answers = append(job.Live.Answers, d.Answers...)
	case *eventlog.ScheduleAnswered:
		job.addAnswer(d.Answer)
	case *eventlog.RetryScheduled:
		job.dropUncaughtRefusal(&d.Error)
	case *eventlog.Failed:
		job.dropUncaughtRefusal(&d.Error)
	case *eventlog.StepEnded:
		if d.Error != nil {
			job.dropUncaughtRefusal(d.Error)
		} else if len(job.Live.Answers) > 0 { // the code of a finished step never runs again
			step := eventlog.AnswerHash(d.Name)
			job.dropAnswers(func(a eventlog.ScheduleAnswer) bool { return a.Step == step })
		}
	}
}

// addAnswer makes room by dropping the oldest answer of a step, or else the oldest one.
func (job *Job) addAnswer(answer eventlog.ScheduleAnswer) {
	answers := job.Live.Answers
	if len(answers) >= answersMax {
		n := max(0, slices.IndexFunc(answers, func(a eventlog.ScheduleAnswer) bool { return a.Step != "" }))
		answers = slices.Concat(answers[:n], answers[n+1:])
	}

	job.Live.Answers = append(answers, answer)
}

// dropUncaughtRefusal lets a retry ask again if a refusal has failed the attempt. Else no retry could succeed. A refusal stays
// if steps have followed it, since the code has acted on it.
func (job *Job) dropUncaughtRefusal(failure *eventlog.Error) {
	if failure.Type != errorScheduleRefused {
		return
	}

	job.dropAnswers(func(a eventlog.ScheduleAnswer) bool {
		r := a.Refusal
		return r != nil && r.Message == failure.Message && (a.Step != "" || r.Steps >= job.Progress().Steps)
	})
}

func (job *Job) dropAnswers(drop func(eventlog.ScheduleAnswer) bool) {
	job.Live.Answers = slices.DeleteFunc(slices.Clone(job.Live.Answers), drop)
}
