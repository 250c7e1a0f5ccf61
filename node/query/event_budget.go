package query

import (
	"context"
	"time"
)

// These bound one phase of a search of the log. A count is not enough: commits may be large, and their disk slow.
const (
	auditSteps = 5000
	auditTime  = 2 * time.Second
)

// readBudget ends a search in time for its response. The page may then be short, with a next.
type readBudget struct {
	commits int
	until   time.Time
}

func newReadBudget(ctx context.Context) *readBudget {
	allowed := auditTime
	if deadline, ok := ctx.Deadline(); ok {
		allowed = min(allowed, time.Until(deadline)/2)
	}
	return &readBudget{until: time.Now().Add(allowed)}
}

func (b *readBudget) spend() { b.commits++ }

// isSpent is false before the first commit, because clients take a cursor that stays the same for the end of the log.
func (b *readBudget) isSpent() bool {
	return b.commits >= auditSteps || b.commits > 0 && time.Now().After(b.until)
}
