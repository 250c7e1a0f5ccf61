package project

import (
	"errors"
	"slices"

	"github.com/go-json-experiment/json"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// noHashesError is the refusal of a leader up to 0.6.0, or of a cluster that still has such a node.
type noHashesError struct{ error }

func (e noHashesError) Unwrap() error { return e.error }

// refusesHashes says whether the hashes in the request may be the cause of an error.
func (c *Change) refusesHashes(err error) bool {
	isTooNew := api.Is(err, api.UpgradePending) || api.Is(err, api.Invalid) && api.FieldOf(err) == "task.hash"
	return isTooNew && taskIn(c.request).Hash != ""
}

// needsFallback says whether apply must try again without hashes. A Belfry that has stored one refuses for another reason.
func needsFallback(err error, rs *records) bool {
	_, isRefused := errors.AsType[noHashesError](err)
	return isRefused && !slices.ContainsFunc(rs.all, func(r *record) bool { return r.Task.Hash != "" })
}

// dropHashes describes the tasks as 0.6.0 does. The first apply after the upgrade adds the hashes.
func (m *pairing) dropHashes() {
	for _, x := range m.pairs {
		task := taskIn(x.wanted)
		if task.Hash == "" && task.CodePool == "" {
			continue
		}

		task.Hash = ""
		task.TypesHash = ""
		task.ModelFields = ""
		task.Schema = ""
		task.CodePool = ""
		x.wanted["task"] = api.JSON(task)
	}
}

func taskIn(fields api.Fields) (task eventlog.Task) {
	_ = json.Unmarshal(fields["task"], &task) // only tasks have it
	return task
}
