package api

// Backlog is the response of run.backlog.
type Backlog struct {
	// Pools counts the due items and runs of tasks, also blocked ones, by their pool. A pool without any is absent.
	Pools map[string]int `json:"pools"`
}
