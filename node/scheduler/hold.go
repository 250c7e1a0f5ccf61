package scheduler

import (
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

// Restored makes the commit that begins a hold. It needs no state, so it may follow any message of a log. Append it before
// a scheduler starts on that log.
func Restored(node string, now time.Time, d eventlog.ClusterRestored) (id string, body []byte, err error) {
	id = newIDSource().ULID(now)
	encoded, err := eventlog.Encode(&eventlog.Event{
		ID: eventID(id, 0), Source: "/belfry/" + node, Subject: id, Time: eventlog.TimeOf(now), Entity: eventlog.EntityCluster,
		Revision: 1, Partition: eventlog.NoPartition, Actor: eventlog.System, CauseIndex: -1, Data: &d,
	})
	if err != nil {
		return "", nil, err
	}
	return id, eventlog.AppendCommit(nil, []eventlog.Encoded{encoded}, []uint64{0}), nil
}
