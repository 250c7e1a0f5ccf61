package health

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/cluster/leader"
	"github.com/belfryhq/belfry/node/cluster/membership"
)

// Storage says whether this node's NATS server stores streams. It is safe for concurrent use.
type Storage struct {
	name, dir string
	members   *membership.Cluster
	streams   *broker.Streams // nil with an external NATS
}

// NewStorage returns the storage of the named node, in its data directory. streams is nil with an external NATS.
func NewStorage(name, dir string, members *membership.Cluster, streams *broker.Streams) *Storage {
	return &Storage{name: name, dir: dir, members: members, streams: streams}
}

// Err is an error when this node's NATS server stores no streams any more. Other servers may
// still answer in its place, but the cluster can lose one node less. A node that is being removed
// need not store.
func (s *Storage) Err() error {
	if s.streams == nil || s.streams.Stores() || s.leaving() {
		return nil
	}
	return fmt.Errorf("the disk of %s is full or read-only, so this node cannot store anything: make room and start the node again", s.dir)
}

// Explain says why the broker returned ErrNotStoring. It returns other errors as they are.
func (s *Storage) Explain(err error) error {
	if !errors.Is(err, broker.ErrNotStoring) {
		return err
	}
	return cmp.Or(s.Err(), leader.ErrRemoved)
}

// leaving says that this node is being removed, or was.
func (s *Storage) leaving() bool {
	state := s.members.State()
	_, removed := state.Removed[s.name]
	return removed || state.Leaving[s.name] || s.members.Expulsion() != nil
}
