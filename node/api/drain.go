package api

import "github.com/belfryhq/belfry/eventlog"

const (
	// DrainsMax bounds the drains of single executors. A drain outlives its executor, whose name may never return.
	DrainsMax = 1000
	// DrainRunsMax bounds the runs that a Drain names, so that all drains fit a response.
	DrainRunsMax = 5
)

// ClusterDrain is the request of cluster.drain.
type ClusterDrain struct {
	Name string `json:"name,omitzero"` // the name of a node or an executor; default: the whole cluster
	Undo bool   `json:"undo,omitzero"` // ends the drain with this name
}

// Drains is the response of cluster.drain and cluster.drains.
type Drains struct {
	Drains []Drain `json:"drains"` // all that have not been undone, sorted by name
	// Unchanged says that cluster.drain has found the drain as requested: it had begun already, or there was none to undo.
	Unchanged bool `json:"unchanged,omitzero"`
}

// Drain keeps new runs from a node, an executor or the whole cluster.
type Drain struct {
	Name  string        `json:"name,omitzero"` // the node or the executor; absent for the whole cluster
	Since eventlog.Time `json:"since"`         // when the drain began
	// Running counts the attempts there whose results are not stored yet.
	Running int `json:"running"`
	// Runs has the ids of the five oldest of them.
	Runs []string `json:"runs,omitzero"`
	// Lost counts the attempts that were lost with their executor during the drain. Their code may still be running.
	Lost int `json:"lost,omitzero"`
	// LostRuns has the ids of the last five of them.
	LostRuns []string `json:"lost_runs,omitzero"`
}
