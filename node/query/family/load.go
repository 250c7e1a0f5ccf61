package family

import (
	"iter"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// visit has what the search still needs of a job that it has found.
type visit struct {
	*member
	children iter.Seq[string]
}

// load finds the relatives of a job: its ancestors, and then the others by their distance. So a limit cuts off the farthest.
func (t *tree) load(job *projection.Job) *member {
	queue := []visit{t.add(job, 0)}
	start := queue[0].member

	for last := start; last.parentID != ""; last = queue[len(queue)-1].member {
		parent, isNew := t.read(last.parentID, last)
		if !isNew {
			break
		}
		queue = append(queue, parent)
	}

	searched := map[string]bool{} // groups
	for ; len(queue) > 0 && !t.gaps[gapSize]; queue = queue[1:] {
		from := queue[0]
		follow := func(id string) bool {
			if relative, isNew := t.read(id, from.member); isNew {
				queue = append(queue, relative)
			}
			return !t.gaps[gapSize]
		}

		if from.parentID != "" {
			follow(from.parentID)
		}
		from.children(follow)

		// Only a group ties together the messages that a client has sent.
		for _, group := range from.place.Groups {
			if !searched[group] && t.jobs[from.parentID] == nil {
				searched[group] = true
				t.InCanvas(group)(follow)
			}
		}
	}
	return start
}

// read adds the relative with the id of a run or an item, unless it is known or has to be left out.
func (t *tree) read(id string, of *member) (relative visit, isNew bool) {
	if t.jobs[eventlog.RunOfItem(id)] != nil {
		return visit{}, false
	}
	if len(t.jobs) >= api.LineageJobsMax || t.IsLate() {
		t.gaps[gapSize] = true
		return visit{}, false
	}

	switch job := t.JobOf(id); {
	case job == nil:
		t.gaps[gapPruned] = true
	case !t.Allows(job):
		t.gaps[gapToken] = true
	case of.distance >= api.LineageDistanceMax:
		t.gaps[gapDistance] = true
	default:
		return t.add(job, of.distance+1), true
	}
	return visit{}, false
}

func (t *tree) add(job *projection.Job, distance int) visit {
	m := memberOf(job, t.Tasks[job.Target])
	m.distance = distance

	t.jobs[job.RunID()] = m
	t.loaded = append(t.loaded, m)

	// Pruning leaves no trace of a child, so only the age tells that one may be gone.
	if t.mayHaveLost(m) && (job.FirstClaimed != 0 && job.FirstClaimed < t.Begins.Time || len(m.place.Groups) > 0) {
		t.gaps[gapPruned] = true
	}
	return visit{m, t.Children(job)}
}

func (t *tree) mayHaveLost(m *member) bool {
	return t.Begins.Seq != 0 && m.span.created < t.Begins.Time
}

// JobOf finds a job by the id of its run or its item. It returns nil for an unknown or a pruned one.
func (s Source) JobOf(id string) *projection.Job {
	job := s.Job(id)
	if job == nil {
		job = s.Job(eventlog.ItemOfRun(id))
	}

	if job == nil || s.Begins.Ended(job) {
		return nil
	}
	return job
}

// Allows reports whether the caller may see a job.
func (s Source) Allows(job *projection.Job) bool { return s.Allowed.Has(job.Target, job.Runner) }
