package scheduler

import (
	"slices"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

// A commit links the events of a user and of a node separately, although both have the same name.
func TestACommitLinksEventsByEntity(t *testing.T) {
	c := newCommit("c")
	for _, e := range []struct {
		entity eventlog.Entity
		before uint64
	}{
		{eventlog.EntityUser, 5}, {eventlog.EntityPartitions, 7}, {eventlog.EntityUser, 0}, {eventlog.EntityPartitions, 0},
	} {
		c.add(&eventlog.Event{Subject: "bob", Entity: e.entity}, nil, e.before)
	}
	if want := []uint64{5, 7, 5, 7}; !slices.Equal(c.prev, want) {
		t.Errorf("got the links %v, want %v", c.prev, want)
	}
}
