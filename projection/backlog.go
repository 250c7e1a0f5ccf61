package projection

import (
	"cmp"
	"iter"
	"slices"
	"sort"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// Line names the jobs of a function or an automation that have chosen the same pool. Pool is "" if they have chosen none.
type Line struct{ Target, Pool string }

// QueueClass is what queued jobs have in common if they mostly wait for the same reason.
type QueueClass struct {
	Line
	Rule    string // whose pause would block the jobs
	Keyed   bool   // the queue of a key may block each of them
	Follows bool   // see Job.Follows
	Retries bool   // see Job.WaitsForRetry
	// Irregular says that each job may need other code or other executors than a new job of its function.
	Irregular bool
}

func (job *Job) isIrregular() bool {
	l := job.Live
	if job.Status != Queued {
		return false
	}
	return l.Progress != nil || l.Draft != nil || l.Handles != nil || l.Run != nil && l.Run.Declined != nil || len(eventlog.UploadsIn(l.Data)) > 0
}

func (d *Due) class() QueueClass {
	return QueueClass{Line: Line{d.Target, d.Pool()}, Rule: d.rule(), Keyed: d.mayQueue, Follows: d.follows, Retries: d.retries, Irregular: d.irregular}
}

// QueueClass returns the class of a queued job.
func (e *Entry) QueueClass() QueueClass {
	return QueueClass{Line: Line{e.Target, e.Pool}, Rule: e.holdingRule(), Keyed: e.mayQueue(), Follows: e.Follows, Retries: e.retries, Irregular: e.irregular}
}

// Backlog has the jobs of one class whose time has come. It is valid until the state changes.
type Backlog struct {
	QueueClass
	Count int // at least 1

	jobs *dueList
}

// Oldest returns the job that has been due longest.
func (b Backlog) Oldest() *Due { return b.jobs.blocks[0][0] }

// Spaced divides the backlog into 1 to Count parts of equal size. It visits the oldest job of each, with the size of its part.
func (b Backlog) Spaced(parts int) iter.Seq2[*Due, int] {
	return func(yield func(*Due, int) bool) {
		blocks := b.jobs.blocks
		position := 0 // from the beginning of blocks

		for n := range parts {
			for position >= len(blocks[0]) {
				position -= len(blocks[0])
				blocks = blocks[1:]
			}

			size := (n+1)*b.Count/parts - n*b.Count/parts
			if !yield(blocks[0][position], size) {
				return
			}
			position += size
		}
	}
}

// Backlogs visits the classes that have due jobs, on any node. It reads neither the jobs nor the store.
func (s *State) Backlogs(now eventlog.Time) iter.Seq[Backlog] {
	return func(yield func(Backlog) bool) {
		for class, jobs := range s.due.byClass {
			count := jobs.countDue(now)
			if count > 0 && !yield(Backlog{QueueClass: class, Count: count, jobs: jobs}) {
				return
			}
		}
	}
}

// HasAllDue is false while LoadDue has yet to read some due jobs, which Backlogs then leaves out.
func (s *State) HasAllDue(now eventlog.Time) bool { return s.due.stored > now }

// blockMax bounds a block of a dueList. A change moves up to one block, and a count visits each block.
const blockMax = 256

// dueList has jobs in the order of their due times. It tells how many are due without a visit to each.
type dueList struct {
	blocks [][]*Due // Invariant: none is empty
}

func compareDue(a, b *Due) int {
	if order := cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.arrival, b.arrival)); order != 0 {
		return order
	}
	return strings.Compare(a.ID, b.ID)
}

// find returns where a job is or belongs. The list must have a block.
func (l *dueList) find(d *Due) (block, position int) {
	last := len(l.blocks) - 1
	end := len(l.blocks[last]) - 1

	switch { // most jobs leave at the front, and join at the end
	case l.blocks[0][0] == d:
		return 0, 0
	case compareDue(l.blocks[last][end], d) < 0:
		return last, end + 1
	}

	block = sort.Search(last, func(n int) bool { return compareDue(l.blocks[n+1][0], d) > 0 })
	position, _ = slices.BinarySearchFunc(l.blocks[block], d, compareDue)
	return block, position
}

func (l *dueList) add(d *Due) {
	if len(l.blocks) == 0 {
		l.blocks = [][]*Due{{d}}
		return
	}

	n, position := l.find(d)
	if position == blockMax { // jobs that come in order fill their blocks
		l.blocks = slices.Insert(l.blocks, n+1, []*Due{d})
		return
	}

	block := slices.Insert(l.blocks[n], position, d)
	l.blocks[n] = block
	if len(block) > blockMax {
		l.blocks[n] = slices.Clone(block[:blockMax/2])
		l.blocks = slices.Insert(l.blocks, n+1, slices.Clone(block[blockMax/2:]))
	}
}

func (l *dueList) remove(d *Due) {
	n, position := l.find(d)

	l.blocks[n] = slices.Delete(l.blocks[n], position, position+1)
	if len(l.blocks[n]) == 0 {
		l.blocks = slices.Delete(l.blocks, n, n+1)
	}
}

func (l *dueList) countDue(now eventlog.Time) (count int) {
	for _, block := range l.blocks {
		if block[len(block)-1].At > now {
			return count + sort.Search(len(block), func(n int) bool { return block[n].At > now })
		}
		count += len(block)
	}
	return count
}

func (x *dueIndex) addToClass(d *Due) {
	class := d.class()

	jobs := x.byClass[class]
	if jobs == nil {
		jobs = new(dueList)
		x.byClass[class] = jobs
	}
	jobs.add(d)
}

func (x *dueIndex) removeFromClass(d *Due) {
	class := d.class()

	jobs := x.byClass[class]
	jobs.remove(d)
	if len(jobs.blocks) == 0 {
		delete(x.byClass, class)
	}
}

// Flow counts what has happened to the jobs of a line.
type Flow struct {
	Left  int // jobs that have left the backlog, as by a claim or a cancel. A hand-back takes one off
	Ended int // attempts
}

// TakeFlows returns the flows since the last call. They are no part of the stored state.
func (s *State) TakeFlows() map[Line]Flow {
	flows := s.flows
	s.flows = map[Line]Flow{}
	return flows
}

// flowPoint is where a job stands at the time of an event.
type flowPoint struct {
	line         Line
	due, running bool
}

func flowPointOf(job *Job, at eventlog.Time) flowPoint {
	return flowPoint{line: Line{job.Target, job.Live.Pool}, due: job.Status == Queued && job.Live.Due <= at, running: job.Status == Processing}
}

// noteFlow follows an event of a job.
func (s *State) noteFlow(before flowPoint, job *Job, e *eventlog.Event) {
	now := flowPointOf(job, e.Time)
	if now == before || !before.due && !before.running {
		return
	}

	flow := s.flows[before.line]
	switch interrupted, is := e.Data.(*eventlog.Interrupted); {
	case before.due:
		flow.Left++
	case is && interrupted.Unstarted:
		flow.Left--
	default:
		flow.Ended++
	}
	s.flows[before.line] = flow
}
