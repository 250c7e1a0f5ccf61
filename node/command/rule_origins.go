package command

import (
	"cmp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// originsBytesMax bounds the origins of an item with their separators, so that an alert fits one message of Slack.
const originsBytesMax = 2000

// origin names the schedule, function, automation or rule that an event is about, if any. It never has the name of an
// item, which may be personal data.
func (d *described) origin() eventlog.Merged {
	var name string
	switch {
	case d.Trigger != nil:
		name = "schedule " + d.Trigger.Name
	case d.Function != nil:
		name = "function " + cmp.Or(d.Function.Name, d.Function.ID)
	case d.Automation != nil:
		name = "automation " + cmp.Or(d.Automation.Name, d.Automation.ID)
	case d.Type == typeRuleFailed:
		name = "rule " + d.Name
	default:
		return eventlog.Merged{}
	}
	return eventlog.Merged{Origins: []string{name}}
}

// mergeOrigins returns the origins of both. It changes neither list.
func mergeOrigins(first, second eventlog.Merged) eventlog.Merged {
	merged := first
	merged.OriginsLeftOut += second.OriginsLeftOut

	const separator = len(", ")
	size := 0
	for _, name := range first.Origins {
		size += len(name) + separator
	}

	for _, name := range second.Origins {
		switch {
		case slices.Contains(merged.Origins, name):
		case size+len(name) > originsBytesMax:
			merged.OriginsLeftOut++
		default:
			merged.Origins = append(slices.Clip(merged.Origins), name)
			size += len(name) + separator
		}
	}
	return merged
}
