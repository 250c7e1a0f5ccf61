package query

import (
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

const (
	// comparedRuns is how many of a function's newest completed runs show how long its runs may take.
	comparedRuns = 100
	// firstRunPatience is how many times overdue_after a run may wait if no run has completed before: an hour by default.
	firstRunPatience = 12
)

// durations says how long the recent runs of a function took at most. It is zero if history has no completed run.
type durations struct {
	codeMS  int64
	totalMS int64 // from the first claim to the end, with all waits
}

// readDurations adds functions and automations to s.usual.
func (s *survey) readDurations(ctx context.Context, targets []string) error {
	if len(targets) == 0 {
		return nil
	}

	return s.scan(ctx, func(v *snapshot) {
		for _, target := range targets {
			if _, known := s.usual[target]; known {
				continue
			}
			if longest := v.durationsOf(target); !v.expired {
				s.usual[target] = longest
			}
		}
	})
}

func (v *snapshot) durationsOf(target string) (longest durations) {
	read := 0
	for _, e := range v.newestFirst(selection{runs: true, target: target}.only(projection.Completed), projection.Cursor{}) {
		longest.codeMS = max(longest.codeMS, int64(e.Took))
		longest.totalMS = max(longest.totalMS, int64(e.Modified-e.FirstClaimed), 1)

		read++
		if read == comparedRuns {
			break
		}
	}
	return longest
}

// exceeds says that a run takes much longer than the slowest comparable one. It is false if there is none, and longestMS is 0.
func (s *survey) exceeds(began eventlog.Time, longestMS int64) bool {
	return longestMS > 0 && began <= s.overdue && s.now-began >= 2*eventlog.Time(longestMS)
}

// runsTooLong is exceeds for an attempt. With neither a comparable run nor a timeout, it could keep its slot unnoticed.
func (s *survey) runsTooLong(a openAttempt) bool {
	usual, known := s.usual[a.target]
	if known && usual.codeMS == 0 && a.endless {
		return s.now-a.claimed >= firstRunPatience*(s.now-s.overdue)
	}
	return s.exceeds(a.claimed, usual.codeMS)
}

// outlastsPatience replaces exceeds for a waiting run that has no comparable one.
func (s *survey) outlastsPatience(job *projection.Job) bool {
	return s.now-job.FirstClaimed >= firstRunPatience*(s.now-s.overdue)
}

// seemsHung decides whether a remedy may cancel an open job. Call readDurations first.
func (s *survey) seemsHung(job *projection.Job) bool {
	usual, known := s.usual[job.Target]

	switch {
	case job.Status == projection.Processing:
		return s.runsTooLong(attemptOf(job))
	case !known, job.Waiting() == nil, job.Live.Due <= s.now:
		return false
	case usual.totalMS > 0:
		return s.exceeds(job.FirstClaimed, usual.totalMS)
	}

	// A first run ends by its timeout, or by that of its wait. Only this wait may last forever.
	return job.WaitsWithoutEnd() && len(job.Waiting().Signals) > 0 && s.outlastsPatience(job)
}
