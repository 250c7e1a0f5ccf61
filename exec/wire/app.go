package wire

// AllPools in App.Pools stands for every pool.
const AllPools = "*"

// AbortPool has the items that tell an application of its aborted tasks. Every application executor serves it.
const AbortPool = "belfry"

// App is the installed application whose tasks an executor runs.
type App struct {
	Module string   `json:"module"` // as in --app, for people
	Pools  []string `json:"pools"`  // from which the executor takes tasks
	Tasks  []string `json:"tasks"`  // their names, sorted
}
