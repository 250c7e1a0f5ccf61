package describe

import (
	"fmt"
	"time"

	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// ColdStart says how long a new worker loaded the function, and why; "" for nil.
func ColdStart(cold *api.ColdStart) string {
	if cold == nil {
		return ""
	}
	return fmt.Sprintf("%s (%s), because %s", render.Span(time.Duration(cold.LoadMS)*time.Millisecond), cold.Reason, cold.Words)
}

// Target is the name of the function, or the automation, that a record runs.
func Target(function, automation eventlog.Ref) string {
	if automation.ID != "" {
		return render.NameOrID(automation)
	}
	return render.NameOrID(function)
}

// Why returns the error of an item or a run, or who canceled it.
func Why(failed *eventlog.Error, canceledBy, reason string) string {
	switch {
	case canceledBy != "" && reason != "":
		return "by " + canceledBy + ": " + reason
	case canceledBy != "":
		return "by " + canceledBy
	case failed != nil:
		return failed.Type + ": " + failed.Message
	}
	return ""
}
