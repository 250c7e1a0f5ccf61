package query

import (
	"context"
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

// withFailure adds the filters failure, same_message and except_messages.
func (rd *Reader) withFailure(ctx context.Context, by Caller, s selection, in api.RunList) (selection, error) {
	if in.Failure == "" {
		if in.SameMessage || in.ExceptMessages != "" {
			return s, api.Errorf(api.Invalid, "failure", "same_message and except_messages narrow a failure: give the id of a failed run as failure")
		}
		return s, nil
	}

	job, err := rd.FailedRun(ctx, by, "failure", in.Failure)
	if err != nil {
		return s, err
	}

	except, err := rd.messagesOf(ctx, by, in.ExceptMessages)
	like := job.Entry()
	return s.that(func(e *projection.Entry) bool {
		hasMessage := (!in.SameMessage || e.MessageHash == like.MessageHash) && !slices.Contains(except, e.MessageHash)
		return e.FailureGroup == like.FailureGroup && e.Target == like.Target && hasMessage
	}), err
}

// messagesOf returns the MessageHash of each run in the filter except_messages.
func (rd *Reader) messagesOf(ctx context.Context, by Caller, runs string) (hashes []uint32, _ error) {
	ids := strings.FieldsFunc(runs, func(r rune) bool { return r == ',' || r == ' ' })
	if len(ids) > api.FailureMessagesMax {
		return nil, api.Errorf(api.Invalid, "except_messages", "these are %d ids: give at most %d", len(ids), api.FailureMessagesMax)
	}

	for _, id := range ids {
		job, err := rd.FailedRun(ctx, by, "except_messages", id)
		if err != nil {
			return nil, err
		}
		hashes = append(hashes, job.Entry().MessageHash)
	}
	return hashes, nil
}
