package command

import "github.com/belfryhq/belfry/eventlog"

// AnswerIndex finds a run's answers of valstorm.schedule without a scan for each request. The zero value is ready.
// It is not safe for concurrent use.
type AnswerIndex struct {
	answers []eventlog.ScheduleAnswer
	byName  map[answerName][]*eventlog.ScheduleAnswer // oldest first
}

type answerName struct{ step, name string }

// update takes the run's current answers. Events append to that list or replace it, and never change it in place.
func (x *AnswerIndex) update(answers []eventlog.ScheduleAnswer) {
	known := len(x.answers)

	isExtended := known > 0 && known <= len(answers) && &x.answers[0] == &answers[0]
	if !isExtended {
		known = 0
		x.byName = make(map[answerName][]*eventlog.ScheduleAnswer, len(answers))
	}

	for n := known; n < len(answers); n++ {
		name := answerName{answers[n].Step, answers[n].Name}
		x.byName[name] = append(x.byName[name], &answers[n])
	}
	x.answers = answers
}
