package backup

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/storage/filestream"
)

// The formats of backups. A release that knows only the first would restore a cut log with other sequences. One that
// knows only two would drop the files of runs.
const (
	formatWhole = 1
	formatCut   = 2
	formatFiles = 3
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

// Streams returns the streams of the backup, such as api.BackupEvents.
func (m Manifest) Streams() []string {
	if m.Format < formatFiles {
		return []string{api.BackupEvents, api.BackupOutput}
	}
	return []string{api.BackupEvents, api.BackupFiles, api.BackupOutput}
}

// describe adds what the events say of the backup.
func (m *Manifest) describe(events api.SavedStream, all state) {
	m.Stream = events.ID
	m.Closed = events.Closed
	m.LastSeq = all.LastSeq

	if all.FirstSeq > 1 {
		m.Format = formatCut
		m.FirstSeq = all.FirstSeq
	}
	if events.HasFiles {
		m.Format = formatFiles
	}
}

// streamName returns the name that NATS has for a stream of a backup.
func streamName(prefix, kind string) string {
	switch kind {
	case api.BackupEvents:
		return eventlog.Prefix(prefix).Stream()
	case api.BackupFiles:
		return filestream.Name(prefix)
	}
	return wire.Prefix(prefix).LogsStream()
}

// subjectsOf returns how the subjects of a stream begin.
func subjectsOf(prefix, kind string) string {
	return prefix + map[string]string{api.BackupEvents: ".events.", api.BackupFiles: ".files.", api.BackupOutput: ".logs."}[kind]
}
