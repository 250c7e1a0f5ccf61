package blocks

import (
	"bytes"
	"context"
	"fmt"
	"path/filepath"

	"github.com/belfryhq/belfry/eventlog"
)

// LostBeginning says that messages before FirstSeq are missing, and that no cut has removed them. A server that has lost
// its first file begins with the second one, and reports no error.
func (r *Report) LostBeginning() bool { return r.FirstSeq > max(r.Cleared, 1) }

// ClearedBy returns the sequence before which a commit lets the stream be purged; 0 for most commits.
func ClearedBy(commit []byte) (before uint64) {
	if !bytes.Contains(commit, []byte("history.cleared")) {
		return 0
	}
	events, _ := eventlog.Decode(commit) // a caller's data may have the same words
	for _, e := range events {
		if d, is := e.Data.(*eventlog.HistoryCleared); is && d.Done {
			before = d.FirstSeq
		}
	}
	return before
}

// checkBeginning returns a *Fault if the event stream in dir has lost its beginning. After a power cut, a replica may have
// the end of its last cut only in the log of its Raft group, although the files before that cut are gone.
func checkBeginning(ctx context.Context, dir string, found Report) error {
	if !found.LostBeginning() {
		return nil
	}
	_, err := unsynced(ctx, dir, found.LastSeq, func(m Stored) error {
		found.Cleared = max(found.Cleared, ClearedBy(m.Body))
		return nil
	})
	switch {
	case err != nil || !found.LostBeginning():
		return err
	case found.Fault != nil && !found.Fault.Last: // it may hide the cut
		return found.Fault
	}
	return &Fault{File: filepath.Join(dir, "msgs"), Err: fmt.Errorf("the files before sequence %d are missing", found.FirstSeq)}
}
