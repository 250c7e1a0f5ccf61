package query

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// failureMessages counts the runs of a failure by their messages. Its size does not grow with the runs.
type failureMessages struct {
	list      []api.FailureMessage
	hashes    []uint32 // for each entry of list
	jobs      []string // likewise, the id of its newest job
	otherRuns int
}

// add takes runs from the newest to the oldest.
func (m *failureMessages) add(e *projection.Entry) {
	switch n := slices.Index(m.hashes, e.MessageHash); {
	case n >= 0:
		m.list[n].Count++
	case len(m.list) == api.FailureMessagesMax:
		m.otherRuns++
	default:
		m.list = append(m.list, api.FailureMessage{Run: e.RunID(), Count: 1})
		m.hashes = append(m.hashes, e.MessageHash)
		m.jobs = append(m.jobs, e.ID)
	}
}

// load reads the texts, which the index does not have. It drops a single message, since that is the failure's error.
func (m *failureMessages) load(v *snapshot) {
	if len(m.list) == 1 {
		m.list = nil
	}

	for n := range m.list {
		m.list[n].Message = shortenError(v.Job(m.jobs[n]).Live.Run.Error.Message)
	}
}

// shortenError cuts the middle of a long text, since the messages of one failure begin alike.
func shortenError(text string) string {
	if len(text) <= api.FailureErrorMax {
		return text
	}

	const half = api.FailureErrorMax / 2
	return strings.ToValidUTF8(text[:half]+"…"+text[len(text)-half:], "")
}
