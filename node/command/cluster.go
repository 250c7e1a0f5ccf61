package command

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/access"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// RecordBackup notes that a backup is complete.
type RecordBackup struct {
	By
	ID     string // a new one, for the event's subject
	Backup api.RecordBackup
}

// Target implements Command.
func (c RecordBackup) Target() (eventlog.Entity, string) { return eventlog.EntityCluster, c.ID }

func (c RecordBackup) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntityCluster, "record_backup")
}

func (c RecordBackup) decide(state *projection.State) ([]eventlog.Event, error) {
	switch {
	case c.Backup.Seq == 0 || c.Backup.Seq > state.Highest():
		return nil, api.Errorf(api.Invalid, "seq", "the log has no message %d: give the sequence of the backup's last message", c.Backup.Seq)
	case c.Backup.Bytes < 0:
		return nil, api.Errorf(api.Invalid, "bytes", "bytes is negative: give the size of the backup's file")
	}
	return []eventlog.Event{c.event(eventlog.EntityCluster, c.ID, 1, new(eventlog.ClusterBackedUp(c.Backup)))}, nil
}
