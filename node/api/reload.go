package api

// ClusterReload is the request of cluster.reload.
type ClusterReload struct {
	Wait string `json:"wait,omitzero"` // how long executors may take to import their applications; default: 3 seconds
	// Executors is a name or a pattern, such as shop-*. Only these executors reload then, and no node.
	Executors string `json:"executors,omitzero"`
}

// Reloaded is the response of cluster.reload. Executors reread their variables and retire their warm workers. Nodes reread
// the secrets with which webhooks check signatures.
type Reloaded struct {
	// Complete says that all executors and nodes have reloaded.
	Complete  bool           `json:"complete"`
	Executors []ReloadResult `json:"executors"` // the outcome for each executor
	Nodes     []ReloadResult `json:"nodes"`     // the outcome for each node
}

// ReloadResult says whether one executor or node has reloaded.
type ReloadResult struct {
	Name   string       `json:"name"`           // the name of the executor or the node
	Status ReloadStatus `json:"status"`         // the outcome
	Error  string       `json:"error,omitzero"` // the cause and its remedy, unless the status is ReloadDone
}

// ReloadStatus is the outcome of a reload.
type ReloadStatus string

// The outcomes.
const (
	ReloadDone     ReloadStatus = "reloaded"
	ReloadFailed   ReloadStatus = "failed"    // nothing has changed
	ReloadNoAnswer ReloadStatus = "no_answer" // it may have reloaded
)
