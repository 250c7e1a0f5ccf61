package wire

// ColdStart says that an attempt had to load its function first.
type ColdStart struct {
	Reason ColdReason `json:"reason"`
	// LoadMS is the time from asking for a worker until the function's top level had run, or had failed.
	LoadMS int64 `json:"load_ms"`
}

// ColdReason says why no warm worker could serve an attempt. Later releases may add reasons.
type ColdReason string

// The reasons of cold starts.
const (
	ColdFirst       ColdReason = "first"       // no recent worker has loaded this version with these settings
	ColdUser        ColdReason = "user"        // the workers of this version belong to other users
	ColdBusy        ColdReason = "busy"        // its workers were busy with other runs
	ColdFresh       ColdReason = "fresh"       // the function has the isolation "fresh"
	ColdFailure     ColdReason = "failure"     // an exception, a timeout, a cancel or a crash retired the last worker
	ColdWait        ColdReason = "wait"        // the last worker ended at a wait inside try or with, or with an open connection
	ColdLeftovers   ColdReason = "leftovers"   // a run left processes, threads or open files, or changed its process for good
	ColdSetup       ColdReason = "setup"       // a run left files or changed settings that a global may remember
	ColdChanged     ColdReason = "changed"     // an imported file, or another function of a shared worker, has changed
	ColdReload      ColdReason = "reload"      // the executor was reloaded, or a stored secret has changed
	ColdIdle        ColdReason = "idle"        // the last worker was idle for too long
	ColdEvicted     ColdReason = "evicted"     // idle workers took too much memory
	ColdConnections ColdReason = "connections" // too many idle workers had a connection open
	ColdRecycled    ColdReason = "recycled"    // the last worker had served its number of runs, or had grown too large
)
