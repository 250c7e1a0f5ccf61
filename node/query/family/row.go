package family

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/celery"
	"github.com/belfryhq/belfry/projection"
)

// errorLengthMax bounds the error in a row, in characters.
const errorLengthMax = 200

// write adds a row, unless the response is full.
func (f *folder) write(row api.LineageRow, job *projection.Job) bool {
	if len(f.family.Rows) >= rowsMax {
		f.gaps[gapSize] = true
		return false
	}

	f.family.Rows = append(f.family.Rows, row)
	f.family.Jobs = append(f.family.Jobs, job)
	return true
}

// rowOf returns the row of a member without its place in the tree, and its job if it has one.
func (f *folder) rowOf(m *member) (api.LineageRow, *projection.Job) {
	row := api.LineageRow{Kind: m.kind, ID: m.id, Relation: m.relation, Parent: m.parentID, Step: m.step, Fate: m.fate}
	if m.relation == byEnqueue {
		row.Relation = f.relationOfEnqueued(m)
	}
	if m.fate != "" && !f.isIndexed(m.id) {
		row.ID = ""
	}

	switch {
	case m.kind == kindUnsent:
		row.Title = m.task
		return row, nil
	case !m.isJob():
		row.Size = len(m.lines) - m.countPolls()
		m.work.describe(&row)
		return row, nil
	}

	job := f.Job(m.id)
	if m.kind == kindRun {
		row.ID = job.RunID()
	}

	row.Name = job.Name
	row.Status = api.Status(job.Status.String())
	row.Discarded = m.discarded
	row.Replaced = m.isReplaced
	row.Error = errorOf(job)

	row.Created = m.span.created
	row.Started = m.span.started
	row.Finished = m.span.ended
	row.Waiting = job.Waiting() != nil
	if job.Status == projection.Queued && !row.Waiting {
		row.ScheduledFor = job.Live.Due
	}
	return row, job
}

// isIndexed reports whether the id of a task or a group that was not sent finds its family.
func (f *folder) isIndexed(id string) bool {
	for range f.InCanvas(id) {
		return true
	}
	return false
}

func (m *member) countPolls() (polls int) {
	for _, below := range m.below {
		if below.relation == byPoll {
			polls++
		}
	}
	return polls
}

// relationOfEnqueued tells the callbacks and errbacks that the message of the sender names from other tasks.
func (f *folder) relationOfEnqueued(m *member) string {
	for m.isGroup() { // Celery sends them as a group
		m = m.below[0]
	}

	sender := f.jobs[m.parentID]
	if sender != nil && sender.relation == byReport {
		sender = f.jobs[sender.parentID]
	}
	if sender == nil || sender.task == "" || m.task == "" {
		return byEnqueue
	}

	plan := f.planOf(sender)
	isNamed := func(chain celery.Chain) bool { return chain.Starts(m.task) }

	switch {
	case sender.status == projection.Completed && slices.ContainsFunc(plan.Callbacks, isNamed):
		return byCallback
	case sender.status != projection.Completed && slices.ContainsFunc(plan.Errbacks, isNamed):
		return byErrback
	}
	return byEnqueue
}

func errorOf(job *projection.Job) string {
	if job.Status != projection.Failed || job.Live.Run == nil || job.Live.Run.Error == nil {
		return ""
	}

	failure := job.Live.Run.Error
	text, _, _ := strings.Cut(failure.Type+": "+failure.Message, "\n")
	return api.Cut(text, errorLengthMax)
}

// describe gives a row its counts and its times.
func (s summary) describe(row *api.LineageRow) {
	row.Counts = s.counts
	row.Created = s.span.created
	row.Started = s.span.started
	if s.open == 0 {
		row.Finished = s.span.ended
	}
}
