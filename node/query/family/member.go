package family

import (
	"cmp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/celery"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/canvas"
)

// member is a job, a group, a step with several calls, or a task that was not sent.
type member struct {
	kind     string
	id       string // of a job, that of its row in the store
	relation string
	facts

	anchor *member   // the member that has it in next or in below
	next   []*member // those that follow it in its line
	below  []*member // the first members of the lines that are indented below it
	lines  []*line   // of below, once it is arranged
	sum    summary   // of itself and its lines
	work   summary   // of itself, its members and its helpers, but not of the other work that these have started

	isInherited bool   // it is an heir in its line, or follows one: see promoteHeir
	isPinned    bool   // it leads to the member that the request names, so it is never folded
	fate        string // if it was not sent
}

// facts are the few fields of a job that the tree needs. Whole jobs would take several times the memory.
type facts struct {
	parentID  string // see projection.Job.Parent
	target    string
	task      string // the name of its Celery task
	name      string
	taskID    string // "" unless a message has made the job
	step      string // that has called it
	successor string // the first item to which it has handed its work on
	continues bool   // the work of an earlier run
	place     canvas.Place

	isFromOutbox bool // so only its own row says who its parent is

	status     projection.Status // Canceled if its task was discarded
	discarded  string            // see discardOf
	isReplaced bool
	span       span
	order      uint64 // among the jobs of one millisecond
	distance   int    // from the job that the request names

	waitsIn   string // the step whose calls it waits for
	callsLeft int
}

// span has the times of a job, or of several. Each is 0 until it is known.
type span struct{ created, started, ended eventlog.Time }

func memberOf(job *projection.Job, task string) *member {
	l := job.Live
	m := &member{kind: kindRun, id: job.ID, relation: relationOf(job), facts: facts{
		parentID: job.Parent(), target: job.Target, task: task, name: job.Name, continues: l.Continues != "",
		status: job.Status, order: job.Arrival, span: span{job.Created, startOf(job), job.End().Time},
		discarded: discardOf(job, task), isFromOutbox: l.WrittenBy != "",
	}}

	if m.discarded != "" {
		m.status = projection.Canceled // as if the task had been revoked in the queue
	}
	m.isReplaced = job.Repeated && (m.status == projection.Failed || m.status == projection.Canceled)

	if job.RunSince() == 0 {
		m.kind = kindItem
	}
	if task != "" && strings.HasPrefix(job.Key, job.Name+"/") && !celery.IsStandIn(task) {
		m.taskID = job.Name
	}
	if l.Canvas != nil && task != "" {
		m.place = *l.Canvas
	}
	if l.CalledBy != nil {
		m.step = l.CalledBy.Step
	}
	if job.HandsOn {
		m.successor = l.Successor
	}
	if wait := record.Waiting(job); wait != nil {
		m.waitsIn = wait.Step
		m.callsLeft = wait.CallsLeft
	}
	return m
}

// relationOf is what a job alone tells of its relation. Its place in a canvas may tell more.
func relationOf(job *projection.Job) string {
	switch l := job.Live; {
	case job.Parent() == "":
		return ""
	case job.RetryOf != "":
		return byRerun
	case job.Caller != "":
		return byCall
	case l.Handles != nil:
		return byHandler
	case l.ScheduledBy != "", l.WrittenBy != "":
		return byEnqueue
	case l.ReactsTo == "": // a backfill that continues a run
		return byRerun
	case job.Rule != "":
		return byRule
	}
	return byReport
}

// startOf is when the code first began. An executor claims short runs ahead, so the claim serves only in place of a report.
func startOf(job *projection.Job) eventlog.Time {
	if run := job.Live.Run; run != nil && run.Attempts() == 1 && !run.Open {
		return cmp.Or(run.Ended.Started, job.FirstClaimed)
	}
	return job.FirstClaimed
}

func (m *member) isJob() bool   { return m.kind == kindRun || m.kind == kindItem }
func (m *member) isGroup() bool { return m.kind == kindGroup || m.kind == kindChord }
func (m *member) isOpen() bool  { return m.isJob() && !m.status.Final() }

// hasFailed says that it has ended without success, and that no later run does its work.
func (m *member) hasFailed() bool {
	return m.isJob() && m.status.Final() && m.status != projection.Completed && !m.isReplaced
}

// isHelper says that it only moves a canvas along: it is a poll, an abort report or a stand-in.
func (m *member) isHelper() bool {
	return m.place.Polls || m.relation == byReport || celery.IsStandIn(m.task)
}

// end is the id of the result that its canvas leads to.
func (m *member) end() string { return cmp.Or(m.place.End, m.taskID) }

// names reports whether an id is that of one of its groups, or of its result.
func (m *member) names(id string) bool {
	return m.place.End == id || slices.Contains(m.place.Groups, id)
}

func (m *member) compare(other *member) int {
	return cmp.Or(cmp.Compare(m.span.created, other.span.created), cmp.Compare(m.order, other.order), cmp.Compare(m.id, other.id))
}

// summary sums up members.
type summary struct {
	counts api.LineageCounts // helpers count only if they fail
	open   int               // unfinished jobs, with the helpers
	span   span
}

// own is the summary of a member without its lines.
func (m *member) own() (s summary) {
	if m.isJob() {
		s.span = m.span
	}
	if m.isOpen() {
		s.open = 1
	}

	switch {
	case m.kind == kindUnsent && m.fate == toCome:
		s.counts.ToCome = 1
	case m.kind == kindUnsent:
		s.counts.WillNotRun = 1
	case !m.isJob(), m.isReplaced, m.isHelper() && !m.hasFailed():
	case m.status == projection.Queued:
		s.counts.Queued = 1
	case m.status == projection.Processing:
		s.counts.Processing = 1
	case m.status == projection.Completed:
		s.counts.Completed = 1
	case m.status == projection.Failed:
		s.counts.Failed = 1
	default:
		s.counts.Canceled = 1
	}
	return s
}

func (s *summary) add(other summary) {
	s.counts.Failed += other.counts.Failed
	s.counts.Canceled += other.counts.Canceled
	s.counts.Processing += other.counts.Processing
	s.counts.Queued += other.counts.Queued
	s.counts.Completed += other.counts.Completed
	s.counts.ToCome += other.counts.ToCome
	s.counts.WillNotRun += other.counts.WillNotRun
	s.counts.FailedBelow += other.counts.FailedBelow
	s.open += other.open

	s.span.created = earliest(s.span.created, other.span.created)
	s.span.started = earliest(s.span.started, other.span.started)
	s.span.ended = max(s.span.ended, other.span.ended)
}

func earliest(a, b eventlog.Time) eventlog.Time {
	if a == 0 || b == 0 {
		return a + b
	}
	return min(a, b)
}
