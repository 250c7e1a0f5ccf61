package scheduler

import (
	"errors"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/internal/oldsnapshot"
	"github.com/belfryhq/belfry/projection"
)

// Commits returns a copy of Repeated.
//
// Deprecated: use Repeated.
func (a *Answer) Commits() []uint64 { return append([]uint64{}, a.Repeated...) }

// Seq returns the stored sequence for one that a view saw. They are equal, since the leader knows each sequence in advance.
//
// Deprecated: use the sequence itself.
func (OpenCommits) Seq(seq uint64) uint64 { return seq }

// PinnedVersion finds the version with which a run continues, among all events of its function or automation.
//
// Deprecated: use projection.State.Version, which also works after retention has pruned these events.
func PinnedVersion(job *projection.Job, events []eventlog.Event, seqs []uint64) (projection.Record, error) {
	n := slices.IndexFunc(events, func(e eventlog.Event) bool { return versionSetBy(e) == job.Pinned() })
	if n < 0 {
		return nil, errors.New("the log is missing the version with which the run began")
	}
	return projection.RecordFromLog(events[:n+1], seqs[:n+1]), nil
}

// versionSetBy returns the version that an event gives its function or automation, or 0.
func versionSetBy(e eventlog.Event) int {
	if e.Entity == eventlog.EntityAutomation {
		return int(e.Revision)
	}

	var spec eventlog.FunctionSpec
	switch d := e.Data.(type) {
	case *eventlog.FunctionCreated:
		spec = d.FunctionSpec
	case *eventlog.Updated:
		_ = d.Apply(&spec) // after an error, the version stays 0
	}
	return spec.Version
}

// Sections lists the parts of a snapshot file: -1 for the cluster, and all partitions.
//
// Deprecated: nodes keep their state in package node/store, without partitions.
func Sections() []int {
	sections := []int{-1}
	for partition := range eventlog.Partitions {
		sections = append(sections, partition)
	}
	return sections
}

// Remembered returns the highest sequence in a snapshot file of a stream; 0 if the file is missing or damaged.
//
// Deprecated: only releases up to d5bd543 write such files. Use projection.Snapshot.Seq.
func Remembered(file, stream string) (highest uint64) {
	highest, sections := oldsnapshot.HighestSeq(file, stream)
	if sections != len(Sections()) {
		return 0
	}
	return highest
}

// HoldAdvice says that Belfry is in recovery mode, in the words of earlier releases.
//
// Deprecated: use RecoveryAdvice, which is the text that nodes report.
const HoldAdvice = `Belfry is on hold after a restore, and starts nothing: check what is overdue, then run "belfry cluster resume --overdue run" or "--overdue skip"`
