package property

import (
	"bytes"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/clock/zone"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// makeCommand returns a new copy of the same command each time.
type makeCommand func() (command.Command, error)

// decideFunc is the type of Decide.
type decideFunc func(*projection.State, command.Command) ([]eventlog.Event, error)

// rules are the functions under test. A negative control replaces one of them.
type rules struct {
	decide decideFunc
	evolve func(*projection.State, *eventlog.Event, projection.At)
	rows   func(projection.Reader) projection.Reader // of a store
	zones  command.Zones
	// silent ignores the auditor, so that the judge has to find the fault.
	silent bool
}

// rejected returns the auditor's rejection as an error, unless the auditor is ignored.
func (r rules) rejected(objection error) error {
	if objection == nil || r.silent {
		return nil
	}
	return fmt.Errorf("the auditor rejects an event: %w", objection)
}

// product returns the rules of the product.
func product() rules {
	return rules{
		decide: command.Decide, evolve: (*projection.State).Evolve, rows: func(all projection.Reader) projection.Reader { return all },
		zones: new(zone.Database).Load,
	}
}

// decision is the result of a command.
type decision struct {
	command command.Command
	events  []eventlog.Event
	refused error
}

// do lets the leader decide a command. An error means that a promise is broken.
func (w *world) do(build makeCommand) (decision, error) {
	d, err := buildTwice(build)
	if err != nil || d.refused != nil {
		return d, err
	}
	d.events, d.refused, err = w.decideTwice(d.command)
	if err != nil {
		return d, fmt.Errorf("%T: %w", d.command, err)
	}
	if untouched, _ := build(); !sameCommand(untouched, d.command) {
		return d, fmt.Errorf("Decide has changed %T to %+v, it was %+v", d.command, d.command, untouched)
	}
	if d.refused == nil {
		d.refused, err = w.add(d.events)
		if d.refused != nil {
			d.events = nil
		}
	}
	if err == nil {
		err = w.remembers(d)
	}
	return d, err
}

// sameCommand compares two commands, except for their time zones: functions cannot be compared.
func sameCommand(a, b command.Command) bool {
	without := func(c command.Command) any {
		v := reflect.New(reflect.TypeOf(c)).Elem()
		v.Set(reflect.ValueOf(c))
		if zones := v.FieldByName("Zones"); zones.IsValid() {
			zones.SetZero()
		}
		return v.Interface()
	}
	return reflect.DeepEqual(without(a), without(b))
}

// buildTwice makes the command twice and compares the results.
func buildTwice(build makeCommand) (decision, error) {
	c, err := build()
	again, refusedAgain := build()
	if !reflect.DeepEqual(err, refusedAgain) || err == nil && !sameCommand(c, again) {
		return decision{}, fmt.Errorf("the same request leads to %+v (%v), then to %+v (%v)", c, errorText(err), again, errorText(refusedAgain))
	}
	return decision{command: c, refused: err}, isInCatalogue(err)
}

// decideTwice decides a command with the leader's state, and with its twin in memory, and compares the results. The twin must
// not change.
func (w *world) decideTwice(c command.Command) ([]eventlog.Event, error, error) {
	twin := w.leader.twin
	_, id := c.Target()
	watched := func() []byte {
		due, any := twin.NextDue()
		return encoded(twin.Job(id), definitions(twin), twin.Unsaved(), due, any)
	}
	before := watched()
	events, err := w.rules.decide(w.leader.state, c)
	again, refusedAgain := w.rules.decide(twin, c)
	if !bytes.Equal(before, watched()) {
		return nil, nil, errors.New("the decision changes the state")
	}
	if !reflect.DeepEqual(events, again) || !reflect.DeepEqual(err, refusedAgain) {
		return nil, nil, fmt.Errorf("the decision is %+v (%v), then %+v (%v)", events, errorText(err), again, errorText(refusedAgain))
	}
	if err != nil && len(events) > 0 {
		return nil, nil, fmt.Errorf("the command is refused (%v), but leads to %d events", errorText(err), len(events))
	}
	return events, err, isInCatalogue(err)
}

// errorText is the text of a refusal.
func errorText(err error) string {
	if err == nil {
		return "not refused"
	}
	return err.Error()
}

// isInCatalogue returns an error unless a refusal has a code for callers and a sentence.
func isInCatalogue(err error) error {
	switch {
	case err == nil:
		return nil
	case !slices.Contains(api.Codes(), api.AsError(err).Code) || api.AsError(err).Code == api.Internal:
		return fmt.Errorf("refused with code %q, which is not for callers", api.AsError(err).Code)
	case !strings.Contains(api.AsError(err).Message, " "):
		return fmt.Errorf("the refusal %q is not a sentence", api.AsError(err).Message)
	}
	return nil
}

// remembers checks that the state knows the commit of a command by the caller's request id. It must not know generated ids.
func (w *world) remembers(d decision) error {
	cause := d.command.RequestID()
	if len(d.events) == 0 || cause == "" {
		return nil
	}
	found := w.leader.state.Request(cause)
	if strings.HasPrefix(cause, eventlog.GeneratedCause) {
		if len(found) > 0 {
			return fmt.Errorf("the generated request id %s is remembered", cause)
		}
		return nil
	}
	if commit := w.seqOfOpen(); !slices.Contains(found, commit) {
		return fmt.Errorf("request %s is remembered in the commits %v, it is in commit %d", cause, found, commit)
	}
	return nil
}
