package python

import (
	"slices"
	"sync"

	"github.com/belfryhq/belfry/exec/wire"
)

// loopSecrets are the secrets in the data of a loopWorker's runs. Programs that those runs start print to the executor's
// log, where no run's own mask applies. It is safe for concurrent use.
type loopSecrets struct {
	mu     sync.Mutex
	open   map[*wire.RunSpec]bool // the runs in progress that have any
	ended  recentSecrets          // the pipes may still have their text
	cached *mask
}

// add takes a run that begins. It returns what to call at its end.
func (l *loopSecrets) add(spec *wire.RunSpec) (end func()) {
	if len(spec.DataSecrets) == 0 {
		return func() {}
	}

	l.mu.Lock()
	defer l.mu.Unlock()

	if l.open == nil {
		l.open = map[*wire.RunSpec]bool{}
	}
	l.open[spec] = true
	l.cached = nil

	return func() { l.end(spec) }
}

func (l *loopSecrets) end(spec *wire.RunSpec) {
	l.mu.Lock()
	defer l.mu.Unlock()

	delete(l.open, spec)
	for _, secret := range spec.DataSecrets {
		l.ended.add(secret)
	}
	l.cached = nil
}

// mask is made only when such text comes, which is rare.
func (l *loopSecrets) mask() mask {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.cached == nil {
		secrets := slices.Clone(l.ended.secrets)
		for spec := range l.open {
			secrets = append(secrets, spec.DataSecrets...)
		}

		shown, _ := masksOfInherited(secrets)
		l.cached = &shown
	}
	return *l.cached
}
