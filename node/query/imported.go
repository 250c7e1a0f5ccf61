package query

import (
	"strings"

	"github.com/belfryhq/belfry/node/api/rowid"
	"github.com/belfryhq/belfry/projection"
)

// ofList selects the items of an imported list, or all if its name is "".
func (s selection) ofList(name string) selection {
	if name == "" {
		return s
	}

	prefix := rowid.OfList(name)
	s.idPrefix = prefix
	return s.that(func(e *projection.Entry) bool { return strings.HasPrefix(e.ID, prefix) })
}

// batchOfItem is "" unless item.create_many has made the item.
func batchOfItem(job *projection.Job) string {
	if job.Request == 0 || job.Rule != "" { // the items of a rule have the request of their message
		return ""
	}
	return FormatBatch(uint64(job.Request))
}
