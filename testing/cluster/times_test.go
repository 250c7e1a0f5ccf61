package cluster_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/internal/timecases"
	"github.com/belfryhq/belfry/testing/wait"
)

// timeCase is a string, and when work is due that gets it. A refused string has no due.
type timeCase struct {
	text   string
	isTime bool
	due    func(now eventlog.Time) string
}

func (c timeCase) choose(ofDuration, ofTime string) string {
	if c.isTime {
		return ofTime
	}
	return ofDuration
}

func (c timeCase) check(t *testing.T, where string, now, due eventlog.Time, err error) {
	t.Helper()

	switch {
	case c.due == nil && err == nil:
		t.Errorf("%s reads %q as %v, want it refused", where, c.text, due)
	case c.due != nil && (err != nil || due.String() != c.due(now)):
		t.Errorf("%s reads %q as %v, %v, want %s", where, c.text, due, err, c.due(now))
	}
}

func readTimeCases(t *testing.T) (all []timeCase) {
	cases := timecases.Read(t)
	for text, ms := range cases.Durations {
		all = append(all, timeCase{text: text, due: func(now eventlog.Time) string { return (now + eventlog.Time(ms)).String() }})
	}
	for text, at := range cases.Times {
		all = append(all, timeCase{text: text, isTime: true, due: func(eventlog.Time) string { return at }})
	}
	for _, text := range slices.Concat(cases.RefusedDurations, cases.TooLong) {
		all = append(all, timeCase{text: text})
	}
	for _, text := range cases.RefusedTimes {
		all = append(all, timeCase{text: text, isTime: true})
	}
	return all
}

// dueRecord has the times of an item or a run.
type dueRecord struct {
	ID      string
	Created eventlog.Time `json:"created_date"`
	Due     eventlog.Time `json:"run_date_time"`
	Waiting *struct{ Since, Until eventlog.Time }
	Error   *eventlog.Error
	Status  api.Status
}

func TestANodeReadsTheSharedTimesAndDurations(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a process for each case")
	}
	t.Parallel()

	type fields = map[string]any
	p := cluster.New(t)
	p.Start()
	c := p.Client(api.Admin)
	ask := func(entity, verb string, in fields) (record dueRecord, _ error) {
		response, err := c.Ask(t.Context(), entity, verb, in)
		if err == nil {
			err = json.Unmarshal(response, &record)
		}
		return record, err
	}
	create := func(entity string, in fields) {
		if _, err := ask(entity, "create", in); err != nil {
			t.Fatal(err)
		}
	}
	checkWait := func(test timeCase, entity, name string) {
		run, err := ask(entity, "run", fields{"id": name, "data": fields{"text": test.text}})
		wait.Until(t, "the run to wait or end", func() bool {
			run, err = ask("run", "get", fields{"id": run.ID})
			return err != nil || run.Waiting != nil || run.Status.Final()
		})

		switch {
		case err != nil:
			t.Fatal(err)
		case run.Waiting != nil:
			test.check(t, name, run.Waiting.Since, run.Waiting.Until, nil)
		case run.Error != nil:
			test.check(t, name, 0, 0, fmt.Errorf("%+v", run.Error))
		case test.due == nil || test.due(run.Created) > eventlog.TimeOf(time.Now()).String():
			t.Errorf("%s has not waited for %q", name, test.text)
		}
	}

	create("function", fields{"name": "sleep", "code": "import valstorm\ndef execute(current_user, text=0, **rest): valstorm.sleep(text)"})
	for _, field := range []string{"for", "until"} {
		create("automation", fields{"name": field, "steps": []fields{{"name": "a", "wait": fields{field: "{{ data.text }}"}}}})
	}

	for _, test := range readTimeCases(t) {
		item, err := ask("item", "create", fields{"name": "a", "function": "sleep", test.choose("after", "run_date_time"): test.text})
		test.check(t, "item.create", item.Created, item.Due, err)
		if want := test.choose("invalid", "invalid_time"); err != nil && string(api.AsError(err).Code) != want {
			t.Errorf("%q: got %v, want the code %s, as in a play", test.text, err, want)
		}

		stdout, stderr, status := p.Belfry("item", "create", "--name=a", "--function=sleep", "-o=json", test.choose("--in", "--at"), test.text)
		err = json.Unmarshal([]byte(stdout), &item)
		if status != 0 {
			err = fmt.Errorf("status %d: %s", status, stderr)
		}
		test.check(t, "belfry item create", item.Created, item.Due, err)

		checkWait(test, "function", "sleep")
		checkWait(test, "automation", test.choose("for", "until"))
	}
}
