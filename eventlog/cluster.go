package eventlog

// Each event of the cluster has a subject of its own, and revision 1. So a restore can write one without reading the log.

// ClusterRestored says that the log goes on in another Belfry than the one that wrote it so far. That one holds: it starts
// nothing until a ClusterResumed. No node leads until the next NodeElected.
type ClusterRestored struct {
	Stream     string `json:"stream"` // the stream's incarnation from here on
	Reason     string `json:"reason"`
	BackupTime Time   `json:"backup_time,omitzero"` // when the backup was made
}

// The reasons of a ClusterRestored.
const (
	RestoredFromBackup = "backup"
	RestoredByAdoption = "adopted" // new nodes took over the stream in an external NATS
	RestoredFromCopy   = "copy"    // of a data directory: the stream keeps its incarnation
)

// ClusterResumed ends the hold.
type ClusterResumed struct {
	Overdue Overdue `json:"overdue"`
	// Runs counts the items and runs that are overdue, and Triggers the triggers with overdue occurrences.
	Runs     int `json:"overdue_runs,omitzero"`
	Triggers int `json:"overdue_triggers,omitzero"`
	// HoldSince is the time of the restore. A skip leaves out the work that has arrived during that hold. Early releases stored 0.
	HoldSince Time `json:"hold_since,omitzero"`
	// Waiting counts those of Runs that would continue after a step or a wait. Without it, a skip lets such runs continue.
	Waiting int `json:"overdue_waiting,omitzero"`
}

// Overdue says what happens to the work that is due when recovery mode ends.
type Overdue string

// The choices.
const (
	OverdueRun  Overdue = "run"  // as after a long stop
	OverdueSkip Overdue = "skip" // occurrences are skipped, and queued runs are canceled
)

// ClusterBackedUp says that a backup is complete.
type ClusterBackedUp struct {
	Seq   uint64 `json:"seq"`   // of its last message
	Bytes int64  `json:"bytes"` // of its file
}

// DrainStarted says that an executor gets no more runs, until a DrainEnded with the same Name or a ClusterRestored.
type DrainStarted struct {
	// Name is that of the executor, or of its node. Without one, no run starts anywhere.
	Name string `json:"name,omitzero"`
}

// DrainEnded ends the drain with this Name. Other drains continue.
type DrainEnded struct {
	Name string `json:"name,omitzero"`
}

func (*DrainStarted) verb() string    { return "drain_started" }
func (*DrainEnded) verb() string      { return "drain_ended" }
func (*ClusterRestored) verb() string { return "restored" }
func (*ClusterResumed) verb() string  { return "resumed" }
func (*ClusterBackedUp) verb() string { return "backed_up" }
