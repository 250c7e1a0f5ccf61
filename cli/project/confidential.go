package project

import (
	"encoding/json/v2"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

const confidentialKey = "confidential"

// addConfidential adds the names that the application declares to those of a table, which would otherwise expose them.
func addConfidential(table, declared api.Fields) {
	var names, further []string
	if json.Unmarshal(table[confidentialKey], &names) != nil || json.Unmarshal(declared[confidentialKey], &further) != nil {
		return // one of them is absent, or Belfry refuses it
	}

	for _, name := range further {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	table[confidentialKey] = api.JSON(names)
}

// checkScheduleNames refuses a schedule that Celery has named after its call, if the task has confidential arguments.
func (p *Project) checkScheduleNames() {
	for _, task := range p.app.tables {
		var names []string
		_ = json.Unmarshal(task.fields[confidentialKey], &names) // most tasks have none

		for _, e := range p.entries {
			_, arguments, isCall := strings.Cut(e.name, task.name+"(")
			if len(names) > 0 && e.ofApp && e.entity == eventlog.EntityTrigger && isCall && !strings.HasPrefix(arguments, ")") {
				p.faults = append(p.faults, task.fault(confidentialKey, api.Invalid,
					"a periodic task of %s is named after its arguments, which are confidential: give add_periodic_task a name", task.name))
			}
		}
	}
}
