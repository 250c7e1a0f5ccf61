package scheduler

import "time"

const (
	// collisionLogEvery is how often the log repeats a warning about the same two functions.
	collisionLogEvery = time.Hour
	// collisionsMax bounds the warnings that the leader remembers for that.
	collisionsMax = 1000
)

// logCollision logs the result of command.KeyWarning, which may be "". An outbox and a webhook have no other reader.
func (d *decider) logCollision(warning string) {
	if warning == "" || time.Since(d.collisions[warning]) < collisionLogEvery {
		return
	}

	if d.collisions == nil || len(d.collisions) >= collisionsMax {
		d.collisions = map[string]time.Time{}
	}
	d.collisions[warning] = time.Now()

	d.cfg.Logger.Warn("two functions use the same key", "detail", warning)
}
