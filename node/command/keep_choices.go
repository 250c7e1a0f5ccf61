package command

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"

	"github.com/belfryhq/belfry/eventlog"
)

// The topics of choices that belong to one run. valstorm/_replay/failures.py writes them.
const (
	topicTries    = "tries"    // of the steps that have failed beside others
	topicUncaught = "uncaught" // names a step whose failure has ended the run, although steps of other futures followed it
)

// choices are those of a whole journal. Each topic has fields, and a later field replaces an earlier one.
type choices struct {
	name   string // of the last step with choices
	topics map[string]map[string]jsontext.Value
}

func mergeChoices(steps []eventlog.RunStep) choices {
	merged := choices{topics: map[string]map[string]jsontext.Value{}}
	for _, step := range steps {
		var topics map[string]map[string]jsontext.Value
		if !step.Choices || json.Unmarshal(step.Result, &topics) != nil { // code may forge them
			continue
		}

		merged.name = step.Name
		for topic, fields := range topics {
			if merged.topics[topic] == nil {
				merged.topics[topic] = map[string]jsontext.Value{}
			}
			maps.Copy(merged.topics[topic], fields)
		}
	}
	return merged
}

func (c choices) isUncaught(step eventlog.RunStep) bool {
	return step.Error != nil && c.topics[topicUncaught][step.Name] != nil
}

// forRerun returns the choices as one step, so that a thousand other steps still fit one event.
func (c choices) forRerun() []eventlog.RunStep {
	topics := maps.Clone(c.topics)
	delete(topics, topicTries)
	delete(topics, topicUncaught)
	if len(topics) == 0 {
		return nil
	}

	result, _ := json.Marshal(topics, json.Deterministic(true)) // it was read from JSON
	return []eventlog.RunStep{{Name: c.name, Kind: eventlog.StepWork, Thread: true, Choices: true, Result: result}}
}
