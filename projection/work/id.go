package work

import (
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

// idTime has a fixed width, so the ids of a schedule sort by time.
const idTime = "2006-01-02T15:04:05.000Z"

// DueID is the id of the work of a due time, as that was before a calendar moved it. Other work has the id of its first run.
func DueID(trigger string, at eventlog.Time) string {
	return trigger + "/" + time.UnixMilli(int64(at)).UTC().Format(idTime)
}

// DueTime is the inverse of DueID. The trigger is "" for other work.
func DueTime(id string) (trigger string, at eventlog.Time) {
	trigger, text, isDue := strings.Cut(id, "/")
	if !isDue {
		return "", 0
	}

	parsed, _ := time.Parse(idTime, text) // DueID has written it
	return trigger, eventlog.TimeOf(parsed)
}
