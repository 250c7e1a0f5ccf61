package check

import (
	"cmp"
	"slices"
)

// keptAnswer is an answer of valstorm.schedule that a new run keeps.
type keptAnswer struct {
	Item string `json:"item"`
}

// hasScheduled says that the code of a job has created an item, or that the job keeps it from a run that has.
func (j *jobs) hasScheduled(l *Job, item string) bool {
	i := j.items[item]
	return l != nil && i != nil && (j.get(i.scheduledBy) == l || slices.Contains(l.keptItems, item))
}

// judgeKept judges what a new run keeps of another one. A rerun keeps steps of the run that it repeats. A called run keeps
// those of the run that it continues, which has the same target and has ended without a result (S6).
func (j *jobs) judgeKept(l *Job, e *Event) {
	id := e.Data.Continues
	j.keepAnswers(l, cmp.Or(id, e.Data.RetryOf), e)
	if e.Data.CopyFrom != "" {
		l.ensureProgress().copyFrom = e.Data.CopyFrom
	}

	if id == "" {
		j.steps.keep(l, j.get(e.Data.RetryOf), e)
		l.mayInherit(j.get(e.Data.RetryOf))
		return
	}

	before := j.get(id)
	if before == nil || !before.ended() || before.Status == completed || before.target != l.target {
		j.findings.fail("S6", e.place(), "run %s at %d continues %s, which is not a failed or canceled run of its target", l.ID, e.Seq, id)
	}
	j.steps.keep(l, before, e)
	if e.Data.Backfill != nil {
		l.mayInherit(before)
	}
}

func (j *jobs) keepAnswers(l *Job, from string, e *Event) {
	for _, answer := range e.Data.Answers {
		if j.hasScheduled(j.get(from), answer.Item) {
			l.keptItems = append(l.keptItems, answer.Item)
		}
	}
}

// judgeCopied judges S1: a run copies work only if it was created so, and only until that is done.
func (j *jobs) judgeCopied(l *Job, e *Event) {
	p := l.ensureProgress()
	if p.copyFrom == "" {
		j.findings.fail("S1", e.place(), "run %s copies work at %d, and has none left to copy", l.ID, e.Seq)
	}

	j.keepAnswers(l, p.copyFrom, e)
	if e.Data.Done || e.Data.Pruned {
		p.copyFrom = ""
	}
}

// judgeCopyEnded judges S1 of a claim.
func (j *jobs) judgeCopyEnded(l *Job, e *Event) {
	if from := l.made().copyFrom; from != "" {
		j.findings.fail("S1", e.place(), "run %s is claimed at %d, before it has copied the work of %s", l.ID, e.Seq, from)
	}
}

// judgeAnswered judges R2: only the open attempt gets an answer of valstorm.schedule, or attaches a file.
func (j *jobs) judgeAnswered(l *Job, e *Event) {
	if !l.open || e.Data.Attempt != l.Claims[len(l.Claims)-1].Attempt {
		j.findings.fail("R2", e.place(), "%s of %s %s at %d is of attempt %d, which is not open", e.Type, l.Kind, l.ID, e.Seq, e.Data.Attempt)
	}
}
