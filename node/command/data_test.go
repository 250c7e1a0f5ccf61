package command_test

import (
	"encoding/json/jsontext"
	"reflect"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

// An event has the same data before it is stored and after it is read. Otherwise the leader and other nodes would
// have different states.
func TestDataIsNormalizedBeforeItIsStored(t *testing.T) {
	s := given(functionID, function())
	for _, spelled := range []string{ // the log writes this JSON in another way
		`{"name": "M\u00fcller"}`, `{"path":"a\/b"}`, `{"\u006b":"\u2028"}`, `{"half":"\ud83d"}`, "{\"raw\":\"\xff\"}", `{ "list" : [ 1.0, -0 ] }`,
	} {
		data := jsontext.Value(spelled)
		ref := &api.RefInput{IDOrName: functionID}
		creates := map[string]func() (command.Command, error){
			"an item": func() (command.Command, error) {
				return command.NewCreate(by("admin"), eventlog.EntityItem, request(api.ItemInput{Name: new("i"), RunDateTime: new(at.String()), Function: ref, Data: data}), itemID)
			},
			"a trigger": func() (command.Command, error) {
				return command.NewCreate(by("admin"), eventlog.EntityTrigger, request(api.TriggerInput{Name: new("t"), CronSchedule: new("@daily"), Function: ref, Data: data}), triggerID)
			},
			"a call": func() (command.Command, error) {
				return command.NewCall(by("admin"), api.Call{ID: functionID, Data: data}, eventlog.EntityFunction, runID)
			},
			"a step": func() (command.Command, error) {
				steps := []api.StepInput{{Name: new("s"), Function: ref, Data: data}}
				return command.NewCreate(by("admin"), eventlog.EntityAutomation, request(api.AutomationInput{Name: new("a"), Steps: steps}), automationID)
			},
			"a user": func() (command.Command, error) {
				return command.NewCreate(by("admin"), eventlog.EntityUser, request(api.UserInput{ID: "ann", Fields: map[string]jsontext.Value{"more": data}}), "")
			},
		}
		for kind, build := range creates {
			c, err := build()
			if err != nil {
				t.Errorf("%s with the data %s: %v", kind, spelled, err)
				continue
			}
			events, err := command.Decide(s.State, c)
			if err != nil || len(events) != 1 {
				t.Errorf("%s with the data %s: %v", kind, spelled, err)
				continue
			}
			if read := readBack(t, events[0]); !reflect.DeepEqual(read.Data, events[0].Data) {
				t.Errorf("%s with the data %s: decided as %+v, but read as %+v", kind, spelled, events[0].Data, read.Data)
			}
		}
	}
}

// readBack encodes an event and decodes it again.
func readBack(t *testing.T, e eventlog.Event) eventlog.Event {
	t.Helper()
	encoded, err := eventlog.Encode(&e)
	if err != nil {
		t.Fatal(err)
	}
	read, err := eventlog.Decode(eventlog.AppendCommit(nil, []eventlog.Encoded{encoded}, []uint64{e.Prev}))
	if err != nil {
		t.Fatal(err)
	}
	return read[0]
}

// Data with a duplicate name is refused, because events cannot hold it.
func TestDataWithADuplicateNameIsRefused(t *testing.T) {
	for _, data := range []string{`{"k":1,"k":2}`, `{"k":1,"\u006b":2}`, `{"deep":{"\ud83d":1,"\ud83e":2}}`} {
		_, err := command.NewCall(by("admin"), api.Call{ID: functionID, Data: jsontext.Value(data)}, eventlog.EntityFunction, runID)
		if !api.Is(err, api.Invalid) || api.FieldOf(err) != "data" {
			t.Errorf("a call with the data %s: got the error %v, want invalid with the field data", data, err)
		}
		_, err = command.NewCreate(by("admin"), eventlog.EntityUser, request(api.UserInput{ID: "ann", Fields: map[string]jsontext.Value{"more": jsontext.Value(data)}}), "")
		if !api.Is(err, api.Invalid) || !strings.HasPrefix(api.FieldOf(err), "more") {
			t.Errorf("a user with the field %s: got the error %v, want invalid with the field more", data, err)
		}
	}
}

// If several fields are invalid, the error always names the same one.
func TestTheFirstInvalidFieldIsReported(t *testing.T) {
	fields := map[string]jsontext.Value{"revision": jsontext.Value("1"), "email": jsontext.Value("1"), "seq": jsontext.Value("1")}
	for range 50 {
		if _, err := command.NewCreate(by("admin"), eventlog.EntityUser, request(api.UserInput{ID: "ann", Fields: fields}), ""); err == nil || api.FieldOf(err) != "email" {
			t.Fatalf("got the error %v, want one about email", err)
		}
	}
}

// A result that is nested too deeply fails the run, and the event can still be read.
func TestDeeplyNestedResultsFail(t *testing.T) {
	s := given(functionID, function(), itemID, item(), claimed(1))
	for depth, completes := range map[int]bool{api.ResultDepthMax: true, api.ResultDepthMax + 1: false, 9_997: false, 9_998: false, 10_000: false} {
		f := finish(1, command.EndedCompleted)
		f.Result = jsontext.Value(strings.Repeat("[", depth) + strings.Repeat("]", depth))
		events, err := command.Decide(s.State, f)
		if err != nil || len(events) != 1 {
			t.Fatalf("a result nested %d deep: %v", depth, err)
		}
		read := readBack(t, events[0])
		if _, completed := read.Data.(*eventlog.Completed); completed != completes {
			t.Errorf("a result nested %d deep became %s, want it completed: %t", depth, read.Type(), completes)
		}
		if d, failed := read.Data.(*eventlog.Failed); failed && d.Error.Type != command.ErrorResultTooLarge {
			t.Errorf("a result nested %d deep failed with %+v, want ResultTooLarge", depth, d.Error)
		}
	}
}

// Invalid UTF-8 in a report is replaced in the event, but not in the command.
func TestInvalidUTF8InReportsIsReplaced(t *testing.T) {
	s := given(functionID, function(), itemID, item(func(c *eventlog.ItemCreated) { c.Retry = &eventlog.Retry{MaxAttempts: 3, Multiplier: 1} }), claimed(1))
	f := finish(1, command.EndedFailed)
	f.Error = eventlog.Error{Type: "E\xff", ClassPath: "m.E\xff", Message: "\xffm", Traceback: strings.Repeat("\xff", 100_000)}
	f.Logs = []eventlog.LogLine{{Stream: "s\xff", Text: "t\xff"}}
	events, _ := command.Decide(s.State, f)
	if read := readBack(t, events[0]); !reflect.DeepEqual(read.Data, events[0].Data) {
		t.Errorf("the event was decided as %+v, but read as %+v", events[0].Data, read.Data)
	}
	if l := f.Logs[0]; l.Stream != "s\xff" || l.Text != "t\xff" {
		t.Errorf("Decide changed the log line of its command to %+v", l)
	}
}
