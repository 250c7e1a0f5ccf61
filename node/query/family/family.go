// Package family finds the family of a run, and lays it out as the rows of run.family.
//
//	load.go    follows the stored relations from one job, up and down
//	link.go    hangs each job on its parent, or on its group
//	line.go    puts the members that follow each other into one line, and sums up
//	unsent.go  adds the tasks that messages name, and that have no item
//	fold.go    chooses the rows, and folds the rest
//
// The first three read each job once, and decode no data. The others read only the jobs that get a row.
package family

import (
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/command/celery"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// The values of api.LineageRow.Kind.
const (
	kindRun    = "run"
	kindItem   = "item"
	kindUnsent = "unsent"
	kindGroup  = "group"
	kindChord  = "chord"
	kindStep   = "step"
	kindFolded = "folded"
)

// The values of api.LineageRow.Relation.
const (
	byCall      = "call"
	byEnqueue   = "enqueue"
	byRule      = "rule"
	byHandler   = "handler"
	byReport    = "report"
	byRerun     = "rerun"
	bySuccessor = "successor"
	byLink      = "link"
	byBody      = "body"
	byCallback  = "callback"
	byErrback   = "errback"
	byMember    = "member"
	byPoll      = "poll"
)

// The values of api.LineageRow.Fate.
const (
	toCome     = "to_come"
	willNotRun = "will_not_run"
)

// Source is what a family is read from.
type Source struct {
	*projection.Snapshot
	// Begins is where history begins.
	Begins projection.Mark
	// Tasks has the name of the task of each function that an application defines, by the id of the function.
	Tasks map[string]string
	// Allowed has the functions whose work the caller may see.
	Allowed *access.Targets
	// WorkOf returns the work of a job.
	WorkOf func(*projection.Entry) work.Row
	// IsLate ends the search with the relatives that it has found so far.
	IsLate func() bool
}

// Family is the response to run.family, without the names that only the state knows.
type Family struct {
	api.LineageView
	// Jobs has the job of each row, or nil.
	Jobs []*projection.Job
	// First is the job that has begun the family, or nil if that is missing.
	First *projection.Job
}

// Of returns the family of a job that the caller may see. in.ID is the id by which the caller has found the job, which may
// be that of its group, or of a later link of its chain.
func Of(from Source, job *projection.Job, in api.Lineage) Family {
	t := &tree{Source: from, jobs: map[string]*member{}, groups: map[string]*member{}, steps: map[string]*member{}, plans: map[*member]celery.Plan{}, gaps: gaps{}}

	start := t.load(job)
	top := t.link()
	sum := top.arrange()

	f := folder{tree: t, pages: in.Pages, asked: t.find(in.ID, start), askedID: in.ID}
	f.lines(top, 0, roomOfFamily)

	family := f.family
	family.Counts = sum.counts
	family.First = t.first(top)
	t.gaps.explain(&family.LineageView, t.Begins)
	return family
}

// tree is a family while it is built.
type tree struct {
	Source
	jobs   map[string]*member      // by the ids of their runs
	loaded []*member               // the same; link sorts them by age
	groups map[string]*member      // by their ids
	steps  map[string]*member      // by their runs and names
	plans  map[*member]celery.Plan // see planOf
	gaps   gaps
}

// find returns the member that an id names, and pins it. For a task that was not sent, it pins start and returns nil.
func (t *tree) find(id string, start *member) *member {
	asked := start
	if group := t.groups[id]; group != nil {
		asked = group
	}

	for m := asked; m != nil; m = m.anchor {
		m.isPinned = true
	}

	if asked == start && id != start.taskID && start.names(id) {
		return nil
	}
	return asked
}

// first returns the job whose origin is that of the family.
func (t *tree) first(top *member) *projection.Job {
	for _, m := range t.loaded {
		if m.parentID == "" && (m.anchor == top || m.anchor.isGroup()) {
			return t.Job(m.id)
		}
	}
	return nil
}
