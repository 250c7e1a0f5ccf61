package command

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// Answer returns the stored answer to the request, or nil. job is the run that asks. A name is free until a request creates its
// item, so the answers that created none go first.
func (c ScheduleItem) Answer(job *projection.Job) *eventlog.ScheduleAnswer {
	asked := c.blankAnswer()

	index := cmp.Or(c.Index, new(AnswerIndex))
	index.update(job.Live.Answers)

	var created *eventlog.ScheduleAnswer
	for _, a := range index.byName[answerName{asked.Step, asked.Name}] {
		switch {
		case a.Refusal == nil:
			created = a
		case a.Refusal.Request == c.request:
			return a
		}
	}

	if existing := index.byName[answerName{asked.Step, c.terms}]; len(existing) > 0 {
		return existing[len(existing)-1]
	}
	return created
}

// terms is a hash of the name, and of the fields that let an open item stand for the new one. It is the Name of that answer.
// It leaves out the secrets, since their references change with the key.
func (in ItemRequest) terms() string {
	terms := fmt.Sprintf("\x00%q %q %q", cmp.Or(in.Identity, in.Name), in.Key, in.Again) // no name has the first character
	if eventlog.Again(in.Again) != eventlog.AgainKeep {
		terms += fmt.Sprintf(" %q %q %q %s", in.Function, in.At, in.After, encrypted.Mask(in.Data))
	}
	return eventlog.AnswerHash(terms)
}

func (c ScheduleItem) blankAnswer() eventlog.ScheduleAnswer {
	return eventlog.ScheduleAnswer{Step: eventlog.AnswerHash(c.step), Name: eventlog.AnswerHash(c.identity)}
}

// answerForMasked lets a rerun find a new item whose name is masked. Otherwise the answer follows from the item's name.
func (c ScheduleItem) answerForMasked(state *projection.State, job *projection.Job) eventlog.Event {
	answer := c.blankAnswer()
	answer.Item = c.ItemID(state, job)
	answer.RunDateTime = c.item.Item().RunDateTime

	return BySystem(c.Now).jobEvent(job, &eventlog.ScheduleAnswered{RunAttempt: attemptOf(job), Answer: answer})
}

// storeAnswer stores the outcome of a request that created no item. That outcome depends on the state, so a later attempt
// could get another one.
func (c ScheduleItem) storeAnswer(state *projection.State, job *projection.Job, outcome error) ([]eventlog.Event, error) {
	answer := c.blankAnswer()

	switch existing, exists := errors.AsType[*ExistingError](outcome); {
	case outcome == nil: // an earlier release has created the item
		answer.Item = c.ItemID(state, job)
		answer.RunDateTime = state.Scheduled(answer.Item).RunDateTime
	case exists:
		answer.Name = c.terms
		answer.Item = existing.ID
		answer.RunDateTime = state.Job(existing.ID).RunDateTime
	case api.OutcomeOf(outcome) != api.Rejected:
		return nil, outcome
	default:
		refused := api.AsError(outcome)
		answer.Refusal = &eventlog.ScheduleRefusal{
			Request: c.request, Steps: job.Progress().Steps, Code: string(refused.Code), Message: cut(refused.Message, stepMessageMax), Field: refused.Field,
		}
	}

	answered := &eventlog.ScheduleAnswered{RunAttempt: attemptOf(job), Answer: answer, Warning: KeyWarning(nil, outcome)}
	return []eventlog.Event{BySystem(c.Now).jobEvent(job, answered)}, nil
}
