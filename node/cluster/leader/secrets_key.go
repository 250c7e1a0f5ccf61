package leader

import (
	"context"
	"slices"
	"time"
)

// secretKeys is Config.SecretKeys with its default.
func (c Config) secretKeys() (own, needed []string) {
	if c.SecretKeys == nil {
		return nil, nil
	}
	return c.SecretKeys()
}

// withKeys returns those of the candidates that have these keys. They must also hear all nodes that this one hears, or they
// would hand back at once: see betterConnected.
func (n *nodes) withKeys(candidates, keys []string) []string {
	n.mu.Lock()
	defer n.mu.Unlock()

	living := n.detector.living(time.Now())
	return slices.DeleteFunc(candidates, func(candidate string) bool {
		last := n.detector.last[candidate]
		return !hasKeys(last.SecretKeys, keys) || !containsAll(last.Hears, living)
	})
}

// hasKeys lets any key stand for the id "".
func hasKeys(own, needed []string) bool {
	return len(needed) == 0 || len(own) > 0 && containsAll(append(slices.Clip(own), ""), needed)
}

func containsAll(list, wanted []string) bool {
	return !slices.ContainsFunc(wanted, func(entry string) bool { return !slices.Contains(list, entry) })
}

// keyCheck hands over when this leader cannot decrypt all secrets and another node can. A missing key is no fault in the
// sense of Config.Ready: after a restore all nodes may miss it, and they must still take over from each other.
type keyCheck struct{ notBefore time.Time }

func (c *keyCheck) runOnce(ctx context.Context, k *Keeper) {
	own, needed := k.cfg.secretKeys()
	if hasKeys(own, needed) || time.Now().Before(c.notBefore) {
		return
	}

	better := k.nodes.withKeys(k.Fit(), needed)
	if len(better) == 0 {
		return
	}

	handing, cancel := context.WithTimeout(ctx, pauseBeats*k.cfg.Beat)
	defer cancel()

	err := k.HandOver(handing, better)
	c.notBefore = time.Now().Add(pauseBeats * k.cfg.Beat)

	switch {
	case err == nil:
		k.cfg.Logger.Warn("this node cannot decrypt all secrets, so another one leads the cluster: copy secrets.key to this node")
	case ctx.Err() == nil:
		k.cfg.Logger.Warn("this node cannot decrypt all secrets, and no other node takes over: copy secrets.key to this node", "error", err)
	}
}
