package query

import (
	"context"
	"fmt"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

const (
	// comparedRuns is how many of a function's newest completed runs show how long its attempts may take.
	comparedRuns = 100
	// firstRunPatience is how many times overdue_after a run may take if no run has completed before: an hour by default.
	firstRunPatience = 12
)

// seemsHung tells a hung run from a slow one. longestMS is the duration of the slowest comparable run, or 0 if there is none.
func (s *survey) seemsHung(began eventlog.Time, longestMS int64) bool {
	patience := s.now - s.overdue
	if longestMS == 0 {
		patience *= firstRunPatience
	}
	return s.now-began >= max(patience, 2*eventlog.Time(longestMS))
}

// concurrency names the concurrency of a limit, or of one of its groups.
type concurrency struct {
	reason       api.HeldReason
	limit, group string
}

// openAttempt counts against the concurrency of a limit, and against that of a group.
type openAttempt struct {
	job, run, target string // ids
	limit, group     string
	claimed          eventlog.Time
}

// findHung fills s.hung.
func (s *survey) findHung(ctx context.Context) error {
	var attempts []openAttempt
	if err := s.reader.scheduler.Look(func(st *projection.State) { attempts = limitedAttempts(st) }); err != nil {
		return err
	}

	longest := map[string]int64{} // by function
	err := s.scan(ctx, func(v *snapshot) {
		for _, a := range attempts {
			if _, known := longest[a.target]; !known && a.claimed <= s.overdue {
				longest[a.target] = v.longestRunMS(a.target)
			}
		}
	})

	s.hung = map[concurrency]openAttempt{}
	var draining []concurrency
	for _, a := range attempts {
		for _, c := range []concurrency{{api.HeldConcurrency, a.limit, ""}, {api.HeldGroupConcurrency, a.limit, a.group}} {
			switch oldest, known := s.hung[c]; {
			case !s.seemsHung(a.claimed, longest[a.target]):
				draining = append(draining, c)
			case !known, a.claimed < oldest.claimed, a.claimed == oldest.claimed && a.job < oldest.job:
				s.hung[c] = a
			}
		}
	}

	for _, c := range draining {
		delete(s.hung, c)
	}
	return err
}

func limitedAttempts(st *projection.State) (all []openAttempt) {
	st.OpenClaims(func(job *projection.Job) {
		if l := st.LimitOf(job.Target); l != nil {
			all = append(all, openAttempt{
				job: job.ID, run: job.RunID(), target: job.Target, limit: l.ID, group: st.GroupOf(l, job.ID), claimed: job.Live.Run.Claimed,
			})
		}
	})
	return all
}

// longestRunMS is how long the code of a function has recently taken at most; 0 if history has no completed run.
func (v *snapshot) longestRunMS(function string) (longest int64) {
	read := 0
	for _, e := range v.newestFirst(selection{runs: true, target: function}.only(projection.Completed), projection.Cursor{}) {
		longest = max(longest, int64(e.Took))

		read++
		if read == comparedRuns {
			break
		}
	}
	return longest
}

// explainConcurrency is explainHeld for a concurrency. It returns nil while the backlog drains.
func (s *survey) explainConcurrency(held *api.Held) *api.Attention {
	a := &api.Attention{Reason: string(held.Reason), Limit: held.Limit}
	full := concurrency{reason: held.Reason, limit: held.Limit.ID}
	subject := "the limit"
	if held.Reason == api.HeldGroupConcurrency {
		a.Group = held.Group
		full.group = *held.Group
		subject = "a group of the limit"
	}

	oldest, isHung := s.hung[full]
	if !isHung {
		return nil
	}

	a.BlockedBy = oldest.job
	a.Message = fmt.Sprintf("%s %q is full, and %s has been running since %v and may hang; let it finish, raise the concurrency%s",
		subject, held.Limit.Name, oldest.run, oldest.claimed, orCancel)
	a.Remedy = "belfry run cancel " + oldest.run
	return a
}
