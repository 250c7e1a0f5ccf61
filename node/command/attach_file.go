package command

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// AttachFile records a file whose bytes are stored. Only the attempt that holds the claim may. A duplicate stores nothing.
type AttachFile struct {
	By
	RunningAttempt
	File eventlog.File
}

// Target implements Command.
func (c AttachFile) Target() (eventlog.Entity, string) { return eventlog.EntityRun, c.Run }

func (c AttachFile) decide(state *projection.State) ([]eventlog.Event, error) {
	job, err := c.Job(state)
	switch {
	case err != nil:
		return nil, err
	case !isAttachmentName(c.File.Name):
		return nil, api.Errorf(api.Invalid, "name", "%s is not the name of a file: use 1 to %d bytes, without slashes or control characters", show(c.File.Name), api.RunFileNameBytesMax)
	case job.File(c.File.ID) != nil && job.File(c.File.ID).Size != c.File.Size:
		return nil, api.Errorf(api.Invalid, "size", "the file %s has the hash of one with another size: attach it with valstorm.attach", show(c.File.Name))
	case job.File(c.File.ID) != nil:
		return nil, nil
	case len(job.Live.Files) >= api.RunFilesMax:
		return nil, api.Errorf(api.TooLarge, "", "a run may attach %d files: pack them into a zip file, and attach inside a step if the run has steps", api.RunFilesMax)
	}
	return []eventlog.Event{c.jobEvent(job, &eventlog.FileAttached{RunAttempt: attemptOf(job), File: c.File})}, nil
}

// Job returns the job of the attempt, or an error unless the attempt holds its claim.
func (a RunningAttempt) Job(state *projection.State) (*projection.Job, error) {
	job := state.Run(a.Run)
	if job == nil || !openOn(job, a.Attempt, a.Executor, a.Incarnation) {
		return nil, api.Errorf(api.IllegalTransition, "", "attempt %d of %s is not running on this executor", a.Attempt, show(a.Run))
	}
	return job, nil
}

// isAttachmentName refuses names with which a download would leave its directory, or break a header.
func isAttachmentName(name string) bool {
	if name == "" || name == "." || name == ".." || len(name) > api.RunFileNameBytesMax {
		return false
	}
	return utf8.ValidString(name) && !strings.ContainsAny(name, `/\`) && !strings.ContainsFunc(name, unicode.IsControl)
}
