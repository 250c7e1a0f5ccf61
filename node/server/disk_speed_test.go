package server

import (
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/cluster/leader"
)

func TestTheStatusNamesASlowDisk(t *testing.T) {
	st := api.ClusterStatus{Nodes: []api.NodeStatus{{Name: "fast", Alive: true}, {Name: "slow", Alive: true}, {Name: "old", Alive: true}, {Name: "dead"}}}
	slow := leader.Condition{FsyncMicros: 800_400, DiskSlow: true}

	addDiskSpeeds(&st, map[string]leader.Condition{"fast": {FsyncMicros: 1500}, "slow": slow, "dead": slow})

	want := []api.NodeStatus{
		{Name: "fast", Alive: true, FsyncMS: 1.5}, {Name: "slow", Alive: true, FsyncMS: 800.4, DiskSlow: true}, {Name: "old", Alive: true}, {Name: "dead"},
	}
	if !slices.Equal(st.Nodes, want) {
		t.Errorf("got the nodes %+v, want %+v", st.Nodes, want)
	}
	if len(st.Notes) != 1 || !strings.Contains(st.Notes[0], "node slow is slow: an fsync takes 800ms") || len(st.Problems) > 0 {
		t.Errorf("got the notes %q and the problems %q, want one note", st.Notes, st.Problems)
	}
}
