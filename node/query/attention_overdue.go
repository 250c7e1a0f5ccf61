package query

import (
	"context"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

const (
	// exactMax is how many overdue runs a survey examines one by one. Each takes a few reads of the store.
	exactMax = 5000
	// Beyond exactMax, a sample stands for at most 1/sampleShare of the runs before it, and 1/classShare of those in its
	// class. So a million runs take 2,600 more samples, and a small class is still counted exactly.
	sampleShare = 500
	classShare  = 10
)

// class is what the index rows of some overdue runs have in common.
type class struct {
	target, rule, pool             string
	keyed, follows, steps, snoozed bool
}

// sample stands for consecutive overdue runs of one class.
type sample struct {
	first, last string // ids; last replaces first if that has left the queue since the snapshot
	since       eventlog.Time
	count       int
	mixed       bool // the runs may wait for different reasons
	keyed       bool // they may wait in the queue of a key
}

// isEstimate says that some of the runs may wait for another reason than the one that is examined.
func (s *sample) isEstimate() bool { return s.mixed && s.count > 1 }

// sampler bounds how many runs of a backlog are read. A class whose runs all wait for the same reason needs one sample.
type sampler struct {
	grouped map[string]bool // the functions whose limit has groups, or whose task has several versions
	queues  bool            // some rule has one_at_a_time
	classes map[class]*sampled
	samples []*sample
	mixed   int // runs in mixed samples
}

// sampled is the progress within one class.
type sampled struct {
	newest *sample
	runs   int
}

func newSampler(p *present) *sampler {
	st := p.state
	s := &sampler{grouped: map[string]bool{}, classes: map[class]*sampled{}}
	for _, r := range st.Records(eventlog.EntityLimit) {
		l := r.(*projection.Limit)
		for _, f := range l.Functions {
			s.grouped[f.ID] = l.GroupBy != ""
		}
	}
	for _, r := range st.Records(eventlog.EntityFunction) {
		if f := r.(*projection.Function); p.live.HasVersions(f) {
			s.grouped[f.ID] = true
		}
	}
	for _, r := range st.Rules() {
		s.queues = s.queues || r.OneAtATime
	}
	return s
}

// add takes the runs of a class from the oldest to the newest.
func (s *sampler) add(c class, id string, since eventlog.Time) {
	of := s.classes[c]
	if of == nil {
		of = new(sampled)
		s.classes[c] = of
	}

	if of.newest == nil || s.isFull(of) {
		// Runs with steps keep their version, and so their packages.
		of.newest = &sample{first: id, since: since, keyed: c.keyed, mixed: c.steps || c.snoozed || s.grouped[c.target] || c.keyed && (c.follows || s.queues)}
		s.samples = append(s.samples, of.newest)
	}

	of.runs++
	of.newest.count++
	of.newest.last = id
	if of.newest.mixed {
		s.mixed++
	}
}

func (s *sampler) isFull(of *sampled) bool {
	return of.newest.mixed && (s.mixed < exactMax || of.newest.count >= min(s.mixed/sampleShare, of.runs/classShare))
}

// findOverdue lists the overdue runs that are blocked, by function and cause.
func (s *survey) findOverdue(ctx context.Context) error {
	var runs *sampler
	if err := s.reader.scheduler.Look(func(st *projection.State) { runs = newSampler(s.reader.present(st)) }); err != nil {
		return err
	}
	for _, sampleIndex := range []func(*snapshot, *sampler){s.sampleOverdue, s.sampleSnoozed} {
		if err := s.scan(ctx, func(v *snapshot) { sampleIndex(v, runs) }); err != nil {
			return err
		}
	}

	s.incomplete = s.incomplete || slices.ContainsFunc(runs.samples, (*sample).isEstimate)

	if err := s.readDurationsOfHeads(ctx, runs.samples); err != nil {
		return err
	}

	entries := map[overdueKey]*api.Attention{}
	err := inPortions(ctx, s, runs.samples, func(p *present, of *sample) { s.countBlocked(p, of, entries) })

	for _, a := range entries {
		a.Message = fmt.Sprintf("%s of %q cannot start: %s", plural(a.Count, "run"), a.Function.Name+a.Automation.Name, a.Message)
		if a.Estimated {
			a.Message = "about " + a.Message
		}
		s.found = append(s.found, *a)
	}
	return err
}

// readDurationsOfHeads is readDurations for the runs at the heads of the samples' keys.
func (s *survey) readDurationsOfHeads(ctx context.Context, samples []*sample) error {
	var targets []string
	err := inPortions(ctx, s, samples, func(p *present, of *sample) {
		if !of.keyed {
			return
		}
		if head := headOfKey(p, p.held(of.first, api.Queued)); head != nil {
			targets = append(targets, head.Target)
		}
	})
	if err != nil {
		return err
	}
	return s.readDurations(ctx, targets)
}

func (s *survey) sampleOverdue(v *snapshot, runs *sampler) {
	for due, of := range v.DueBy(s.overdue) {
		if v.isLate() {
			return
		}
		runs.add(class{target: of.Target, rule: of.Rule, pool: of.Pool, keyed: of.Keyed, follows: of.Follows, steps: of.Steps}, due.ID, due.Time)
	}
}

func (s *survey) sampleSnoozed(v *snapshot, runs *sampler) {
	for since, e := range v.SnoozedBy(s.overdue) {
		if v.isLate() {
			return
		}
		if e.Due > s.overdue { // else DueBy has visited it
			runs.add(class{target: e.Target, snoozed: true}, e.ID, since)
		}
	}
}

// overdueKey tells the entries of overdue runs apart.
type overdueKey struct {
	target, pool, reason, rule, limit, group string
	grouped                                  bool
}

// countBlocked adds a sample to its entry, if its runs are blocked.
func (s *survey) countBlocked(p *present, of *sample, entries map[overdueKey]*api.Attention) {
	job := p.state.Job(of.first)
	if job == nil || job.Status != projection.Queued {
		job = p.state.Job(of.last)
	}

	cause := s.causeOf(p, job)
	if cause == nil {
		return
	}

	key := overdueKey{target: job.Target, reason: cause.Reason, rule: cause.Rule.ID, limit: cause.Limit.ID, grouped: cause.Group != nil}
	if key.grouped {
		key.group = *cause.Group
	}
	if reason := api.HeldReason(cause.Reason); reason == api.HeldNoExecutor || reason == api.HeldDrained {
		key.pool = poolOf(job, p.state.FunctionOf(job))
	}

	a := entries[key]
	if a == nil {
		a = cause
		a.Kind = api.AttentionOverdue
		a.Function, a.Automation = record.Target(p.state, job.Target)
		a.Since = of.since
		entries[key] = a
	}

	a.Count += of.count
	a.Since = min(a.Since, of.since)
	a.Estimated = a.Estimated || of.isEstimate()
}
