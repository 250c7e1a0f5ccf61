package command

import (
	"cmp"
	"encoding/json/jsontext"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// SignalRun gives a signal to an open run, or to an item that has not begun.
type SignalRun struct {
	By
	Request api.Signal
}

// NewSignalRun makes the command of a request.
func NewSignalRun(by By, in api.Signal) (c SignalRun, err error) {
	if in.Data.Kind() == jsontext.KindNull {
		in.Data = nil
	} else if in.Data != nil {
		in.Data, _ = eventlog.NormalizeJSON(in.Data) // it was decoded before
	}
	return SignalRun{by, in}, cmp.Or(
		checkSignalName(in.Name),
		checkDataSize("data", in.Data, api.SignalBytesMax),
		must(depth(in.Data) <= api.DepthMax, api.Invalid, "data", "data is nested more than %d deep: flatten it", api.DepthMax),
	)
}

func checkSignalName(name string) error {
	return cmp.Or(must(name != "", api.Invalid, "name", "name is missing: give that of the signal, as the code has it in wait_for"), checkName(name))
}

// Target implements Command.
func (c SignalRun) Target() (eventlog.Entity, string) { return eventlog.EntityRun, c.Request.ID }

// asks lets an approver of any role answer the present wait. Other signals would be kept, so they need the role.
func (c SignalRun) asks(state *projection.State) access.Request {
	r := c.wants(eventlog.EntityRun, "signal")
	if job := state.JobOf(c.Request.ID); access.IsApprover(c.User, job) {
		s := c.stepsOf(job, 0)
		r.AsApprover = s.awaits(projection.Signal{Name: s.spelledAsAwaited(c.Request.Name), User: c.User})
	}
	return r
}

func (c SignalRun) decide(state *projection.State) ([]eventlog.Event, error) {
	job, err := openJob(state, c.Request.ID)
	if err != nil {
		return nil, err
	}
	s := c.stepsOf(job, 0)
	signal := projection.Signal{Name: s.spelledAsAwaited(c.Request.Name), Data: c.Request.Data, User: c.User, Time: c.Now}
	if err := cmp.Or(checkSignalName(signal.Name), s.checkSender(signal, c.Request.Step), s.checkAwaited(signal, c.Request.Step)); err != nil {
		return nil, err
	}
	if !s.receive(signal, nil) {
		return nil, api.Errorf(api.TooLarge, "", "the run keeps %d signals that it has not taken, and has no room for more: look whether it waits for these names", len(s.have.Signals))
	}
	return s.events, nil
}

// checkSender refuses a signal for the present wait if that names other users. A superuser is no exception.
// The error leaves out the name of the step, which is hidden from senders.
func (s *steps) checkSender(signal projection.Signal, step string) error {
	w := s.have.Wait
	if w == nil || w.Admits(signal.User) || !slices.Contains(w.Signals, signal.Name) || step != "" && step != w.Step {
		return nil
	}
	return api.Errorf(api.Forbidden, "", "the run waits for this signal from %s, and you are %s: ask them to answer", strings.Join(w.By, " or "), signal.User)
}

// checkAwaited refuses a signal for one step unless that step takes it now. If it were kept, a later wait would take it.
func (s *steps) checkAwaited(signal projection.Signal, step string) error {
	switch w := s.have.Wait; {
	case step == "":
		return nil
	case w == nil:
		return api.Errorf(api.IllegalTransition, "step", "the run does not wait in the step %s now, so the signal was not counted: look at the run again", show(step))
	case w.Step != step:
		return api.Errorf(api.IllegalTransition, "step", "the run waits in the step %s, not in %s, so the signal was not counted: look at the run again", show(w.Step), show(step))
	}
	return must(s.awaits(signal), api.IllegalTransition, "name", "the step %s does not wait for %s: see waiting.signals of the run", show(step), show(signal.Name))
}

// receive gives the job a signal, and ends its wait if that takes it. It returns false if the job has no room to keep it.
func (s *steps) receive(signal projection.Signal, passedOn *eventlog.PassedOn) bool {
	if !s.awaits(signal) && !s.hasRoomFor(signal) {
		return false
	}
	s.add(&eventlog.Signaled{Name: signal.Name, Data: signal.Data, PassedOn: passedOn, FromRule: signal.FromRule})
	if s.awaits(signal) {
		s.take(signal)
	} else {
		s.have.Signals = append(slices.Clip(s.have.Signals), signal)
	}
	return true
}

// hasRoomFor says whether a signal fits the limits of the job, or else the reserve of its user.
func (s *steps) hasRoomFor(signal projection.Signal) bool {
	size, own, ownSize := len(signal.Data), 0, len(signal.Data)
	for _, kept := range s.have.Signals {
		size += len(kept.Data)
		if kept.User == signal.User {
			own, ownSize = own+1, ownSize+len(kept.Data)
		}
	}
	return len(s.have.Signals) < api.KeptSignalsMax && size <= api.StepBytesMax || own < api.ReservedSignals && ownSize <= api.SignalBytesMax
}

// Spaces around the name of a signal mean nothing. But code may have them, and so may the waits and signals of old logs, where
// names must be equal. So the later one of a wait and its signal takes the spelling of the earlier one.

// withTrimmedSignals returns a copy of the steps of an automation, without spaces around the names of signals.
func withTrimmedSignals(steps []eventlog.Step) []eventlog.Step {
	steps = slices.Clone(steps)
	for n, step := range steps {
		if step.Wait == nil {
			continue
		}
		wait := *step.Wait
		wait.Signal, steps[n].Wait = slices.Clone(wait.Signal), &wait
		for at, name := range wait.Signal {
			wait.Signal[at] = strings.TrimSpace(name)
		}
	}
	return steps
}

// spelledAsAwaited is the name under which a new signal is stored.
func (s *steps) spelledAsAwaited(name string) string {
	if s.have.Wait == nil {
		return strings.TrimSpace(name)
	}
	return spelled(name, s.have.Wait.Signals, strings.TrimSpace(name))
}

// spelledAsKept returns the names under which a new wait stores its signals.
func (s *steps) spelledAsKept(names []string) (all []string) {
	var kept []string
	for _, signal := range s.have.Signals {
		kept = append(kept, signal.Name)
	}
	for _, name := range names {
		all = append(all, spelled(name, kept, name))
	}
	return all
}

// spelled finds a name among the known ones, with any spaces around it.
func spelled(name string, known []string, otherwise string) string {
	if slices.Contains(known, name) {
		return name
	}
	if n := slices.IndexFunc(known, func(other string) bool { return strings.TrimSpace(other) == strings.TrimSpace(name) }); n >= 0 {
		return known[n]
	}
	return otherwise
}

// passSignalsOn adds to the events that end a job those that give its kept signals to its successor: the open item that its
// code has scheduled under its key.
func (by By) passSignalsOn(state *projection.State, job *projection.Job, ending []eventlog.Event) []eventlog.Event {
	if len(job.Progress().Signals) == 0 {
		return ending
	}

	family := state.OpenFamily(projection.FamilyOf(job.Key))
	n := slices.IndexFunc(family, func(other *projection.Job) bool { return other.Live.ScheduledBy == job.RunID() })
	if n < 0 {
		return ending
	}
	return by.passSignalsTo(job, family[n], ending)
}

// passSignalsTo adds the kept signals of a job to a commit. They must fit it, so the newest of very many are left out.
func (by By) passSignalsTo(from, to *projection.Job, commit []eventlog.Event) []eventlog.Event {
	signals := from.Progress().Signals
	room := eventlog.EventBytesMax - storedSize(commit)

	events, all := by.passOn(from, to, signals, room)
	if !all {
		events, _ = by.passOn(from, to, inTurns(signals), room)
	}
	return append(commit, events...)
}

// passOn returns the events for as many signals as fit room, in bytes, and whether all fit.
func (by By) passOn(from, to *projection.Job, signals []projection.Signal, room int) (_ []eventlog.Event, all bool) {
	s := BySystem(by.Now).stepsOf(to, 0)
	for _, signal := range signals {
		before := len(s.events)
		signal.Name = s.spelledAsAwaited(signal.Name)
		s.receive(signal, &eventlog.PassedOn{Run: from.RunID(), User: signal.User, Time: signal.Time})
		if room -= storedSize(s.events[before:]); room < 0 {
			return s.events[:before], false
		}
	}
	return s.events, true
}

// inTurns orders signals so that the first of each user comes before the second of any. So a user with many signals
// cannot crowd out that of an approver.
func inTurns(signals []projection.Signal) []projection.Signal {
	var turns [][]projection.Signal
	sent := map[string]int{}
	for _, signal := range signals {
		turn := sent[signal.User]
		if turn == len(turns) {
			turns = append(turns, nil)
		}
		turns[turn], sent[signal.User] = append(turns[turn], signal), turn+1
	}
	return slices.Concat(turns...)
}

// storedSize bounds the bytes that events take in a commit.
func storedSize(events []eventlog.Event) (size int) {
	const idAndSource = 128 // which the commit adds
	for n := range events {
		encoded, _ := eventlog.Encode(&events[n]) // the commit reports the error
		size += encoded.Size() + idAndSource
	}
	return size
}
