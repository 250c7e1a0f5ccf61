package command

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/internal/title"
	"github.com/belfryhq/belfry/projection"
)

// EventTitle returns the title of the item or run whose event a rule has passed on as the data of a job; else "".
func EventTitle(state *projection.State, job *projection.Job) string {
	if len(job.Live.Origins) == 0 {
		return ""
	}

	id := stringIn(job.Live.Data, "id")
	if !strings.HasPrefix(id, eventlog.PrefixItem) && !strings.HasPrefix(id, eventlog.PrefixRun) {
		return ""
	}

	about := state.Job(id)
	if about == nil { // it is pruned
		return ""
	}

	var seen described
	seen.target(state, about.Target)
	if !slices.Contains(job.Live.Origins, seen.origin().Origins[0]) { // edited data must not reveal the work of other functions
		return ""
	}
	return title.Of(about, state)
}
