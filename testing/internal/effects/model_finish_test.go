package effects_test

import (
	"fmt"
	"strings"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

// finish ends all holds, and lets all work end. Then it reruns what has failed.
func (m *model) finish() {
	m.install()
	for len(m.holds) > 0 {
		m.endHold()
	}
	m.do("trigger.pause", fields{"id": "tick"})

	if !m.drain() {
		return
	}
	if m.pruning == marked {
		m.prune()
	}

	m.checkFailures()
	m.rerunAll()
	m.drain()
}

// drain waits until all work has ended. Its patience starts again whenever the journal grows.
func (m *model) drain() bool {
	for idle := false; !idle; {
		lines := len(m.node.notes())
		progresses := m.eventually(ruleAccounted, func() string {
			m.signal()
			open := m.describeOpen()
			idle = open == ""
			if len(m.node.notes()) > lines {
				return ""
			}
			return open
		})
		if !progresses {
			m.listJobs(fields{})
			return false
		}
		time.Sleep(200 * time.Millisecond)
	}
	return true
}

// describeOpen returns "" if all due work has ended.
func (m *model) describeOpen() string {
	if backfill := ask[api.Trigger](m.node, "trigger.get", fields{"id": "daily"}).Backfill; backfill != nil && backfill.Finished == 0 {
		return "the backfill does not end"
	}

	// The last run may create an item while the lists are read, so a second pass must find nothing either.
	for _, filter := range []fields{{"status": api.Queued}, {}, {}} {
		var open strings.Builder
		for _, job := range m.listJobs(filter) {
			if !hasEnded(job) && m.workNamed(job.Name).never != "it was moved" {
				fmt.Fprintf(&open, "%s of %s stays %s, held by %+v; ", job.ID, targetName(job), job.Status, job.Held)
			}
		}
		if open.Len() > 0 {
			return open.String()
		}
	}
	return ""
}
