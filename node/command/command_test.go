package command_test

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

const (
	at         = eventlog.Time(1_800_000_000_000) // the time of commands
	itemID     = "sci_0000000000000001"
	functionID = "fun_0000000000000001"
)

func by(user string) command.By { return command.By{User: user, Now: at, CauseIndex: -1} }

// state is a projection that follows from the given events. Each event is a commit of its own.
type state struct {
	*projection.State
	seq       uint64
	revisions map[string]uint64
}

// given folds events into a state. Its arguments are the id of a record, then the payloads of its events, then the
// next id.
func given(payloads ...any) *state {
	s := &state{State: projection.NewState(), revisions: map[string]uint64{}}
	for _, e := range command.Elected(command.BySystem(1), "local", s.State, eventlog.NodeElected{Process: "p", Stream: "s"}) {
		s.Evolve(&e, projection.At{Seq: 1, Node: "local"})
	}
	id := ""
	for _, p := range payloads {
		switch p := p.(type) {
		case string:
			id = p
		case eventlog.Payload:
			s.add(id, p)
		}
	}
	return s
}

// add folds one more event of a record.
func (s *state) add(id string, p eventlog.Payload) {
	entity := eventlog.EntityUser
	for prefix, of := range map[string]eventlog.Entity{
		eventlog.PrefixFunction: eventlog.EntityFunction, eventlog.PrefixItem: eventlog.EntityItem, eventlog.PrefixTrigger: eventlog.EntityTrigger,
		eventlog.PrefixAutomation: eventlog.EntityAutomation, eventlog.PrefixRun: eventlog.EntityRun, eventlog.PrefixRule: eventlog.EntityRule,
	} {
		if strings.HasPrefix(id, prefix) {
			entity = of
		}
	}
	s.seq++
	s.revisions[id]++
	e := eventlog.Event{Subject: id, Time: at - 1000, Revision: s.revisions[id], Actor: "admin", CauseIndex: -1, Entity: entity, Data: p}
	e.Partition = eventlog.PartitionOf(e.Entity, id)
	s.Evolve(&e, projection.At{Seq: s.seq, Node: "local"})
}

// decide runs a command, and returns the types of its events, or the code of its error.
func (s *state) decide(c command.Command) string {
	events, err := command.Decide(s.State, c)
	if err != nil {
		return string(api.AsError(err).Code)
	}
	var types []string
	for _, e := range events {
		types = append(types, strings.TrimPrefix(string(e.Type()), "belfry."))
	}
	return strings.Join(types, " ")
}

// function returns the event that creates a function.
func function() *eventlog.FunctionCreated {
	return &eventlog.FunctionCreated{Name: "f", FunctionSpec: eventlog.FunctionSpec{Code: "c", Version: 1, Retry: eventlog.DefaultRetry(), Pool: "default"}}
}

// item returns the event that creates an item, due now.
func item(more ...func(*eventlog.ItemCreated)) *eventlog.ItemCreated {
	c := &eventlog.ItemCreated{Name: "i", ItemSpec: eventlog.ItemSpec{RunDateTime: at, Function: eventlog.Ref{ID: functionID}}}
	for _, change := range more {
		change(c)
	}
	return c
}

func runAttempt(attempt int) eventlog.RunAttempt {
	return eventlog.RunAttempt{Run: eventlog.RunOfItem(itemID), Attempt: attempt, ScheduledFor: at, Executor: "local"}
}

// claimed returns the event that gives the item to an executor.
func claimed(attempt int) *eventlog.Claimed {
	return &eventlog.Claimed{RunAttempt: runAttempt(attempt), Incarnation: "i1", Pool: "default"}
}

// claim returns the command that gives the item to an executor.
func claim() command.ClaimJob {
	return command.ClaimJob{By: command.BySystem(at), ID: itemID, Executor: "local", Incarnation: "i1", Pool: "default"}
}

// finish returns the command that ends an attempt of the item.
func finish(attempt int, how command.Ending) command.FinishAttempt {
	return command.FinishAttempt{By: command.BySystem(at), ID: itemID, Attempt: attempt, Executor: "local", Incarnation: "i1", Ending: how}
}

func cancel(user string) command.CancelJob { return command.CancelJob{By: by(user), ID: itemID} }

// Decide turns a command into events, or refuses it, depending on the state of its record.
func TestDecide(t *testing.T) {
	lost := &eventlog.Interrupted{RunAttempt: runAttempt(1), Reason: eventlog.InterruptionLost}
	retried := &eventlog.RetryScheduled{RunAttempt: runAttempt(1), RetryAt: at}
	completed := &eventlog.Completed{RunAttempt: runAttempt(1)}
	canceled := &eventlog.Canceled{}
	ann := &eventlog.UserCreated{Name: "ann"}
	final := finish(1, command.EndedFailed)
	final.Final = true
	tooLarge := finish(1, command.EndedCompleted)
	tooLarge.Result = []byte(`"` + strings.Repeat("x", api.DataBytesMax) + `"`)
	tooDeep := finish(1, command.EndedCompleted)
	tooDeep.Result = []byte(strings.Repeat("[", api.ResultDepthMax+1) + strings.Repeat("]", api.ResultDepthMax+1))
	failOnLoss := function()
	failOnLoss.OnExecutorLoss = eventlog.LossFail
	twoAttempts := &eventlog.Retry{MaxAttempts: 2, Backoff: 1, Multiplier: 1, MaxBackoff: 1}
	threeLosses := []any{functionID, function(), itemID, item()}
	for n := 1; n <= 3; n++ {
		threeLosses = append(threeLosses, claimed(n), &eventlog.Interrupted{RunAttempt: runAttempt(n), Reason: eventlog.InterruptionLost})
	}
	five := uint64(5)
	zero := uint64(0)
	for name, c := range map[string]struct {
		given *state
		when  command.Command
		then  string
	}{
		"a queued item that is due is claimed":                       {given(functionID, function(), itemID, item()), claim(), "item.claimed"},
		"an item that is not due is not claimed":                     {given(functionID, function(), itemID, item(func(c *eventlog.ItemCreated) { c.RunDateTime = at + 1 })), claim(), ""},
		"a claimed item is not claimed again":                        {given(functionID, function(), itemID, item(), claimed(1)), claim(), ""},
		"a canceled item is not claimed":                             {given(functionID, function(), itemID, item(), canceled), claim(), ""},
		"a completed item is not claimed":                            {given(functionID, function(), itemID, item(), claimed(1), completed), claim(), ""},
		"an interrupted item is claimed again":                       {given(functionID, function(), itemID, item(), claimed(1), lost), claim(), "item.claimed"},
		"an unknown item is not claimed":                             {given(functionID, function()), claim(), ""},
		"an item of a deleted function fails":                        {given(itemID, item()), claim(), "item.claimed item.failed"},
		"an item of a deleted user fails":                            {given(functionID, function(), itemID, item(func(c *eventlog.ItemCreated) { c.RunningUser = "gone" })), claim(), "item.claimed item.failed"},
		"a result completes the item":                                {given(functionID, function(), itemID, item(), claimed(1)), finish(1, command.EndedCompleted), "item.completed"},
		"a failure without a retry fails the item":                   {given(functionID, function(), itemID, item(), claimed(1)), finish(1, command.EndedFailed), "item.failed"},
		"a failure with attempts left is retried":                    {given(functionID, function(), itemID, item(func(c *eventlog.ItemCreated) { c.Retry = twoAttempts }), claimed(1)), finish(1, command.EndedFailed), "item.retry_scheduled"},
		"a failure of the last attempt fails the item":               {given(functionID, function(), itemID, item(func(c *eventlog.ItemCreated) { c.Retry = twoAttempts }), claimed(1), retried, claimed(2)), finish(2, command.EndedFailed), "item.failed"},
		"a final failure is not retried":                             {given(functionID, function(), itemID, item(func(c *eventlog.ItemCreated) { c.Retry = twoAttempts }), claimed(1)), final, "item.failed"},
		"a result that is too large is not retried":                  {given(functionID, function(), itemID, item(func(c *eventlog.ItemCreated) { c.Retry = twoAttempts }), claimed(1)), tooLarge, "item.failed"},
		"a result that is nested too deeply is not retried":          {given(functionID, function(), itemID, item(func(c *eventlog.ItemCreated) { c.Retry = twoAttempts }), claimed(1)), tooDeep, "item.failed"},
		"a lost attempt does not count as one of the retries":        {given(functionID, function(), itemID, item(func(c *eventlog.ItemCreated) { c.Retry = twoAttempts }), claimed(1), lost, claimed(2)), finish(2, command.EndedFailed), "item.retry_scheduled"},
		"a lost executor interrupts the item":                        {given(functionID, function(), itemID, item(), claimed(1)), finish(1, command.EndedLost), "item.interrupted"},
		"a lost executor fails the item if the function says so":     {given(functionID, failOnLoss, itemID, item(), claimed(1)), finish(1, command.EndedLost), "item.failed"},
		"the fourth lost executor fails the item":                    {given(append(threeLosses, claimed(4))...), finish(4, command.EndedLost), "item.failed"},
		"an item may be handed back after three losses":              {given(append(threeLosses, claimed(4))...), finish(4, command.EndedHandedBack), "item.interrupted"},
		"an attempt that was canceled cancels the item":              {given(functionID, function(), itemID, item(), claimed(1)), finish(1, command.EndedCanceled), "item.canceled"},
		"a report of another attempt changes nothing":                {given(functionID, function(), itemID, item(), claimed(1)), finish(2, command.EndedCompleted), ""},
		"a report of an earlier attempt changes nothing":             {given(functionID, function(), itemID, item(), claimed(1), lost, claimed(2)), finish(1, command.EndedCompleted), ""},
		"a report of another executor changes nothing":               {given(functionID, function(), itemID, item(), claimed(1)), func() command.Command { f := finish(1, command.EndedCompleted); f.Executor = "other"; return f }(), ""},
		"a report of another incarnation changes nothing":            {given(functionID, function(), itemID, item(), claimed(1)), func() command.Command { f := finish(1, command.EndedCompleted); f.Incarnation = "i0"; return f }(), ""},
		"a report after the end changes nothing":                     {given(functionID, function(), itemID, item(), claimed(1), completed), finish(1, command.EndedFailed), ""},
		"a queued item is canceled":                                  {given(functionID, function(), itemID, item()), cancel("admin"), "item.canceled"},
		"an item that waits for its retry is canceled":               {given(functionID, function(), itemID, item(), claimed(1), retried), cancel("admin"), "item.canceled"},
		"a second cancel changes nothing":                            {given(functionID, function(), itemID, item(), canceled), cancel("admin"), ""},
		"a running item cannot be canceled":                          {given(functionID, function(), itemID, item(), claimed(1)), cancel("admin"), "illegal_transition"},
		"a completed item cannot be canceled":                        {given(functionID, function(), itemID, item(), claimed(1), completed), cancel("admin"), "illegal_transition"},
		"an unknown item cannot be canceled":                         {given(functionID, function()), cancel("admin"), "not_found"},
		"an unknown user is refused":                                 {given(functionID, function(), itemID, item()), cancel("eve"), "unknown_user"},
		"a cancel with an outdated revision conflicts":               {given(functionID, function(), itemID, item()), command.CancelJob{By: by("admin"), ID: itemID, IfRevision: &zero}, "conflict"},
		"a function without open items is deleted":                   {given(functionID, function(), itemID, item(), canceled), command.Delete{Entity: eventlog.EntityFunction, By: by("admin"), ID: functionID}, "function.deleted"},
		"a function with open items cannot be deleted":               {given(functionID, function(), itemID, item()), command.Delete{Entity: eventlog.EntityFunction, By: by("admin"), ID: functionID}, "in_use"},
		"the name of a deleted function is free":                     {given(functionID, function(), &eventlog.Deleted{Name: "f"}), createFunction(functionID+"x", api.FunctionInput{Name: new("f"), Code: new("c")}), "function.created"},
		"an update with the same code changes nothing":               {given(functionID, function()), command.Update{Entity: eventlog.EntityFunction, By: by("admin"), ID: functionID, Fields: command.ReadBody(request(api.FunctionInput{Code: new("c")}))}, ""},
		"an update with a future revision conflicts":                 {given(functionID, function()), command.Update{Entity: eventlog.EntityFunction, By: by("admin"), ID: functionID, IfRevision: &five, Fields: command.ReadBody(request(api.FunctionInput{Code: new("d")}))}, "conflict"},
		"a user may edit a function whose items run as that user":    {given("ann", ann, functionID, function(), itemID, item(func(c *eventlog.ItemCreated) { c.RunningUser = "ann" })), command.Update{Entity: eventlog.EntityFunction, By: by("ann"), ID: functionID, Fields: command.ReadBody(request(api.FunctionInput{Code: new("d")}))}, "function.updated"},
		"a user may not edit a function whose items run as others":   {given("ann", ann, functionID, function(), itemID, item()), command.Update{Entity: eventlog.EntityFunction, By: by("ann"), ID: functionID, Fields: command.ReadBody(request(api.FunctionInput{Code: new("d")}))}, "forbidden"},
		"the last superuser cannot be deleted":                       {given(), command.Delete{Entity: eventlog.EntityUser, By: by("admin"), ID: "admin"}, "forbidden"},
		"a user cannot be deleted while open items run as that user": {given("ann", ann, functionID, function(), itemID, item(func(c *eventlog.ItemCreated) { c.RunningUser = "ann" })), command.Delete{Entity: eventlog.EntityUser, By: by("admin"), ID: "ann"}, "in_use"},
		"a user without open items is deleted":                       {given("ann", ann), command.Delete{Entity: eventlog.EntityUser, By: by("admin"), ID: "ann"}, "user.deleted"},
		"a user without superuser rights cannot delete users":        {given("ann", ann), command.Delete{Entity: eventlog.EntityUser, By: by("ann"), ID: "ann"}, "forbidden"},
	} {
		t.Run(name, func(t *testing.T) {
			if got := c.given.decide(c.when); got != c.then {
				t.Errorf("got %q, want %q", got, c.then)
			}
		})
	}
}

// request encodes an input as the JSON that a caller sends.
func request(in any) jsontext.Value {
	b, err := json.Marshal(in, jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
	if err != nil {
		panic(err)
	}
	return b
}

// createFunction returns a command that creates a function.
func createFunction(id string, in api.FunctionInput) command.Command {
	c, err := command.NewCreate(by("admin"), eventlog.EntityFunction, request(in), id)
	if err != nil {
		panic(err)
	}
	return c
}

// Each update of the code gets the next version number.
func TestCodeVersions(t *testing.T) {
	s := given(functionID, function())
	for version := 2; version < 5; version++ {
		c := command.Update{Entity: eventlog.EntityFunction, By: by("admin"), ID: functionID, Fields: command.ReadBody(request(api.FunctionInput{Code: new(fmt.Sprint(version))}))}
		events, err := command.Decide(s.State, c)
		if err != nil {
			t.Fatal(err)
		}
		if got, want := string(events[0].Data.(*eventlog.Updated).Changes), fmt.Sprintf(`{"code":"%d","version":%d}`, version, version); got != want {
			t.Fatalf("the event has the changes %s, want %s", got, want)
		}
		s.add(functionID, events[0].Data)
	}
}

// The backoff between attempts grows up to its limit.
func TestTheBackoffGrows(t *testing.T) {
	retry := &eventlog.Retry{MaxAttempts: 5, Backoff: eventlog.Duration(10 * time.Second), Multiplier: 3, MaxBackoff: eventlog.Duration(time.Minute)}
	s := given(functionID, function(), itemID, item(func(c *eventlog.ItemCreated) { c.Retry = retry }))
	for n, want := range []time.Duration{10 * time.Second, 30 * time.Second, time.Minute, time.Minute} {
		s.add(itemID, claimed(n+1))
		events, _ := command.Decide(s.State, finish(n+1, command.EndedFailed))
		d := events[0].Data.(*eventlog.RetryScheduled)
		if got := d.RetryAt - at; time.Duration(got)*time.Millisecond != want {
			t.Errorf("after attempt %d, the backoff is %d ms, want %v", n+1, got, want)
		}
		s.add(itemID, d)
	}
}

// Code may choose when the next attempt starts, but not how many attempts there are.
func TestCodeChoosesTheTimeOfItsRetry(t *testing.T) {
	retry := &eventlog.Retry{MaxAttempts: 2, Backoff: eventlog.Duration(10 * time.Second), Multiplier: 1, MaxBackoff: eventlog.Duration(time.Minute)}
	for after, want := range map[int64]time.Duration{
		0: 10 * time.Second, -1: 10 * time.Second, 1: time.Millisecond, 7_200_000: 2 * time.Hour, math.MaxInt64: 30 * 24 * time.Hour,
	} {
		s := given(functionID, function(), itemID, item(func(c *eventlog.ItemCreated) { c.Retry = retry }), claimed(1))
		again := finish(1, command.EndedFailed)
		again.RetryAfterMS = after
		events, _ := command.Decide(s.State, again)
		d, ok := events[0].Data.(*eventlog.RetryScheduled)
		if !ok || time.Duration(d.RetryAt-at)*time.Millisecond != want {
			t.Errorf("code asked for %d ms and got %+v, want a retry after %v", after, events[0].Data, want)
			continue
		}
		s.add(itemID, d)
		s.add(itemID, claimed(2))
		again.Attempt = 2
		if got := s.decide(again); got != "item.failed" {
			t.Errorf("after the last attempt, got %s, want item.failed", got)
		}
	}
}

// Decide shortens an executor's report that is too long, and fails a run whose result is too large.
func TestLargeReportsAreCut(t *testing.T) {
	big := strings.Repeat("é", 1<<20)
	f := finish(1, command.EndedFailed)
	f.Error = eventlog.Error{Type: big, Message: big, Traceback: big}
	for range 100_000 {
		f.Logs = append(f.Logs, eventlog.LogLine{Text: "a line of output"})
	}
	s := given(functionID, function(), itemID, item(), claimed(1))
	events, _ := command.Decide(s.State, f)
	encoded, err := eventlog.Encode(&events[0])
	if err != nil || encoded.Size() > eventlog.EventBytesMax/4 {
		t.Errorf("the event has %d bytes, want at most a quarter of the limit; error: %v", encoded.Size(), err)
	}
	f = finish(1, command.EndedCompleted)
	f.Result = []byte(`"` + strings.Repeat("x", 1<<20) + `"`)
	events, _ = command.Decide(s.State, f)
	if d, ok := events[0].Data.(*eventlog.Failed); !ok || d.Error.Type != command.ErrorResultTooLarge {
		t.Errorf("a result of 1 MB became %+v, want a failure with ResultTooLarge", events[0].Data)
	}
}

// ParseTime reads the usual formats, and rounds up to the next millisecond.
func TestParseTime(t *testing.T) {
	for in, want := range map[string]string{
		"2026-11-24T12:00:00Z":              "2026-11-24T12:00:00.000Z",
		"2026-11-24T12:00:00+02:00":         "2026-11-24T10:00:00.000Z",
		"2026-11-24T12:00:00":               "2026-11-24T12:00:00.000Z",
		"2026-11-24T12:00":                  "2026-11-24T12:00:00.000Z",
		"2026-11-24T12:00:00.123Z":          "2026-11-24T12:00:00.123Z",
		"2026-11-24T12:00:00.1230001Z":      "2026-11-24T12:00:00.124Z",
		"2028-02-29T23:59:59.999999999Z":    "2028-03-01T00:00:00.000Z",
		"2026-11-24T12:00:00.5-11:30":       "2026-11-24T23:30:00.500Z",
		"2026-02-29T00:00:00Z":              "invalid_time",
		"2026-11-24T24:00:00Z":              "invalid_time",
		"2026-11-24T12:00:60Z":              "invalid_time",
		"2026-11-24 12:00:00Z":              "2026-11-24T12:00:00.000Z",
		"2026-11-24 12:00:00":               "2026-11-24T12:00:00.000Z", // str(datetime) of Python
		"2026-11-24 12:00:00.123456+02:00":  "2026-11-24T10:00:00.124Z",
		"2026-11-24 12:00:00+02":            "2026-11-24T10:00:00.000Z", // Postgres
		"2026-11-24T12:00:00.5+0200":        "2026-11-24T10:00:00.500Z", // %z of Python
		"2026-11-24 12:00:00 -0930":         "2026-11-24T21:30:00.000Z", // Ruby
		"2026-11-24 12:00:00 UTC":           "2026-11-24T12:00:00.000Z", // Ruby
		"2026-11-24 12:00+02":               "2026-11-24T10:00:00.000Z",
		"2099/01/05 09:00":                  "2099-01-05T09:00:00.000Z", // spreadsheets
		"2099-1-5 9:05":                     "2099-01-05T09:05:00.000Z",
		"2099/1/25T9:05:30+02:00":           "2099-01-25T07:05:30.000Z",
		"2099.12.5 23:00 UTC":               "2099-12-05T23:00:00.000Z",
		"2099/13/05 09:00":                  "invalid_time",
		"2099/1/5":                          "invalid_time",
		"2099/1/051 09:00":                  "invalid_time",
		"2026-11-24  12:00:00":              "2026-11-24T12:00:00.000Z",
		"5 Jan 2099 09:00":                  "2099-01-05T09:00:00.000Z",
		"05-JAN-2099 9:00:30":               "2099-01-05T09:00:30.000Z",
		"2099-Jan-05 09:00":                 "2099-01-05T09:00:00.000Z",
		"5. Sept. 2099, 09:00 +02:00":       "2099-09-05T07:00:00.000Z",
		"January 5th, 2099 at 9pm":          "2099-01-05T21:00:00.000Z",
		"Jan 5, 2099, 9:00\u202fAM":         "2099-01-05T09:00:00.000Z", // browsers
		"Mon, 05 Jan 2099 09:00:00 GMT":     "2099-01-05T09:00:00.000Z", // HTTP
		"Monday, January 5, 2099 12:30 AM":  "2099-01-05T00:30:00.000Z",
		"2099/1/5 12:30:15 PM UTC":          "2099-01-05T12:30:15.000Z",
		"2099-01-05 09:00p.m.":              "2099-01-05T21:00:00.000Z",
		"Tue, 5 Jan 2099 09:00":             "invalid_time", // a Monday
		"30 Feb 2099 09:00":                 "invalid_time",
		"5 Jan 09:00":                       "invalid_time",
		"5 Janvier 2099 09:00":              "invalid_time",
		"5 Jan 2099 9":                      "invalid_time",
		"2026-11-24 ":                       "invalid_time",
		"1969-12-31T23:59:59Z":              "invalid_time",
		"12026-11-24T12:00:00Z":             "invalid_time",
		"2026-11-24":                        "invalid_time",
		"":                                  "invalid_time",
		"2026-11-24T12:00:00Z; drop":        "invalid_time",
		"2026-11-24T12:00:00.000000000000Z": "2026-11-24T12:00:00.000Z",
	} {
		got, err := command.ParseTime("at", in)
		text := got.String()
		if err != nil {
			text = string(api.AsError(err).Code)
		}
		if text != want {
			t.Errorf("%q: got %s, want %s", in, text, want)
		}
	}
}

// The error for an invalid time says how to write it. 1/5 may mean January or May, so the year must come first, or the month have a name.
func TestInvalidTimesSayHowToWriteThem(t *testing.T) {
	for in, want := range map[string]string{
		"05.01.2099 09:00": "write it like 2026-11-24 12:00, in a spreadsheet with the cell format yyyy-mm-dd hh:mm",
		"1/5/2099 9:00":    "yyyy-mm-dd hh:mm",
		"2099-01-05":       "has no time of day: write it like 2099-01-05 09:00",
		"2099/1/5":         "has no time of day: write it like 2099-01-05 09:00",
		"2099/02/30 09:00": "with a day and an hour that exist",
		"2099-02-30":       "with a day and an hour that exist",
		"2099-01-05 25:00": "with a day and an hour that exist",
		"soon.":            "is not a time",

		"2099-01-05 09:00 CET":      `unknown offset from UTC, "CET": write it like +02:00, or leave it out and name the zone in time_zone`,
		"2099/1/5 13:00 PM":         `has "PM": write hours from 0 to 23, such as 21:00 for 9 PM`,
		"5 Jan 2099":                "has no time of day: write it like 2099-01-05 09:00",
		"05-Jan-31 09:00":           "has an unclear date",
		"05-01-2099 09:00":          "has an unclear date",
		"2099-01-05T09:00:00+25:00": `unknown offset from UTC, "+25:00"`,
		"2099-02-30 09:00:00 CET":   "with a day and an hour that exist",
	} {
		if _, err := command.ParseTime("run_date_time", in); !api.Is(err, api.InvalidTime) || !strings.Contains(api.AsError(err).Message, want) {
			t.Errorf("%q: got the error %v, want %s", in, err, want)
		}
	}
}

// Spreadsheets, databases and Python write whole numbers like 2.0.
func TestWholeNumbers(t *testing.T) {
	s := given(functionID, function())
	for written, want := range map[string]string{
		"2": "2", "2.0": "2", "-2.00": "-2", "1e3": "1000", "null": "0",
		"1.5": "priority must be a whole number", "1e300": "priority must be a whole number", `"2"`: "priority must be a whole number, not string",
	} {
		c, err := command.NewCreate(by("admin"), eventlog.EntityItem, jsontext.Value(`{"name":"i","run_date_time":"2099-01-05 09:00","function":"`+functionID+`","priority":`+written+`}`), itemID)
		got := ""
		if err != nil {
			got = api.AsError(err).Message
		} else if events, err := command.Decide(s.State, c); err != nil || len(events) != 1 {
			t.Errorf("priority %s: %v", written, err)
		} else {
			got = fmt.Sprint(events[0].Data.(*eventlog.ItemCreated).Priority)
		}
		if got != want {
			t.Errorf("priority %s: got %s, want %s", written, got, want)
		}
	}
}

// The error for an invalid item names the field and says what to do.
func TestErrorsSayWhatToDo(t *testing.T) {
	name := strings.Repeat("n", 201)
	for _, in := range []api.ItemInput{
		{}, {Name: &name}, {Name: new("a\x00b")}, {Name: new("i"), RunDateTime: new("x")},
		{Name: new("i"), RunDateTime: new("2026-11-24T12:00:00Z")},
	} {
		_, err := command.NewCreate(by("admin"), eventlog.EntityItem, request(in), itemID)
		if err == nil || api.AsError(err).Code.Status() != 400 || !strings.Contains(api.AsError(err).Message, ":") || api.FieldOf(err) == "" {
			t.Errorf("%+v: got the error %+v, want status 400, a field and advice after a colon", in, err)
		}
	}
}
