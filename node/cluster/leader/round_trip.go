package leader

import "time"

// stamp writes the times into a heartbeat, just before it is sent.
func (n *nodes) stamp(h *heartbeat) {
	n.mu.Lock()
	defer n.mu.Unlock()

	now := time.Now()
	h.Wall = n.cfg.Clock().UnixNano()
	h.Uptime = int64(now.Sub(n.started))

	h.Echoes = map[string]int64{}
	for _, name := range n.detector.living(now) {
		last := n.detector.last[name]
		if name != n.cfg.Node {
			h.Echoes[last.Process] = last.Uptime + int64(now.Sub(last.at))
		}
	}
}

// roundTrip returns how long a heartbeat of this node and the sender's next one were on their way. It uses only monotonic
// time, so a wrong clock cannot pass for a slow network. It is unknown until the sender has heard this process.
func (n *nodes) roundTrip(h heartbeat, now time.Time) (took time.Duration, known bool) {
	echo, known := h.Echoes[n.cfg.Process]
	return max(now.Sub(n.started)-time.Duration(echo), 0), known
}
