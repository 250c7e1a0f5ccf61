package sim

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
)

// hashes returns the hashes of the state of each node, of a state that is folded from the whole log, and of one from a
// store and the log after it. Call it when no commit is under way.
func (w *World) hashes() []check.Hash {
	messages := w.messages()
	cut := len(messages) - w.randomOf("store").number(len(messages)/2+1)
	all := []check.Hash{w.hashOfFold(check.FullFold, messages), w.hashOfFold(check.SnapshotAndTail, messages[:cut], messages[cut:])}
	for _, n := range w.nodes {
		p := n.process()
		if p == nil {
			w.fail("node %s does not run, although all faults have ended", n.name)
			continue
		}
		_ = p.Read(context.Background(), func(s *projection.State) { // the query below reports a failure
			if s.Doubt() != 0 {
				w.fail("commit %d differs from the state of node %s", s.Doubt(), n.name)
			}
		})
		hash := check.Hash{Node: n.name}
		refused := p.Query(context.Background(), hashInto(&hash))
		if refused != nil && p.disk.changed.Load() { // the node may have found the bit only now
			time.Sleep(5 * w.plan.scale)
			refused = p.Query(context.Background(), hashInto(&hash))
		}
		switch {
		case refused != nil:
			w.fail("node %s cannot be read, although all faults have ended: %v", n.name, refused)
		case hash.Seq != all[0].Seq: // the judge compares only hashes at the same message
			w.fail("node %s has folded the log up to %d, want %d", n.name, hash.Seq, all[0].Seq)
		default:
			all = append(all, hash)
		}
	}
	return all
}

// hashOfFold folds the parts of a log into a new store. It opens the state anew for each part.
func (w *World) hashOfFold(name string, parts ...[]eventlog.Message) check.Hash {
	hash := check.Hash{Node: name}
	to, err := store.InMemory().Open(w.logger(name), func() {})
	if err != nil {
		w.fail("%s: %v", name, err)
		return hash
	}
	defer to.Close()
	for _, part := range parts {
		err = errors.Join(err, foldInto(to, part))
	}
	if err = errors.Join(err, to.View(hashInto(&hash))); err != nil {
		w.fail("%s: %v", name, err)
	}
	return hash
}

// foldInto folds messages into the state of a store, and saves it.
func foldInto(to *store.Store, messages []eventlog.Message) error {
	s, err := projection.Open(to.Rows())
	if err != nil {
		return err
	}
	for _, m := range messages {
		if _, _, err := s.Fold(m); err != nil {
			return err
		}
	}
	if s.Doubt() != 0 {
		return fmt.Errorf("commit %d differs from the state", s.Doubt())
	}
	_, err = to.SaveAll(s)
	return err
}

// hashInto returns a query that hashes a store. The state's own hash follows from what the node has written. So the query
// adds what the store gives back: lists, jobs, keys and counts.
func hashInto(hash *check.Hash) func(*projection.Snapshot) error {
	return func(v *projection.Snapshot) error {
		read := []any{v.Hash()}
		for _, order := range []projection.Order{projection.ItemsByCreation, projection.ItemsByDue, projection.RunsByStart} {
			for entry := range v.Scan(projection.Range{Order: order}) {
				if read = append(read, *entry); order != projection.ItemsByDue {
					read = append(read, v.Job(entry.ID))
				}
			}
		}
		for entry := range v.WithKey("") {
			read = append(read, *entry)
		}
		for group, n := range v.Counts() {
			read = append(read, group, n)
		}
		encoded, err := cbor.Marshal(read)
		if err != nil {
			return fmt.Errorf("encode the rows: %w", err)
		}
		hash.Seq, hash.Sum = v.Seq(), sha256.Sum256(encoded)
		return nil
	}
}
