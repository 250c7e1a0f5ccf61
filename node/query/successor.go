package query

import (
	"github.com/belfryhq/belfry/internal/work"
	"github.com/belfryhq/belfry/projection"
)

// outcome is the status that a run has for its schedule. If it has handed its work on, its successors decide.
func (v *snapshot) outcome(e *projection.Entry) projection.Status {
	if !e.HandsOn || e.Trigger == "" {
		return e.Status
	}

	switch deciding := v.works().of(e).Deciding(); {
	case deciding.Status == work.Failed:
		return projection.Failed
	case deciding.Status == work.Canceled:
		return projection.Canceled
	case deciding.Succeeded():
		return projection.Completed
	}
	return projection.Processing
}
