package command

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// An alert leaves Belfry, so it omits the arguments and the result of the run that it is about. The name and the key of an
// item are often made of its arguments. Users have stored copies of the templates, which no upgrade changes. So the leader
// applies this rule to what those copies read.

// postsWholeEvent is in the copies of the webhook template of 0.7.0 and before. Later ones omit the fields themselves.
const postsWholeEvent = `"key": run.key, "count": run.count, "data": data}`

// jobEvent has the fields of a described item or run that an alert may show.
type jobEvent struct {
	Type       string       `json:"type"`
	Trigger    eventlog.Ref `json:"trigger"`
	Function   eventlog.Ref `json:"function"`
	Automation eventlog.Ref `json:"automation"`
	CalledBy   *caller      `json:"called_by"`
}

// EventTitle names the schedule, or else the function or automation, if data is the event of an item or a run; else "".
func EventTitle(data jsontext.Value) string {
	return readJobEvent(data).title()
}

// DataFor returns the data of a job as the code of f gets it. A rule with data of its own has chosen each field.
func DataFor(f *projection.Function, job *projection.Job) jsontext.Value {
	data := job.Live.Data

	event := readJobEvent(data)
	if event.title() == "" || job.Live.DataFrom == "rule" || !strings.Contains(f.Code, postsWholeEvent) {
		return data
	}

	var fields api.Fields
	_ = json.Unmarshal(data, &fields) // readJobEvent has read it
	fields["name"] = api.JSON(event.title())
	fields["key"] = api.JSON("")
	fields["result"] = jsontext.Value("null")
	if event.CalledBy != nil {
		fields["called_by"] = api.JSON(caller{Run: event.CalledBy.Run})
	}
	return api.JSON(fields)
}

// FailureFor returns what a failure handler learns of the failed run. Only a schedule's run keeps its title.
func FailureFor(state *projection.State, job *projection.Job) eventlog.JobFailure {
	failure := *job.Live.Handles

	failed := state.Run(failure.Run)
	if failed == nil || failed.Kind != projection.KindTrigger {
		failure.Title = failure.Function
	}
	return failure
}

// readJobEvent returns the zero value for other data.
func readJobEvent(data jsontext.Value) jobEvent {
	var event jobEvent
	if !bytes.Contains(data, []byte(`"failures_in_a_row"`)) || json.Unmarshal(data, &event) != nil {
		return jobEvent{}
	}

	if !strings.HasPrefix(event.Type, "belfry.item.") && !strings.HasPrefix(event.Type, "belfry.run.") {
		return jobEvent{}
	}
	return event
}

func (e jobEvent) title() string {
	return cmp.Or(e.Trigger.Name, e.Function.Name, e.Automation.Name, e.Function.ID, e.Automation.ID)
}
