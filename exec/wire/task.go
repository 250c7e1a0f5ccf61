package wire

import (
	"crypto/sha256"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strings"
)

// pageBytesMax bounds the Definitions in one message. The last one may go beyond it.
const pageBytesMax = 256 << 10

// Task is what an application declares about one task: see describe in valstorm/_application.py.
type Task struct {
	Name        string `json:"name"`
	Module      string `json:"module,omitzero"`
	Signature   string `json:"signature,omitzero"`
	Hash        string `json:"hash,omitzero"`
	TypesHash   string `json:"types_hash,omitzero"`
	ModelFields string `json:"model_fields,omitzero"`
	Schema      string `json:"schema,omitzero"`
	Description string `json:"description,omitzero"`
	OnAbort     string `json:"on_abort,omitzero"`
	Async       bool   `json:"is_async,omitzero"`
	Builtin     bool   `json:"builtin,omitzero"`    // the framework gives it to every application
	Redelivers  bool   `json:"redelivers,omitzero"` // it wants to run again after a crash
	Obsolete    bool   `json:"obsolete,omitzero"`   // only the schedules of an earlier release run it, so apply leaves it out

	Settings map[string]jsontext.Value `json:"settings,omitzero"` // of its function
	Rate     string                    `json:"rate,omitzero"`     // of its limit; "" for none

	// SentPool is the pool that a call names unless it chooses another. It is "" for a typed task.
	SentPool string `json:"sent_pool,omitzero"`
}

// TaskVersion has what a worker needs to tell whether another version of its task may take a run.
type TaskVersion struct {
	ID          string `json:"id"`
	Signature   string `json:"signature"`
	TypesHash   string `json:"types_hash"`
	ModelFields string `json:"model_fields"`
	Async       bool   `json:"is_async"`
}

// Define sets the tasks with their definitions. codeHash covers all modules of the application.
func (a *App) Define(tasks []Task, codeHash string) {
	a.Definitions = slices.SortedFunc(slices.Values(tasks), func(a, b Task) int { return strings.Compare(a.Name, b.Name) })

	a.Tasks = nil
	for _, task := range a.Definitions {
		a.Tasks = append(a.Tasks, task.Name)
	}

	encoded, _ := json.Marshal(a.Definitions, json.Deterministic(true)) // they were read from JSON
	sum := sha256.Sum256(append(encoded, codeHash...))
	a.Digest = fmt.Sprintf("%x", sum[:16])
}

// Page returns the answer to an Ask with this DefinitionsFrom.
func (a App) Page(from *int) *App {
	all := a.Definitions
	a.Definitions = nil
	if from == nil || all == nil {
		return &a
	}

	a.Tasks = nil
	rest := all[min(max(*from, 0), len(all)):]

	for size := 0; len(rest) > 0 && size < pageBytesMax; rest = rest[1:] {
		encoded, _ := json.Marshal(rest[0])
		size += len(encoded)
		a.Definitions = append(a.Definitions, rest[0])
	}

	a.MoreDefinitions = len(rest) > 0
	return &a
}
