package projection

import (
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

// Expires is the last moment at which a job may begin; 0 if it has begun, or has no start_within. An attempt that was handed
// back before its code started is no beginning.
func (job *Job) Expires() eventlog.Time {
	switch l := job.Live; {
	case job.FirstClaimed != 0:
		return l.Run.Expires
	case l.StartWithin == 0:
		return 0
	default:
		return l.Due + eventlog.Time(time.Duration(l.StartWithin).Milliseconds())
	}
}

// Expires says that the job must begin within its start_within.
func (d *Due) Expires() bool { return d.expiry != nil }

// expiry is the entry of a queued job in the index of those that expire. It stays there while a limit or a rule holds the job.
type expiry struct {
	job   string
	at    eventlog.Time // see Job.Expires
	place int32
}

func expiryOf(job string, at eventlog.Time) *expiry {
	if at == 0 {
		return nil
	}
	return &expiry{job: job, at: at}
}

func (e *expiry) due() eventlog.Time { return e.at + 1 }
func (e *expiry) id() string         { return e.job }
func (e *expiry) rank() uint64       { return 0 }
func (e *expiry) slot() *int32       { return &e.place }

// TakeExpired returns the id of a job that has not begun in time, or "". The caller must cancel it.
func (s *State) TakeExpired(now eventlog.Time) string {
	if e, any := s.due.expiries.take(now); any {
		return e.job
	}
	return ""
}
