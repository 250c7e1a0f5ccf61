package service

import (
	"cmp"
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/packages/script"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

const (
	// recentRunsMax is how many of the newest runs one search asks for their callers. Its targets share them, but each gets
	// recentRunsMin. A run costs up to two reads of the store.
	recentRunsMax = 1000
	recentRunsMin = 20
)

// importsClient finds an import of valstorm.client.
var importsClient = regexp.MustCompile(`valstorm(\.| import .*)client`)

// codeCaller is what is known of one function's calls of one target.
type codeCaller struct {
	api.FunctionCaller
	usesClient bool // see command.Mention
}

// callKey has the ids of a caller and of its target.
type callKey struct{ caller, target string }

// callerSearch is one call of findCallers.
type callerSearch struct {
	scheduler *scheduler.Scheduler
	targets   map[string][]string // their ids, by each string that stands for them
	named     map[string][]string // the targets in each module, by its text: the functions of a project share most
	found     map[callKey]*codeCaller
}

// namesInCode lists the strings by which code reaches a function or an automation.
func namesInCode(r projection.Record) []string {
	return append([]string{r.Header().ID, r.Header().Name}, command.FormerNames(r)...)
}

// findCallers says which functions use some functions or automations: by the strings in their code, on_failure and recent runs.
// names has the strings that stand for each target, by its id. A function may be its own caller.
func findCallers(ctx context.Context, sched *scheduler.Scheduler, names map[string][]string) ([]*codeCaller, error) {
	if len(names) == 0 {
		return nil, nil
	}

	s := &callerSearch{scheduler: sched, targets: map[string][]string{}, named: map[string][]string{}, found: map[callKey]*codeCaller{}}
	for target, all := range names {
		for _, name := range all {
			s.targets[name] = append(s.targets[name], target)
		}
	}

	var functions []projection.Record
	var open map[string][]int
	err := sched.Read(ctx, func(st *projection.State) {
		functions = st.Records(eventlog.EntityFunction)
		open = st.VersionsInUse()
	})
	if err != nil {
		return nil, err
	}

	recent := map[string][]recentCall{}
	err = sched.Query(ctx, func(v *projection.Snapshot) error {
		for target := range names {
			for caller, call := range recentCalls(v, target, max(recentRunsMin, recentRunsMax/len(names))) {
				recent[caller] = append(recent[caller], call)
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}

	for _, r := range functions {
		f := r.(*projection.Function)
		if err := s.search(f, open[f.ID], recent[f.ID]); err != nil {
			return nil, err
		}

		if f.OnFailure != nil && names[f.OnFailure.ID] != nil {
			s.entry(f, f.OnFailure.ID).OnFailure = true
		}
	}

	return slices.SortedFunc(maps.Values(s.found), func(a, b *codeCaller) int {
		return cmp.Or(strings.Compare(a.Function.Name, b.Function.Name), strings.Compare(a.Target, b.Target))
	}), nil
}

// search adds the calls of one function. open has the versions of its unfinished runs.
func (s *callerSearch) search(f *projection.Function, open []int, recent []recentCall) error {
	newest := projection.Version{Code: f.Code, Files: f.Files}
	for _, target := range s.targetsIn(newest) {
		c := s.entry(f, target)
		c.InCode = true
		c.usesClient = len(open) == 0 && usesClient(newest)
	}

	for _, number := range open {
		version, err := s.version(f, number)
		if err != nil {
			return err
		}

		for _, target := range s.targetsIn(version) {
			c := s.entry(f, target)
			c.InUnfinishedRuns = true
			c.usesClient = c.usesClient || usesClient(version)
		}
	}

	for _, call := range recent {
		version, err := s.version(f, call.version)
		if err != nil {
			return err
		}

		wasRemoved := s.found[callKey{f.ID, call.target}] == nil && slices.Contains(s.targetsIn(version), call.target)
		if !wasRemoved {
			s.entry(f, call.target).LastCall = call.at
		}
	}
	return nil
}

// version holds the lock of the state for one version at a time, since each may have hundreds of KiB.
func (s *callerSearch) version(f *projection.Function, number int) (v projection.Version, _ error) {
	err := s.scheduler.Look(func(st *projection.State) { v = st.Version(f.ID, number) })
	return v, err
}

func (s *callerSearch) entry(f *projection.Function, target string) *codeCaller {
	key := callKey{f.ID, target}
	if s.found[key] == nil {
		s.found[key] = &codeCaller{FunctionCaller: api.FunctionCaller{Function: eventlog.Ref{ID: f.ID, Name: f.Name}, Target: target}}
	}
	return s.found[key]
}

// targetsIn lists the targets that a version names, each once.
func (s *callerSearch) targetsIn(v projection.Version) []string {
	targets := slices.Clone(s.targetsInModule(v.Code))
	for path, text := range v.Files {
		if strings.HasSuffix(path, ".py") {
			targets = append(targets, s.targetsInModule(text)...)
		}
	}

	slices.Sort(targets)
	return slices.Compact(targets)
}

func (s *callerSearch) targetsInModule(text string) []string {
	targets, known := s.named[text]
	if known {
		return targets
	}

	for literal := range script.Literals(text, nil) {
		targets = append(targets, s.targets[literal]...)
	}
	s.named[text] = targets
	return targets
}

func usesClient(v projection.Version) bool {
	return slices.ContainsFunc(append(slices.Collect(maps.Values(v.Files)), v.Code), importsClient.MatchString)
}

// recentCall is the last time that a function has called or scheduled a target.
type recentCall struct {
	target  string
	at      eventlog.Time
	version int // of the caller
}

// recentCalls reads the newest runs of a target. It returns the calls by the id of the calling function or automation.
func recentCalls(v *projection.Snapshot, target string, runs int) map[string]recentCall {
	calls := map[string]recentCall{}
	seen := map[string]bool{"": true}

	for e := range v.Scan(projection.Range{Order: projection.RunsByStart, Scope: projection.OfTarget(target)}) {
		if runs == 0 {
			break
		}
		runs--

		run := e.Caller
		if e.Scheduled {
			run = v.Job(e.ID).Live.ScheduledBy
		}
		if seen[run] {
			continue
		}
		seen[run] = true

		by := cmp.Or(v.Job(run), v.Job(eventlog.ItemOfRun(run))) // it may be pruned
		if by != nil && by.Live.Run != nil && by.Live.Draft == nil && e.Created > calls[by.Target].at {
			calls[by.Target] = recentCall{target: target, at: e.Created, version: cmp.Or(by.Pinned(), by.Live.Run.Version)}
		}
	}
	return calls
}
