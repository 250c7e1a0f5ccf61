package projection

import (
	"hash/crc32"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// EffectiveFunction is FunctionOf as an executor gets it for an open job: with the job's draft, or with the version in which
// the job has begun. Such a version has today's settings, and also the names of its own env.
func (s *State) EffectiveFunction(job *Job) *Function {
	f := s.FunctionOf(job)
	switch {
	case f == nil:
		return nil
	case job.Live.Draft != nil:
		return withDraft(f, job.Live.Draft)
	case !job.HasSteps() || job.Pinned() == f.Version:
		return f
	}

	old := s.Version(f.ID, job.Pinned())

	pinned := *f
	pinned.Version = old.Version
	pinned.Code = old.Code
	pinned.Files = old.Files
	pinned.Lock = old.Lock
	if f.HadOtherEnv {
		pinned.Env = withOptionalEnv(f.Env, old.Env) // the run may be past the step that needed a deleted value
	}
	return &pinned
}

// withDraft returns f if draft is nil.
//
// Executors cache code and report missing packages by version. So a draft gets a negative one, which no saved code has, and
// drafts share it only with those that have the same lock. Each attempt carries its draft.
func withDraft(f *Function, draft *eventlog.Draft) *Function {
	if draft == nil {
		return f
	}

	drafted := *f
	if draft.Settings != nil {
		drafted.FunctionSpec = *draft.Settings
		drafted.Pool = f.Pool // all runs of a function share one queue
		drafted.Slots = f.Slots
	}

	drafted.Version = eventlog.DraftVersion - int(crc32.ChecksumIEEE([]byte(draft.Lock))>>1)
	drafted.Code = draft.Code
	drafted.Files = draft.Files
	drafted.Lock = draft.Lock
	drafted.Isolation = eventlog.IsolationFresh // live runs must not meet what a draft leaves in a process
	drafted.KeepWorker = false
	drafted.RunsPerWorker = min(drafted.RunsPerWorker, 1)
	return &drafted
}

// separation is among how many workers the runs of a lost worker are divided. One of 1,000 is alone after three losses.
const separation = 10

// RunsPerWorker is how many runs may share the worker of the job's next attempt. f is its EffectiveFunction. It returns 0 for an
// ordinary attempt: a run that got its steps before the function got the setting continues without it.
func (job *Job) RunsPerWorker(f *Function) int {
	if f.RunsPerWorker == 0 || job.HasSteps() || job.Progress().Steps > 0 {
		return 0
	}

	if r := job.Live.Run; r != nil && r.LostAmong != 0 {
		return min(f.RunsPerWorker, (r.LostAmong+separation-1)/separation)
	}
	return f.RunsPerWorker
}

// EarlierEnv returns the entries in the env of the earlier versions in which open runs continue, by the function's id.
func (s *State) EarlierEnv() map[string][]string {
	byFunction := map[string][]string{}
	for key := range s.pins.inMemory() {
		p := parsePin(key)
		f := s.FunctionByRef(p.target, true)
		if f == nil || !f.HadOtherEnv || p.version == f.Version {
			continue
		}

		entries := slices.Concat(byFunction[f.ID], s.Version(f.ID, p.version).Env)
		slices.Sort(entries)
		byFunction[f.ID] = slices.Compact(entries)
	}
	return byFunction
}
