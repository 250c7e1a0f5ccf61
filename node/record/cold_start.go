package record

import (
	"cmp"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/exec/wire"
)

// This file explains the reasons of cold starts.

// coldWords has the cause of each reason, and its remedy if there is one.
var coldWords = map[wire.ColdReason]string{
	wire.ColdFirst:       "no worker had loaded this version with these settings yet: later runs reuse this worker",
	wire.ColdUser:        `the warm workers belonged to other users: isolation = "shared" lets users share workers`,
	wire.ColdBusy:        "the warm workers were busy with other runs: later runs reuse this worker, too",
	wire.ColdFresh:       `the function asks for a new worker for each run, or has an empty execute: isolation = "warm" reuses workers if execute does the work`,
	wire.ColdFailure:     "an exception, a timeout, a cancel or a crash retired the last worker: keep_worker = true keeps it after an exception",
	wire.ColdWait:        "the last worker ended at a wait inside try or with, or with an open connection: leave the block and close the connection first, or set keep_worker = true, with which only a skipped finally or with ends it",
	wire.ColdLeftovers:   "an earlier run left processes, threads or open files behind, or changed its process: clean up before execute returns, or set keep_worker = true",
	wire.ColdSetup:       "an earlier run left files or changed settings, such as variables or logging, that a global may remember: remove the files, move that setup to the top level, or set keep_worker = true",
	wire.ColdChanged:     "an imported file, or another function of a shared worker, had changed: later runs reuse this worker",
	wire.ColdReload:      "the executor was reloaded, or a secret has changed: later runs reuse this worker",
	wire.ColdIdle:        "the last worker was idle for too long: import less at the top level if the delay matters",
	wire.ColdEvicted:     `idle workers took too much memory: give the executor more memory, or use fewer workers with isolation = "shared"`,
	wire.ColdConnections: `too many idle workers held a connection: raise --idle-workers, or use fewer workers with isolation = "shared"`,
	wire.ColdRecycled:    "the last worker had served its number of runs, or had kept too much memory or too many threads, processes or open files: look for a leak if this is frequent",
}

// keptWords replaces the words that suggest keep_worker, for a function that has it.
var keptWords = map[wire.ColdReason]string{
	wire.ColdFailure:   "a timeout, a cancel, a crash, a limit or an exception at the top level retired the last worker: see the failed runs",
	wire.ColdWait:      "the last worker ended at a wait inside with or try, in a thread, or beside other tasks: wait after these have ended",
	wire.ColdLeftovers: "an earlier run left a thread or a task behind that may be within a step: let it end before execute returns",
	wire.ColdSetup:     "a run without keep_worker left files or changed settings: later runs reuse this worker",
}

// ColdReasons lists the reasons that this release knows.
func ColdReasons() []wire.ColdReason { return slices.Sorted(maps.Keys(coldWords)) }

// IsColdReason reports whether a reason is one of ColdReasons. Executors of later releases may report others.
func IsColdReason(reason string) bool { return coldWords[wire.ColdReason(reason)] != "" }

// ColdWords explains a reason to people. keeps says that the function has keep_worker.
func ColdWords(reason string, keeps bool) string {
	if !IsColdReason(reason) {
		return "this node does not know the executor's reason: run the same release on both"
	}
	if keeps {
		return cmp.Or(keptWords[wire.ColdReason(reason)], coldWords[wire.ColdReason(reason)])
	}
	return coldWords[wire.ColdReason(reason)]
}

// CuredBySharing reports whether a reason follows from having workers for each function and user.
func CuredBySharing(reason string) bool {
	return slices.Contains([]wire.ColdReason{wire.ColdUser, wire.ColdEvicted, wire.ColdConnections}, wire.ColdReason(reason))
}

// CuredByKeeping reports whether keep_worker usually avoids a reason.
func CuredByKeeping(reason string) bool {
	return slices.Contains([]wire.ColdReason{wire.ColdFailure, wire.ColdSetup, wire.ColdLeftovers}, wire.ColdReason(reason))
}
