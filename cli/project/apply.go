package project

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/belfryhq/belfry/node/api"
)

const (
	// requestsAtOnce lets Belfry store several writes with one fsync, and keeps the checks of code from waiting long for each other.
	requestsAtOnce = 8
	// attemptsMax bounds how often apply begins anew because others have changed records meanwhile.
	attemptsMax = 10
)

// Options say what apply may do.
type Options struct {
	DryRun    bool // it only checks
	Prune     bool // it deletes records that are gone from the files
	Overwrite bool // the files win over changes that were made by hand, except over a pause
	// ReleasePaused allows changes that take a function out of the pause of a limit.
	ReleasePaused bool
	// Progress is called after each request, by one goroutine at a time. It may be nil.
	Progress func(doing string, done, all int)
}

// Result is what apply has done, or would do. After an error it has what was written before.
type Result struct {
	Project   string    `json:"project"`
	Changes   []*Change `json:"changes"`
	Unchanged int       `json:"unchanged"`
}

// Apply makes Belfry agree with the project. It checks all before it writes, and returns what it refuses as Faults. Its writes are
// not atomic: another Apply finishes one that was interrupted.
func (p *Project) Apply(ctx context.Context, belfry Belfry, options Options) (Result, error) {
	a := &applier{project: p, belfry: belfry, options: options}
	var seen string
	var failure error
	for attempt := range attemptsMax {
		rs, err := readRecords(ctx, belfry)
		if err != nil {
			return a.result(), err
		}
		if attempt > 0 && rs.fingerprint() == seen {
			break
		}
		if seen, failure = rs.fingerprint(), a.attempt(ctx, rs); !mayBeStale(failure) {
			break
		}
	}
	return a.result(), failure
}

// mayBeStale says that a change of others since the records were read may have caused an error.
func mayBeStale(err error) bool {
	faults, _ := errors.AsType[Faults](err)
	return slices.ContainsFunc(faults, func(f Fault) bool {
		return f.Code == api.Conflict || f.Code == api.AlreadyExists || f.Code == api.NotFound
	})
}

type applier struct {
	project *Project
	belfry  Belfry
	options Options

	mu   sync.Mutex
	done []*Change // in all attempts
	kept []*Change // in the last one
}

func (a *applier) result() Result {
	r := Result{Project: a.project.Name, Changes: []*Change{}, Unchanged: len(a.project.entries)}
	listed := map[string]bool{}
	for _, c := range slices.Concat(a.done, a.kept) {
		if !listed[c.ID] {
			if r.Changes, listed[c.ID] = append(r.Changes, c), true; c.Action != Delete {
				r.Unchanged--
			}
		}
	}
	slices.SortStableFunc(r.Changes, func(a, b *Change) int {
		return cmp.Or(cmp.Compare(slices.Index(api.Ownable(), a.Kind), slices.Index(api.Ownable(), b.Kind)), cmp.Compare(a.Name, b.Name))
	})
	return r
}

func (a *applier) attempt(ctx context.Context, rs *records) error {
	m := newPairing(a.project, rs)
	m.faults = append(m.faults, a.project.unlocked...)
	for _, f := range a.project.Functions() {
		if f.StaleLock() {
			m.faults = append(m.faults, faultf(f.LockFile, 0, api.Invalid, "%s names no dependencies any more: run belfry lock, which removes this file", f.File))
		}
	}
	if err := m.faults.orNil(); err != nil {
		return err
	}
	var changes, kept []*Change
	for _, x := range m.pairs {
		if c := x.compare(a.project.Name, a.options.Overwrite); c != nil && c.Action == Keep {
			kept = append(kept, c)
		} else if c != nil {
			changes = append(changes, c)
		}
	}
	var faults Faults
	for _, r := range rs.all {
		if m.gone(r) && a.options.Prune {
			changes = append(changes, deletion(r))
			if !a.options.Overwrite {
				faults = append(faults, lostByDeletion(r, m)...)
			}
		} else if m.gone(r) {
			faults = append(faults, faultf(r.Applied.File, 0, api.Conflict, `%v is gone from the files: delete it with --prune; if it has a new name, add was = %q there`, r, r.Name))
		}
	}
	refused, err := a.each(ctx, "checking", changes, func(c *Change) error { return c.try(ctx, a.belfry, m) })
	if err = cmp.Or(err, append(faults, refused...).orNil()); err != nil {
		return err
	}
	if err := checkPauses(changes, rs, a.options.ReleasePaused).orNil(); err != nil {
		return err
	}
	waves, err := inWaves(changes, rs)
	if err != nil {
		return err
	}
	if a.kept = kept; a.options.DryRun {
		for _, c := range changes {
			if a.done = append(a.done, c); c.after != nil {
				c.warn(c.after.Note)
			}
		}
		return nil
	}
	for _, wave := range waves {
		refused, err := a.each(ctx, "writing", wave, func(c *Change) error { return a.write(ctx, c) })
		if err = cmp.Or(err, refused.orNil()); err != nil {
			return err
		}
	}
	return nil
}

func (a *applier) write(ctx context.Context, c *Change) error {
	if c.endsTimedPause { // first, since the next apply would not know of it after the update
		answer, err := a.belfry.Ask(ctx, string(c.Kind), "pause", api.Pause{ID: c.ID, IfRevision: &c.before.Revision})
		if err != nil {
			return c.refusal(err)
		}
		paused, err := decodeRecord(c.Kind, answer)
		if err != nil {
			return err
		}
		c.request["if_revision"] = api.JSON(paused.Revision)
	}
	answer, err := a.belfry.Ask(ctx, string(c.Kind), c.verb(), c.request)
	if err != nil {
		return c.refusal(err)
	}
	if written, err := decodeRecord(c.Kind, answer); err == nil { // it is stored, with or without a note
		c.warn(written.Note)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.done = append(a.done, c)
	return nil
}

// each calls do for several changes at once. It collects the faults, and begins no further call after another error.
func (a *applier) each(ctx context.Context, doing string, changes []*Change, do func(*Change) error) (faults Faults, failure error) {
	var mu sync.Mutex
	var workers sync.WaitGroup
	begun, done := 0, 0
	for range requestsAtOnce {
		workers.Go(func() {
			mu.Lock()
			defer mu.Unlock()
			for begun < len(changes) && failure == nil {
				c := changes[begun]
				begun++
				mu.Unlock()
				err := do(c)
				mu.Lock()
				if fault, ok := errors.AsType[Fault](err); ok {
					faults = append(faults, fault)
				} else {
					failure = cmp.Or(failure, err, ctx.Err())
				}
				if done++; a.options.Progress != nil {
					a.options.Progress(doing, done, len(changes))
				}
			}
		})
	}
	workers.Wait()
	return faults, failure
}
