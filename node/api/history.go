package api

import "github.com/belfryhq/belfry/eventlog"

// HistorySet is the request of history.set. An absent field stays, and zero removes its limit.
type HistorySet struct {
	Keep      *eventlog.Duration `json:"keep,omitzero"`       // how long history is kept; "0" removes the limit
	KeepBytes *eventlog.Size     `json:"keep_bytes,omitzero"` // how much history is kept; "0" removes the limit
	DryRun    bool               `json:"dry_run,omitzero"`    // stores nothing, and shows what the limits would prune
}

// HistoryLimits is the response of history.set: the retention, and what it prunes next.
type HistoryLimits struct {
	eventlog.HistoryLimits
	// Since is when history begins now, and Bytes is its size before compression.
	Since eventlog.Time `json:"since"`
	Bytes int64         `json:"bytes"`
	// NextCut is absent without limits, and until Belfry has set a further retention boundary.
	NextCut *NextCut `json:"next_cut,omitzero"`
	// Unchanged says that the limits of a DryRun are set already.
	Unchanged bool `json:"unchanged,omitzero"`
	// Unlimited says that Belfry has no limit so far, in the response to a DryRun.
	Unlimited bool `json:"unlimited,omitzero"`
	// Held says that Belfry is in recovery mode, so it prunes nothing before cluster.resume.
	Held bool `json:"held,omitzero"`
}

// NextCut is what retention prunes next.
type NextCut struct {
	// Before is where history then begins. Bytes is about how much is pruned, before compression.
	Before eventlog.Time `json:"before"`
	Bytes  int64         `json:"bytes"`
	// At is when pruning is due. KeepBytes may bring it earlier. It is absent if pruning only waits for history to exceed KeepBytes.
	At eventlog.Time `json:"at,omitzero"`
	// Soon says that history is beyond a limit, so that Belfry prunes within ten minutes.
	Soon bool `json:"soon,omitzero"`
	// All says that all history so far is pruned, since no earlier retention boundary satisfies the limits.
	All bool `json:"all,omitzero"`
	// Excess is how many of the Bytes would fit into KeepBytes, and are pruned because no retention boundary divides them
	// from the rest. It is absent if that is less than a tenth of KeepBytes.
	Excess int64 `json:"excess,omitzero"`
}

// HistoryErasing is the response of history.cut. The leader carries the erasure out by itself.
type HistoryErasing struct {
	// Seq is the commit of the request. Compare it with history.erasure of cluster.status.
	Seq uint64 `json:"seq"`
}

// HistoryStatus says how much history Belfry has.
type HistoryStatus struct {
	// FirstSeq and Since say where history begins. FirstSeq is 1 until history is first pruned.
	FirstSeq uint64        `json:"first_seq"`
	Since    eventlog.Time `json:"since"`
	// Bytes is the size that counts against KeepBytes. DiskBytes is the size of the responding node's data directory.
	Bytes     int64 `json:"bytes"`
	DiskBytes int64 `json:"disk_bytes"`
	// FileBytes is the size of the files of runs, and FileBytesMax their limit. Both are absent without files.
	FileBytes    int64 `json:"file_bytes,omitzero"`
	FileBytesMax int64 `json:"file_bytes_max,omitzero"`
	eventlog.HistoryLimits
	// LimitedBy is the reason of the last pruning: keep, keep_bytes or erasure. It is absent before the first one.
	LimitedBy string `json:"limited_by,omitzero"`
	// DiskFull is when the responding node's disk will be full at last week's growth. It is absent if the limits prevent that,
	// in the first six hours of a node, and with an external NATS.
	DiskFull eventlog.Time `json:"disk_full,omitzero"`
	// Erasure is the last erasure that was requested.
	Erasure *Erasure `json:"erasure,omitzero"`
}

// Erasure is how far an erasure has come.
type Erasure struct {
	Seq uint64 `json:"seq"` // the commit of its request
	// CutAt is when history will be pruned. It is absent afterwards.
	CutAt eventlog.Time `json:"cut_at,omitzero"`
	// Done and Pending name the members whose files no longer have the erased history, and the others.
	Done    []string `json:"done"`
	Pending []string `json:"pending"`
	// Unchecked says that the streams are on an external NATS. Belfry purges them, but cannot see the files of its servers.
	Unchecked bool `json:"unchecked,omitzero"`
}
