package scheduler

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// checkLevel refuses events of a type that some member cannot read yet.
func (d *decider) checkLevel(events []eventlog.Event) error {
	level, old := d.cfg.EventLevel()
	if level >= eventlog.Schema() {
		return nil // outside of an upgrade, no event is looked at
	}
	for n := range events {
		if events[n].Type().Level() > level {
			return errUpgradePending(old)
		}
	}
	return nil
}

// CheckRelease returns upgrade_pending if another member runs a release with newer events than this node does. That
// release may have verbs that this node lacks.
func (s *Scheduler) CheckRelease() error {
	if _, old := s.decider.cfg.EventLevel(); slices.Contains(old, s.decider.cfg.Node) {
		return errUpgradePending(old)
	}
	return nil
}

func errUpgradePending(old []string) error {
	return api.Errorf(api.UpgradePending, "", "the request needs a newer release on all nodes, and these are older or down: %s: upgrade and start them, or remove them; nothing was stored", strings.Join(old, ", "))
}
