package command_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

// names returns n names of environment variables.
func names(n int) *[]string {
	list := make([]string, n)
	for i := range list {
		list[i] = fmt.Sprint("V", i)
	}
	return &list
}

// The limits of a function accept values up to their bounds, and refuse those beyond.
func TestBoundsOfFunctionLimits(t *testing.T) {
	list := func(names ...string) *[]string { return &names }
	for field, c := range map[string]struct{ valid, invalid []api.FunctionInput }{
		"isolation": {
			[]api.FunctionInput{{Isolation: new("warm")}, {Isolation: new("shared")}, {Isolation: new("fresh")}},
			[]api.FunctionInput{{Isolation: new("")}, {Isolation: new("Fresh")}, {Isolation: new("cold")}},
		},
		"keep_worker": {
			[]api.FunctionInput{{KeepWorker: new(true)}, {KeepWorker: new(true), Isolation: new("shared")}, {KeepWorker: new(false), Isolation: new("fresh")}},
			[]api.FunctionInput{{KeepWorker: new(true), Isolation: new("fresh")}},
		},
		"kill_after": {
			[]api.FunctionInput{{KillAfter: new("0s")}, {KillAfter: new("100ms")}, {KillAfter: new("1h")}},
			[]api.FunctionInput{{KillAfter: new("")}, {KillAfter: new("99ms")}, {KillAfter: new("-1s")}, {KillAfter: new("61m")}},
		},
		"slots": {
			[]api.FunctionInput{{Slots: new(0)}, {Slots: new(1)}, {Slots: new(1000)}},
			[]api.FunctionInput{{Slots: new(-1)}, {Slots: new(1001)}},
		},
		"sandbox": {
			[]api.FunctionInput{{Sandbox: new("")}, {Sandbox: new("none")}, {Sandbox: new("process")}, {Sandbox: new("restricted")}, {Sandbox: new("isolated")}},
			[]api.FunctionInput{{Sandbox: new("jail")}, {Sandbox: new(" none")}},
		},
		"cpu_limit": {
			[]api.FunctionInput{{CPULimit: new("0s")}, {CPULimit: new("100ms")}, {CPULimit: new("7d")}},
			[]api.FunctionInput{{CPULimit: new("")}, {CPULimit: new("99ms")}, {CPULimit: new("-1s")}, {CPULimit: new("7d1s")}, {CPULimit: new("much")}},
		},
		"process_limit": {
			[]api.FunctionInput{{ProcessLimit: new(1)}, {ProcessLimit: new(4096)}},
			[]api.FunctionInput{{ProcessLimit: new(0)}, {ProcessLimit: new(-1)}, {ProcessLimit: new(4097)}},
		},
		"file_limit": {
			[]api.FunctionInput{{FileLimit: new(16)}, {FileLimit: new(65536)}},
			[]api.FunctionInput{{FileLimit: new(15)}, {FileLimit: new(65537)}},
		},
		"file_size_limit": {
			[]api.FunctionInput{{FileSizeLimit: new("0B")}, {FileSizeLimit: new("0")}, {FileSizeLimit: new("1MiB")}, {FileSizeLimit: new("5000GiB")}},
			[]api.FunctionInput{{FileSizeLimit: new("")}, {FileSizeLimit: new("1023KiB")}, {FileSizeLimit: new("-1")}, {FileSizeLimit: new("all")}},
		},
		"output_limit": {
			[]api.FunctionInput{{OutputLimit: new("1KiB")}, {OutputLimit: new("1MiB")}},
			[]api.FunctionInput{{OutputLimit: new("1023B")}, {OutputLimit: new("1048577B")}, {OutputLimit: new("lots")}},
		},
		"env": {
			[]api.FunctionInput{{Env: list()}, {Env: list("A", "a", "_", "API_KEY2", "PATHS", "MYPYTHON")}, {Env: names(api.EnvEntriesMax)}, {Env: list("*", "A", "A*", "B?", "PATH*", "BELFRY_URL?")}, {Env: list(strings.Repeat("N", 128))}},
			[]api.FunctionInput{
				{Env: list("")}, {Env: list("1A")}, {Env: list("A=b")}, {Env: list("A B")}, {Env: list("É")}, {Env: list("A\n")}, {Env: list("A", "B", "A")},
				{Env: list("?")}, {Env: list("*_URL")}, {Env: list("A*?")}, {Env: list("A", "A?")}, {Env: list("A*", "A*")},
				{Env: list("PATH?")}, {Env: list("LD_*")}, {Env: list("BELFRY_*")},
				{Env: names(api.EnvEntriesMax + 1)}, {Env: list(strings.Repeat("N", 129))},
				{Env: list("PATH")}, {Env: list("HOME")}, {Env: list("TMPDIR")}, {Env: list("LANG")}, {Env: list("TZ")},
				{Env: list("PYTHONPATH")}, {Env: list("PYTHON")}, {Env: list("LD_PRELOAD")},
			},
		},
	} {
		s := given(functionID, function())
		for _, in := range c.valid {
			if got := s.decide(command.Update{Entity: eventlog.EntityFunction, By: by("admin"), ID: functionID, Fields: command.ReadBody(request(in))}); got != "function.updated" && got != "" {
				t.Errorf("an update with a valid %s: got %s, want function.updated or no event", field, got)
			}
		}
		for n, in := range c.invalid {
			update, err := command.NewUpdate(by("admin"), eventlog.EntityFunction, command.ReadBody(request(in)), "")
			if err == nil {
				update.ID = functionID
				_, err = command.Decide(s.State, update)
			}
			if err == nil || api.FieldOf(err) != field {
				t.Errorf("an update with invalid %s number %d: got the error %+v, want one about this field", field, n, err)
			}
			in.Name, in.Code = new("f"), new("c")
			_, err = command.NewCreate(by("admin"), eventlog.EntityFunction, request(in), functionID)
			if !api.Is(err, api.Invalid) || api.FieldOf(err) != field || !strings.Contains(api.AsError(err).Message, ": ") {
				t.Errorf("a create with invalid %s number %d: got the error %+v, want one about this field, with advice", field, n, err)
			}
		}
	}
}

// The event of a new function has the default limits, so later defaults do not change it.
func TestDefaultLimitsOfAFunction(t *testing.T) {
	c, err := command.NewCreate(by("admin"), eventlog.EntityFunction, request(api.FunctionInput{Name: new("f"), Code: new("c"), Env: names(0)}), functionID)
	if err != nil {
		t.Fatal(err)
	}
	d := c.Function()
	if d.Isolation != "warm" || d.Sandbox != "" || d.CPULimit != 0 || d.ProcessLimit != 64 || d.FileLimit != 256 || d.FileSizeLimit != 0 || d.OutputLimit != 1<<20 || d.Env != nil {
		t.Errorf("the defaults are %+v", d)
	}
}

// An update of the limits makes no new version of the code. Its event has only the changed fields.
func TestAnUpdateOfLimits(t *testing.T) {
	s := given(functionID, function())
	update := command.Update{Entity: eventlog.EntityFunction, By: by("admin"), ID: functionID, Fields: command.ReadBody([]byte(`{
		"isolation":"fresh","sandbox":"isolated","cpu_limit":"1s","process_limit":8,"file_limit":32,"output_limit":"2KiB","env":["V0","V1"],"timeout":null}`))}
	events, err := command.Decide(s.State, update)
	if err != nil || len(events) != 1 {
		t.Fatal(events, err)
	}
	d := events[0].Data.(*eventlog.Updated)
	if want := `{"timeout":"5m","isolation":"fresh","sandbox":"isolated","cpu_limit":"1s","process_limit":8,"file_limit":32,"output_limit":"2KiB","env":["V0","V1"]}`; string(d.Changes) != want {
		t.Errorf("the event has the changes %s, want %s", d.Changes, want)
	}
	s.add(functionID, d)
	if events, err = command.Decide(s.State, update); len(events) > 0 || err != nil {
		t.Errorf("the same update again: got the events %v and the error %v, want neither", events, err)
	}
	update.Fields = command.ReadBody([]byte(`{"env":[]}`))
	if events, _ = command.Decide(s.State, update); len(events) != 1 || string(events[0].Data.(*eventlog.Updated).Changes) != `{"env":[]}` {
		t.Errorf("an update with an empty env: got the events %v, want one that empties it", events)
	}
}

// The last event of an attempt says in which sandbox it ran and how it was stopped. Unknown values are left out.
func TestTheEndOfAnAttemptNamesItsSandbox(t *testing.T) {
	ended := func(p eventlog.Payload) eventlog.Ended {
		switch d := p.(type) {
		case *eventlog.Completed:
			return d.Ended
		case *eventlog.Failed:
			return d.Ended
		case *eventlog.Canceled:
			return d.Ended
		case *eventlog.RetryScheduled:
			return d.Ended
		}
		t.Fatalf("%T does not end an attempt", p)
		return eventlog.Ended{}
	}
	once, twice := item(), item(func(c *eventlog.ItemCreated) { c.Retry = &eventlog.Retry{MaxAttempts: 2, Multiplier: 1} })
	for name, c := range map[string]struct {
		item             *eventlog.ItemCreated
		how              command.Ending
		sandbox, stopped string
		want             string
	}{
		"a failure":                        {once, command.EndedFailed, "none", "killed", "none killed"},
		"a failure with a retry":           {twice, command.EndedFailed, "isolated", "asked", "isolated asked"},
		"a cancel":                         {once, command.EndedCanceled, "process", "asked", "process asked"},
		"a result":                         {once, command.EndedCompleted, "restricted", "", "restricted "},
		"a result after a request to stop": {once, command.EndedCompleted, "restricted", "asked", "restricted "},
		"unknown values":                   {once, command.EndedFailed, "jail", strings.Repeat("x", 1<<20), " "},
		"no values":                        {once, command.EndedFailed, "", "", " "},
	} {
		s := given(functionID, function(), itemID, c.item, claimed(1))
		f := finish(1, c.how)
		f.Result, f.Sandbox, f.Stopped = []byte("1"), eventlog.Sandbox(c.sandbox), eventlog.Stop(c.stopped)
		events, err := command.Decide(s.State, f)
		if err != nil || len(events) != 1 {
			t.Fatal(name, events, err)
		}
		e := ended(events[0].Data)
		if got := string(e.Sandbox) + " " + string(e.Stopped); got != c.want {
			t.Errorf("%s: got %.50q, want %q", name, got, c.want)
		}
	}
}

func TestAFunctionWithKeepWorkerCannotBecomeFresh(t *testing.T) {
	kept := function()
	kept.KeepWorker = true
	s := given(functionID, kept)
	update := func(fields string) error {
		_, err := command.Decide(s.State, command.Update{Entity: eventlog.EntityFunction, By: by("admin"), ID: functionID, Fields: command.ReadBody([]byte(fields))})
		return err
	}

	if err := update(`{"isolation":"fresh"}`); !api.Is(err, api.Invalid) || api.FieldOf(err) != "isolation" {
		t.Errorf("got %v, want an invalid isolation", err)
	}
	if err := update(`{"isolation":"fresh","keep_worker":false}`); err != nil {
		t.Error(err)
	}
}
