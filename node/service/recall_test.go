package service

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/testing/memlog"
)

// Each wait costs two appends under load. A change of many records looks its id up three times, within one deadline.
func TestALookupOfARequestWaitsOnlyForItsOwnCommits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, log := newBusyCluster(t)
		defer c.stop()
		c.must("a", "item.create", "stored", `{"name":"one",`+inAnHour+`}`)

		log.set(func() { log.appendFault = memlog.Fault{Kind: memlog.Delayed, Delay: time.Second} })

		var creator sync.WaitGroup
		defer creator.Wait()
		creator.Go(func() { c.must("a", "item.create", "open", `{"name":"two",`+inAnHour+`}`) })
		time.Sleep(100 * time.Millisecond)

		for _, want := range []struct {
			id      string
			commits int
			waits   bool
		}{{"unknown", 0, false}, {"stored", 1, false}, {"open", 1, true}} {
			begun := time.Now()
			commits, err := c.leader.changer.commitsOf(t.Context(), &request{id: want.id})

			if waited := time.Since(begun) > 0; err != nil || len(commits) != want.commits || waited != want.waits {
				t.Errorf("got %v, %v and waited: %v; want %+v", commits, err, waited, want)
			}
		}
	})
}
