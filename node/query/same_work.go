package query

import (
	"context"
	"slices"

	"github.com/belfryhq/belfry/node/internal/samework"
	"github.com/belfryhq/belfry/projection"
)

// successorSearchesMax bounds the runs whose successors one query looks for. A search reads several rows, and an overview
// must stay quick after 100,000 reruns have failed. Further runs stay listed, and run.retry_many checks each before its rerun.
const successorSearchesMax = 500

// successors finds the runs that count in place of others, for one query.
type successors struct {
	runs     samework.Runs
	searches int
}

func (v *snapshot) successors() *successors { return &successors{runs: v.sameWork()} }

// of is samework.Runs.Successors for reruns and calls. Job.Repeated tells of the successors of other runs.
func (s *successors) of(e *projection.Entry) []*projection.Job {
	if e.RetryOf == "" && e.Caller == "" || s.searches == successorSearchesMax {
		return nil
	}

	s.searches++
	job := s.runs.Get(e.RunID())
	if job == nil {
		return nil
	}
	return s.runs.Successors(job)
}

// resolve reports whether a successor has failed in place of a run, or began after its failure and has completed.
func (s *successors) resolve(failed *projection.Entry) bool {
	return slices.ContainsFunc(s.of(failed), func(job *projection.Job) bool {
		return job.Status == projection.Failed || job.Status == projection.Completed && job.BeganAfter(failed.End())
	})
}

// Superseded returns the ids of the selected runs that have a successor now. Give at most 500.
func (rd *Reader) Superseded(ctx context.Context, by Caller, selected []Selected) (map[string]bool, error) {
	var ids []string
	for _, run := range selected {
		if run.isRerunOrCall {
			ids = append(ids, run.ID)
		}
	}

	superseded := map[string]bool{}
	if len(ids) == 0 {
		return superseded, nil
	}

	err := rd.query(ctx, by, func(v *snapshot) {
		others := v.successors()
		for e := range v.withIDs(ids) {
			superseded[e.ID] = len(others.of(e)) > 0
		}
	})
	return superseded, err
}

// sameWork caches lists, which the calls of a step and the reruns of a run share.
func (v *snapshot) sameWork() samework.Runs {
	lists := map[projection.Scope][]*projection.Job{}
	list := func(scope projection.Scope) []*projection.Job {
		jobs, known := lists[scope]
		if !known {
			for e := range v.all(selection{runs: true, scope: &scope}) {
				jobs = append(jobs, v.Job(e.ID))
			}
			if len(jobs) != 1 { // a chain of single reruns is not shared, and its data would fill the memory
				lists[scope] = jobs
			}
		}
		return jobs
	}

	return samework.Runs{
		Get:    v.keptRun,
		Reruns: func(run string) []*projection.Job { return list(projection.OfRetry(run)) },
		Calls:  func(run string) []*projection.Job { return list(projection.OfCaller(run)) },
	}
}
