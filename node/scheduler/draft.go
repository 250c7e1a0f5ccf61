package scheduler

import (
	"hash/crc32"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// withDraft returns the function as a job's executor sees it: with the job's draft, if it has one.
//
// Executors cache code and report missing packages by version. So a draft gets a negative one, which no saved code has, and
// drafts share it only with those that have the same lock. Each attempt carries its draft: see lacksCode.
func withDraft(f *projection.Function, job *projection.Job) *projection.Function {
	draft := job.Live.Draft
	if draft == nil {
		return f
	}

	drafted := *f
	drafted.Version = eventlog.DraftVersion - int(crc32.ChecksumIEEE([]byte(draft.Lock))>>1)
	drafted.Code = draft.Code
	drafted.Files = draft.Files
	drafted.Lock = draft.Lock
	drafted.Isolation = eventlog.IsolationFresh // live runs must not meet what a draft leaves in a process
	drafted.KeepWorker = false
	return &drafted
}

func isDraft(f *projection.Function) bool { return f.Version <= eventlog.DraftVersion }
