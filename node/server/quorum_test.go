package server

import (
	"testing"
	"time"
)

func TestPlannedStopsBlockRunsWhoseResultsCouldNotBeStored(t *testing.T) {
	for name, c := range map[string]struct {
		given          quorum
		sinceStop      time.Duration
		blocks, stores bool
	}{
		"one of three stops":                  {given: quorum{votes: 3, staying: 2, stopping: 1}, stores: true},
		"all stop at once":                    {given: quorum{votes: 3, stopping: 3}, blocks: true, stores: true},
		"the second of three stops":           {given: quorum{votes: 3, staying: 1, stopping: 1, stopped: 1}, blocks: true, stores: true},
		"two of three have stopped":           {given: quorum{votes: 3, staying: 1, stopped: 2, leaderAlive: true}, sinceStop: time.Hour, blocks: true},
		"one has crashed and one has stopped": {given: quorum{votes: 3, staying: 1, stopped: 1, leaderAlive: true}, blocks: true},
		"one of the two is back":              {given: quorum{votes: 3, staying: 2, stopped: 1}, stores: true},
		"the heartbeats pause":                {given: quorum{votes: 3}},

		"two of four have just stopped":     {given: quorum{votes: 4, staying: 2, stopped: 2, leaderAlive: true}, blocks: true, stores: true},
		"two of four have stopped long ago": {given: quorum{votes: 4, staying: 2, stopped: 2, leaderAlive: true}, sinceStop: time.Hour, stores: true},

		"the leader is left on an external NATS":    {given: quorum{votes: 3, staying: 1, stopped: 2, leaderAlive: true, external: true}, stores: true},
		"the leader stops last on an external NATS": {given: quorum{votes: 3, stopping: 1, stopped: 2, leaderAlive: true, external: true}, blocks: true, stores: true},
		"a follower stops last on an external NATS": {given: quorum{votes: 3, stopping: 1, stopped: 2, external: true}, blocks: true},
	} {
		t.Run(name, func(t *testing.T) {
			if got := c.given.blocksRuns(c.sinceStop); got != c.blocks {
				t.Errorf("blocksRuns is %t, want %t", got, c.blocks)
			}
			if got := c.given.mayStore(); got != c.stores {
				t.Errorf("mayStore is %t, want %t", got, c.stores)
			}
		})
	}
}
