package api

import "github.com/belfryhq/belfry/eventlog"

// ClusterStatus is the response of cluster.status.
type ClusterStatus struct {
	// Node is the name of the node that responds.
	Node string `json:"node,omitzero"`
	// Partial says that the event stream did not respond, or that the node is starting. The
	// response then shows only this node's own state, which may be old.
	Partial bool `json:"partial,omitzero"`
	// Problems are sentences that say what is wrong and what to do, the worst first. They are absent when all is well.
	Problems []string `json:"problems,omitzero"`
	// ProblemKinds names each kind among the problems once, such as disk_low. The metric belfry_problem has the same names.
	ProblemKinds []string `json:"problem_kinds,omitzero"`
	// Notes are sentences that say what the cluster is doing, such as which nodes are joining, or give advice,
	// such as on a slow disk. The cluster works meanwhile.
	Notes  []string     `json:"notes,omitzero"`
	Leader string       `json:"leader"` // the name of the node that leads
	Nodes  []NodeStatus `json:"nodes"`  // the members of the cluster
	// Removed are the names of removed nodes. No other node may use them again.
	Removed  []string `json:"removed,omitzero"`
	Closed   bool     `json:"closed,omitzero"`   // authentication is on
	Insecure bool     `json:"insecure,omitzero"` // other machines reach the node without authentication
	// ExternalNATS says that the nodes use an external NATS.
	ExternalNATS bool         `json:"external_nats,omitzero"`
	Executors    []ExecStatus `json:"executors"` // the executors that the leader knows
	// MoreExecutors counts the executors that are left out of Executors, as the response would be too
	// long.
	MoreExecutors int            `json:"more_executors,omitzero"`
	Stream        StreamStatus   `json:"stream"`           // the state of the event stream
	History       HistoryStatus  `json:"history,omitzero"` // the size and the retention of history
	Items         map[Status]int `json:"items"`            // how many items have each status
	Limits        Limits         `json:"limits"`           // the main size limits
	// Hold is set in recovery mode, which lasts from a restore until cluster.resume.
	Hold *Hold `json:"hold,omitzero"`
	// Drained says that the whole cluster starts no runs: see cluster.drain.
	Drained bool `json:"drained,omitzero"`
	// LastBackup is when the last backup was made; absent if there was none.
	LastBackup eventlog.Time `json:"last_backup,omitzero"`
	// WithoutToken are the clients that have connected without a token lately. Enabling authentication locks them out.
	WithoutToken []Tokenless `json:"without_token,omitzero"`

	Hidden []string `json:"hidden,omitzero"` // the fields that the role of the caller may not see
}

// Hold describes recovery mode, in which Belfry starts nothing.
type Hold struct {
	Since    eventlog.Time `json:"since"`    // when recovery mode began
	Reason   string        `json:"reason"`   // where the data came from: backup, adopted or copy
	Runs     int           `json:"runs"`     // how many items and runs are overdue
	Triggers int           `json:"triggers"` // how many schedules have overdue due times
	// Waiting describes those of Runs whose wait is over, or whose call is overdue. It is absent if there are none.
	Waiting *OverdueWaits `json:"waiting,omitzero"`
	// Backfills describes the backfills that were in progress at the backup. It is absent if there are none.
	Backfills *OverdueBackfills `json:"backfills,omitzero"`
}

// OverdueBackfills are the backfills that may have continued after the backup. A resume with skip ends them.
type OverdueBackfills struct {
	Count    int            `json:"count"`    // how many there are
	Triggers []eventlog.Ref `json:"triggers"` // the schedules of at most 100 of them
}

// OverdueWaits are the runs that would continue with their next step when recovery mode ends.
type OverdueWaits struct {
	Count int      `json:"count"` // how many there are
	Runs  []string `json:"runs"`  // the ids of at most 100 of them
}

// ClusterResume is the request of cluster.resume. Overdue is required.
type ClusterResume struct {
	Overdue eventlog.Overdue `json:"overdue"` // whether overdue work runs or is skipped
}

// Resumed is the response of cluster.resume. It counts what was overdue.
type Resumed struct {
	Overdue  eventlog.Overdue `json:"overdue"`  // whether the overdue work runs or is skipped
	Runs     int              `json:"runs"`     // how many items and runs were overdue
	Triggers int              `json:"triggers"` // how many schedules had overdue due times
	// Waiting counts those of Runs whose wait was over, or whose call was overdue.
	Waiting int `json:"waiting,omitzero"`
	// Backfills counts the backfills that a skip has ended.
	Backfills int `json:"backfills,omitzero"`
}

// NodeStatus is one member of the cluster.
type NodeStatus struct {
	Name string `json:"name"` // the name of the node
	// Role is leader, follower, joining (it was not ready yet and has no vote) or
	// leaving (it is to be removed).
	Role       string `json:"role"`
	Alive      bool   `json:"alive"`      // true while it responds
	Partitions int    `json:"partitions"` // 64 for the leader, and 0 for the others; it has no other meaning
	NATS       string `json:"nats"`       // its NATS address
	Raft       string `json:"raft"`       // its Raft address
	HTTP       string `json:"http"`       // its HTTP address
	Version    string `json:"version"`    // the release that it runs
	// TZData is the release of its database of time zones, such as 2025b, "built-in" or "unknown". It is absent
	// if the node has not reported it.
	TZData string `json:"tzdata,omitzero"`
	// ClockOffsetMS is by how many milliseconds its clock is ahead of the other nodes', if it is wrong.
	// It is negative if the clock is behind.
	ClockOffsetMS float64 `json:"clock_offset_ms,omitzero"`
	// FsyncMS is how many milliseconds an fsync takes on its disk. It is absent if the node has not measured that.
	FsyncMS float64 `json:"fsync_ms,omitzero"`
	// DiskSlow says that its disk is slow: an fsync has reached 100 ms, and is not yet below 50 ms again.
	DiskSlow bool `json:"disk_slow,omitzero"`
}

// Roles of a member.
const (
	RoleLeader   = "leader"
	RoleFollower = "follower"
	RoleJoining  = "joining"
	RoleLeaving  = "leaving"
)

// ClusterRemove is the request of cluster.remove.
type ClusterRemove struct {
	Name string `json:"name"` // the name of the node
}

// Removal is the response of cluster.remove. The cluster has accepted the removal; Step says how
// far it is.
type Removal struct {
	Name string      `json:"name"` // the name of the node
	Role string      `json:"role"` // always RoleLeaving
	Step RemovalStep `json:"step"` // how far the removal is
	// Partitions is 64 while the node still leads, and else 0.
	Partitions int `json:"partitions"`
	// WaitsFor is what must happen before the next step; "" in the first moment.
	WaitsFor string `json:"waits_for,omitzero"`
}

// RemovalStep is how far a removal is.
type RemovalStep string

// The steps, in their order.
const (
	StepPartitions RemovalStep = "partitions" // another node becomes the leader
	StepStreams    RemovalStep = "streams"    // another node takes its copy of the streams
	StepMembers    RemovalStep = "members"    // the other members remove it from the cluster
)

// ClusterTransfer is the request of cluster.transfer. If To is "", any other node may lead.
type ClusterTransfer struct {
	To string `json:"to,omitzero"` // the name of the next leader; default: any other node
}

// Transferred is the response of cluster.transfer.
type Transferred struct {
	Leader string `json:"leader"` // the name of the new leader
}

// RecordBackup is the request of cluster.record_backup, and its response.
type RecordBackup struct {
	Seq   uint64 `json:"seq"`   // the sequence of the backup's last commit
	Bytes int64  `json:"bytes"` // the size of its file
}

// ExecStatus is one executor.
type ExecStatus struct {
	Name   string `json:"name"`   // the name of the executor
	Pool   string `json:"pool"`   // the pool whose functions it runs; with an application, its pools, separated by commas
	Slots  int    `json:"slots"`  // how many runs it executes at once
	Busy   int    `json:"busy"`   // how many of its slots are in use
	Alive  bool   `json:"alive"`  // true while it sends heartbeats
	Python string `json:"python"` // the version of its Python
	// Drained says that it gets no new runs: see cluster.drain.
	Drained bool `json:"drained,omitzero"`
	// App is the application whose tasks it runs, in place of stored code.
	App string `json:"app,omitzero"`
	// Tasks is how many tasks that application has.
	Tasks int `json:"tasks,omitzero"`
	// AsyncRuns is how many runs with runs_per_worker it executes now. They use no slots.
	AsyncRuns int `json:"async_runs,omitzero"`
	// ReloadFailed says that its last reload has failed, so it still has its earlier code and variables.
	ReloadFailed bool `json:"reload_failed,omitzero"`
	// Stopping says that it has been told to stop, and only finishes its runs.
	Stopping bool `json:"stopping,omitzero"`
	// Release is the code that an executor with an application has loaded. It is absent while its tasks are unknown.
	Release *AppRelease `json:"release,omitzero"`
}

// StreamStatus is the status of the event stream.
type StreamStatus struct {
	Messages uint64 `json:"messages"` // how many commits it has
	// Bytes is the size of the messages, before compression. They take less room on the disk.
	Bytes    uint64 `json:"bytes"`
	LastSeq  uint64 `json:"last_seq"` // the sequence of the last commit
	Replicas int    `json:"replicas"` // how many copies it should have
	Leader   string `json:"leader"`   // the NATS server that leads the stream
	// CurrentReplicas is how many replicas respond and have caught up. It is 0 while that is unknown.
	CurrentReplicas int `json:"current_replicas,omitzero"`
	// MetaLeader is the node whose NATS server leads JetStream's meta group, which places
	// streams. It is "" with an external NATS, on a single node, and while it is unknown.
	MetaLeader string `json:"meta_leader,omitzero"`
}

// Limits are the size limits that callers may meet, in bytes or as counts.
type Limits struct {
	RequestBytes int `json:"request_bytes"`     // the largest request
	DataBytes    int `json:"data_bytes"`        // the largest data of an item or a run
	CodeBytes    int `json:"code_bytes"`        // the largest code of a function
	ResultBytes  int `json:"result_bytes"`      // the largest result of a run
	OutputBytes  int `json:"output_bytes"`      // how much is kept of the beginning of an attempt's output
	CreateMany   int `json:"create_many"`       // the most items in one item.create_many
	PageRecords  int `json:"page_records"`      // the most records in a page
	PageBytes    int `json:"page_bytes"`        // the size at which a page ends early
	OpenRuns     int `json:"trigger_open_runs"` // the most unfinished runs of one schedule
}

// ListLimits returns the limits that cluster.status shows.
func ListLimits(resultBytes, outputBytes int) Limits {
	return Limits{
		RequestBytes: RequestBytesMax, DataBytes: DataBytesMax, CodeBytes: CodeBytesMax,
		ResultBytes: resultBytes, OutputBytes: outputBytes,
		CreateMany: ManyMax, PageRecords: PageMax, PageBytes: PageBytesMax, OpenRuns: TriggerOpenRunsMax,
	}
}
