package leader

import "time"

// FellSilent returns the members whose heartbeats have ended within a period, without a planned stop. A member that this node
// has never heard counts as silent since this node's start.
func (k *Keeper) FellSilent(within time.Duration) (names []string) {
	for name := range k.cfg.Agreement.State().Members {
		last, alive, _ := k.nodes.lookUp(name)
		if last.at.IsZero() {
			last.at = k.nodes.started
		}

		if !alive && !last.Leaving && time.Since(last.at) < within {
			names = append(names, name)
		}
	}
	return names
}
