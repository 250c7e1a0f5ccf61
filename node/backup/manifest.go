package backup

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
)

// The formats of backups. A release that knows only the first would restore a cut log with other sequences.
const (
	formatWhole = 1
	formatCut   = 2
)

// Names in a backup.
const (
	manifestFile = "belfry.json"
	settingsFile = "/backup.json"
	messagesFile = "/stream.tar.s2"
	sumsFile     = "SHA256SUMS"
)

// Manifest says what a backup holds.
type Manifest struct {
	Format  int    `json:"format"`
	Version string `json:"version"` // of the program that wrote it
	// Time is when the backup began. It has all that was acknowledged before.
	Time   eventlog.Time `json:"time"`
	Prefix string        `json:"prefix"`
	// Stream is the id of the event stream, and LastSeq its last sequence.
	Stream  string `json:"stream"`
	LastSeq uint64 `json:"last_seq"`
	// FirstSeq is the first sequence of a log that a cut has purged, else 0.
	FirstSeq uint64 `json:"first_seq,omitzero"`
	// Closed says that the Belfry had a cluster key, so its restore needs one. The key itself is in no backup.
	Closed bool `json:"closed,omitzero"`
}

// streamName returns the name that NATS has for api.BackupEvents or api.BackupOutput.
func streamName(prefix, kind string) string {
	if kind == api.BackupEvents {
		return eventlog.Prefix(prefix).Stream()
	}
	return wire.Prefix(prefix).LogsStream()
}
