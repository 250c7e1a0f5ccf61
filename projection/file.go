package projection

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection/work"
)

// File is a file that a run has attached. It stays in the run's row after its bytes have expired.
type File struct {
	eventlog.File
	Attempt  int           `json:"attempt"`
	Attached eventlog.Time `json:"attached"`
}

// File returns a file of the job, which is read-only, or nil. Live must be set.
func (job *Job) File(id string) *File {
	n := slices.IndexFunc(job.Live.Files, func(f File) bool { return f.ID == id })
	if n < 0 {
		return nil
	}
	return &job.Live.Files[n]
}

func (job *Job) fileAttached(e *eventlog.Event, d *eventlog.FileAttached) {
	job.Live.Files = append(slices.Clip(job.Live.Files), File{File: d.File, Attempt: d.Attempts(), Attached: e.Time})
}

// IsWorkOpen reports whether the work with this id has an unfinished run. Its first run may be pruned.
func (s *State) IsWorkOpen(id string) bool {
	row := s.storedWork(id)
	if trigger, at := work.DueTime(id); trigger != "" {
		row = s.DueWork(trigger, at)
	} else if first := s.Run(id); first != nil {
		row = s.Work(first)
	}
	return row.Open().ID != ""
}
