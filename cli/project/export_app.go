package project

import (
	"encoding/json/jsontext"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Export neither imports nor edits an application. It writes the application's name, and [[task]] for the settings of its tasks.

// appOf returns the application of a project's records, or "".
func appOf(project string, rs *records) string {
	for _, r := range rs.all {
		if r.app() != "" && r.Applied.Project == project && !r.pruned() {
			return r.app()
		}
	}
	return ""
}

// takeApp exports the tasks, and the other records that applications define.
func (x *exporter) takeApp(p *Project, fresh, overwrite bool) {
	foreign := 0
	for _, r := range x.records.all {
		switch {
		case r.app() == "", r.pruned():
		case !p.owns(r):
			foreign++
		case r.entity == eventlog.EntityFunction:
			x.takeTask(r, p.app.tableOf(r.Task.Name), fresh, overwrite)
		case len(r.ChangedByHand) > 0:
			x.notef("%s of %v was changed manually, and is left out: change it in %s", strings.Join(r.ChangedByHand, ", "), r, r.app())
		}
	}

	if fresh && foreign > 0 {
		x.notef("records of the applications of other projects are left out (%d): export each with --project", foreign)
	}
}

// takeTask writes the settings that were changed by hand. table may be nil.
func (x *exporter) takeTask(r *record, table *entry, fresh, overwrite bool) {
	if r.changedByHand("name") || r.changedByHand("task") {
		x.notef("%v was renamed or redefined manually, which is left out: belfry apply DIR --overwrite undoes it", r)
	}

	hadTable := fresh && r.Applied.File == manifest
	keys := slices.DeleteFunc(taskKeys(), func(key string) bool {
		wanted := r.changedByHand(key) || hadTable && r.Applied.Sent[key] != ""
		return key == "name" || !wanted
	})

	if table != nil {
		x.editTaskTable(table, r, keys, overwrite)
	} else if len(keys) > 0 {
		x.addTaskTable(r, keys)
	}
}

func (x *exporter) editTaskTable(table *entry, r *record, keys []string, overwrite bool) {
	written := table.fields.Hashes()
	sent := x.pairing.resolve(table).Hashes()
	for _, key := range keys {
		value := x.taskSetting(r, key)
		switch {
		case written[key] == hashOf(value):
		case written[key] != "" && sent[key] != r.Applied.Sent[key] && !overwrite:
			x.faults = append(x.faults, table.fault(key, api.Conflict, changedTwice, key, r))
		default:
			x.set(table, key, value)
		}
	}
}

func (x *exporter) addTaskTable(r *record, keys []string) {
	text, _ := x.tree.read(manifest) // it was read before
	lines := []string{strings.TrimRight(text, "\n"), "", "[[" + taskTable + "]]", keyLine("name", api.JSON(r.Task.Name))}
	for _, key := range keys {
		lines = append(lines, keyLine(key, x.taskSetting(r, key)))
	}
	x.tree.edits[manifest] = strings.Join(lines, "\n") + "\n"
}

// taskSetting spells out a default too, since an absent key has the application's value.
func (x *exporter) taskSetting(r *record, key string) jsontext.Value {
	switch {
	case r.fields[key] != nil:
		return x.pairing.withNames(r.fields)[key]
	case key == "kill_after": // the only duration that a record leaves out
		return api.JSON("0s")
	case key == "runs_per_worker":
		return api.JSON(0)
	case key == "retry_on", key == "no_retry_on", key == confidentialKey:
		return jsontext.Value("[]")
	}
	return api.JSON("")
}
