package wire

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
)

// AppPool is the Heartbeat.Pool of every application executor. It is no ValidName, so no stored function has this pool.
const AppPool = "_app"

// These limits let an App fit one message, beside the attempts.
const (
	appNameBytesMax  = 255 // of its module, and of each pool
	appPoolsMax      = 500
	appTasksBytesMax = 600 << 10
)

// AllPools in App.Pools stands for every pool.
const AllPools = "*"

// AbortPool has the items that tell an application of its aborted tasks. Every application executor serves it.
const AbortPool = "belfry"

// CeleryQueue is the name that Celery has for the pool "default".
const CeleryQueue = "celery"

// App is the installed application whose tasks an executor runs.
type App struct {
	Module string   `json:"module"` // as in --app, for people
	Pools  []string `json:"pools"`  // from which the executor takes tasks
	// Tasks has their names, sorted. Only the answer to an Ask has them.
	Tasks []string `json:"tasks,omitzero"`
	// Definitions replace Tasks in the answer to an Ask with DefinitionsFrom. MoreDefinitions says that some did not fit.
	Definitions     []Task `json:"definitions,omitzero"`
	MoreDefinitions bool   `json:"more_definitions,omitzero"`
	// Digest changes with the tasks and the code of the application. Each node then sends an Ask.
	Digest string `json:"digest"`
	// Directory is the real path from which the executor has imported the application, and Loaded is when. Both are for
	// people.
	Directory string    `json:"directory,omitzero"`
	Loaded    time.Time `json:"loaded,omitzero"`

	OutboxProblems []OutboxProblem `json:"outbox_problems,omitzero"`
}

// NewApp sorts the tasks, and computes their digest.
func NewApp(module string, pools, tasks []string) *App {
	tasks = slices.Sorted(slices.Values(tasks))
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", tasks))
	return &App{Module: module, Pools: pools, Tasks: tasks, Digest: fmt.Sprintf("%x", sum[:16])}
}

// Check returns the first mistake, or nil.
func (a *App) Check() error {
	isInvalid := func(name string) bool {
		return name == "" || len(name) > appNameBytesMax || strings.ContainsFunc(name, unicode.IsControl)
	}

	size := 0
	for _, task := range a.Tasks {
		size += len(task) + len(`"",`)
	}

	switch {
	case isInvalid(a.Module), slices.ContainsFunc(a.Pools, isInvalid):
		return fmt.Errorf("the name of the application or of a pool cannot be used: give 1 to %d visible characters", appNameBytesMax)
	case len(a.Pools) > appPoolsMax:
		return fmt.Errorf("the application has %d pools: give at most %d, or %s for all", len(a.Pools), appPoolsMax, AllPools)
	case size > appTasksBytesMax:
		return fmt.Errorf("the names of the tasks have %d bytes, and %d are allowed: split the application", size, appTasksBytesMax)
	case !validID(a.Digest), !slices.IsSorted(a.Tasks):
		return errors.New("the tasks are unsorted, or have no digest")
	}
	return checkOutboxProblems(a.OutboxProblems)
}
