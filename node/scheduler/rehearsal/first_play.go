package rehearsal

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// timeMax ends the fake time, as an Entry counts it in a Duration. A run that waits without an end is due later.
const timeMax = 250 * 365 * 24 * time.Hour

// firstPlay is a leader and an executor in one, with a clock that jumps to whatever is due next.
type firstPlay struct {
	runtime exec.Runtime
	files   files
	script  Script
	report  *Report

	state   *projection.State
	seq     uint64
	now     eventlog.Time
	signals []command.SignalRun       // those to come, the earliest first
	fixed   map[string]jsontext.Value // Function.Result, by name
	runs    map[string]*run           // by id
	order   []*run                    // as they were created
}

// run is what the first play notes of a run.
type run struct {
	id, call string // see Entry.Call
	life     []eventlog.Event
	waits    int
	// spec is that of its last attempt, with all steps that had ended by that attempt's end.
	spec   wire.RunSpec
	inputs map[string]map[string]string   // of its steps, by name
	items  map[string]wire.CallbackResult // that it has scheduled, by wire.Item.Identity
	result jsontext.Value                 // nil unless it has completed
}

// newFirstPlay creates the user, the functions and the run.
func newFirstPlay(runtime exec.Runtime, script Script, report *Report) (*firstPlay, error) {
	p := &firstPlay{
		runtime: runtime, files: files{}, script: script, report: report, state: projection.NewState(), now: report.Start,
		fixed: map[string]jsontext.Value{}, runs: map[string]*run{},
	}
	p.addUser(script.User)
	by := command.By{User: script.User, Now: p.now, CauseIndex: -1}
	for n, f := range append([]Function{script.Function}, script.Called...) {
		if err := p.create(by, f, fmt.Sprintf("%s%026d", eventlog.PrefixFunction, n)); err != nil {
			return nil, fmt.Errorf("function %s: %w", f.Name, err)
		}
	}
	// Each rehearsal has an id of its own, since code gives it to other systems as an idempotency key.
	id := fmt.Sprintf("%s%026d", eventlog.PrefixRun, time.Now().UnixNano())
	for _, s := range script.Signals {
		at := by
		at.Now = eventlog.TimeOf(script.Start.Add(time.Duration(s.After)))
		signal, err := command.NewSignalRun(at, api.Signal{ID: id, Name: s.Name, Data: s.Data})
		if err != nil {
			return nil, fmt.Errorf("signal %s: %w", s.Name, err)
		}
		p.signals = append(p.signals, signal)
	}
	slices.SortStableFunc(p.signals, func(a, b command.SignalRun) int { return cmp.Compare(a.Now, b.Now) })
	call, err := command.NewCall(by, api.Call{ID: script.Function.Name, Data: script.Data, Key: script.Key}, eventlog.EntityFunction, id)
	if err != nil {
		return nil, err
	}
	return p, p.decide(call)
}

func (p *firstPlay) addUser(id string) {
	if p.state.UserByRef(id, true) != nil {
		return
	}
	p.apply([]eventlog.Event{{
		Entity: eventlog.EntityUser, Subject: id, Partition: eventlog.PartitionOf(eventlog.EntityUser, id), Revision: 1, Time: p.now,
		Actor: eventlog.System, Data: &eventlog.UserCreated{Name: id, Fields: eventlog.UserFields{projection.FieldSuperuser: []byte("true")}},
	}})
}

// send sends a signal. If the present wait does not admit the script's user, its first approver sends it.
func (p *firstPlay) send(signal command.SignalRun) error {
	if job := p.state.JobOf(signal.Request.ID); job != nil && job.Waiting() != nil && !job.Waiting().Admits(signal.User) {
		signal.User = job.Waiting().By[0]
		p.addUser(signal.User)
	}
	return p.decide(signal)
}

func (p *firstPlay) create(by command.By, f Function, id string) error {
	in := p.script.Settings
	in.Name, in.Files, in.Lock, in.Code = &f.Name, &f.Files, &f.Lock, new(cmp.Or(f.Code, "# it has a fixed result"))
	request, err := json.Marshal(in)
	if err != nil {
		return err
	}
	var given api.Fields
	if err := json.Unmarshal(request, &given); err != nil {
		return err
	}
	fields := api.Fields{}
	maps.Copy(fields, f.Settings)
	maps.Copy(fields, given)
	create, err := command.NewCreate(by, eventlog.EntityFunction, api.JSON(fields), id)
	if err != nil {
		return err
	}
	p.fixed[f.Name] = f.Result
	return p.decide(create)
}

// play goes on until there is a verdict. A signal comes before a timeout of the same moment.
func (p *firstPlay) play(ctx context.Context) (err error) {
	for err == nil && p.report.Verdict == "" {
		if len(p.signals) > 0 && p.signals[0].Now <= p.now {
			err, p.signals = p.send(p.signals[0]), p.signals[1:]
			continue
		}
		switch due := p.state.TakeDue(p.now); {
		case due == nil:
			p.advance()
		case due.StartsCalls:
			err = p.decide(command.StartCalls{By: command.BySystem(p.now), ID: due.ID})
		default:
			err = p.attempt(ctx, p.state.Job(due.ID))
		}
	}
	if p.report.Verdict == Passed {
		p.warnOfSignals()
	}
	return err
}

// advance moves the clock to the next due run or signal.
func (p *firstPlay) advance() {
	next, found := p.state.NextDue()
	if len(p.signals) > 0 && (!found || p.signals[0].Now < next) {
		next, found = p.signals[0].Now, true
	}
	if found && next.Std().Sub(p.script.Start) < timeMax {
		p.now = next
		return
	}
	p.report.find(Stuck, "the run waits for more than 250 years")
	for _, r := range p.order {
		if job := p.state.Run(r.id); job != nil && job.Waiting() != nil && job.Waiting().Signals != nil {
			p.report.find(Stuck, "%s would wait for ever for the signal %s", r.name(), strings.Join(job.Waiting().Signals, " or "))
		}
	}
}

// warnOfSignals names the signals that had no effect, such as one with a typing error.
func (p *firstPlay) warnOfSignals() {
	kept := map[string]int{}
	for _, e := range p.order[0].life {
		switch d := e.Data.(type) {
		case *eventlog.Signaled:
			kept[d.Name]++
		case *eventlog.StepEnded:
			kept[d.Signal]--
		}
	}
	for _, r := range p.order[1:] {
		for _, e := range r.life {
			if d, ok := e.Data.(*eventlog.Signaled); ok && d.PassedOn != nil && d.PassedOn.Run == p.order[0].id {
				kept[d.Name]--
			}
		}
	}
	for _, s := range p.script.Signals {
		if kept[s.Name] > 0 {
			p.report.warn("the run got the signal %s, and no wait_for took it", s.Name)
		}
	}
	for _, s := range p.signals {
		p.report.warn("the run had ended before the signal %s at %v", s.Request.Name, p.report.since(s.Now).InDays())
	}
}

func (p *firstPlay) decide(c command.Command) error {
	events, err := command.Decide(p.state, c)
	p.apply(events)
	return err
}

func (p *firstPlay) apply(events []eventlog.Event) {
	p.seq++
	for n := range events {
		e := &events[n]
		p.state.Evolve(e, projection.At{Seq: p.seq})
		if e.Entity != eventlog.EntityRun {
			continue
		}
		if created, ok := e.Data.(*eventlog.RunCreated); ok {
			p.add(created)
		}
		r := p.runs[e.Subject]
		r.life = append(r.life, *e)
		p.note(r, e)
	}
}

func (p *firstPlay) add(created *eventlog.RunCreated) {
	r := &run{id: created.Run, inputs: map[string]map[string]string{}, items: map[string]wire.CallbackResult{}}
	if by := created.CalledBy; by != nil {
		r.call = strings.TrimPrefix(p.runs[by.Run].call+"/"+by.Step, "/")
		if p.state.Run(by.Run).Waiting().Kind == eventlog.StepCallEach {
			r.call += fmt.Sprintf("[%d]", by.Index)
		}
	}
	p.runs[r.id], p.order = r, append(p.order, r)
}

// note adds an event to the timeline, and finds the verdicts that follow from it.
func (p *firstPlay) note(r *run, e *eventlog.Event) {
	switch d := e.Data.(type) {
	case *eventlog.Signaled:
		p.tell(r, Entry{What: Signaled, Name: d.Name, Result: d.Data})
	case *eventlog.StepEnded:
		if !d.Choices {
			p.tell(r, Entry{What: Ended, Step: d.Name, Kind: d.Kind, Name: d.Signal, Result: d.Result, Error: d.Error})
		}
	case *eventlog.RetryScheduled:
		p.tell(r, Entry{What: Retries, Error: &d.Error, Until: new(p.report.since(d.RetryAt))})
	case *eventlog.Snoozed:
		p.tell(r, Entry{What: Snoozes, Until: new(p.report.since(d.Until))})
		p.countWait(r)
	case *eventlog.Suspended:
		entry := Entry{What: Waits, Step: d.Wait.Step, Kind: d.Wait.Kind, Signals: d.Wait.Signals}
		if d.Wait.Until != 0 {
			entry.Until = new(p.report.since(max(d.Wait.Until, p.now)))
		}
		if d.Calls != nil {
			entry.Calls = d.Calls.Count()
		} else {
			p.countWait(r)
		}
		p.tell(r, entry)
	case *eventlog.Completed:
		if r.result = d.Result; r.call == "" { // the step of its caller shows the result of a call
			p.tell(r, Entry{What: Ended, Result: d.Result})
			p.report.Verdict, p.report.Result = Passed, d.Result
		}
	case *eventlog.Failed:
		p.tell(r, Entry{What: Ended, Error: &d.Error})
		if d.Error.Type == errorReplay {
			p.report.find(Differs, "%s goes another way after a wait: %s", r.name(), d.Error.Message)
		} else if r.call == "" {
			p.report.Error = &d.Error
			p.report.find(Failed, "the run has failed: %s: %s", d.Error.Type, d.Error.Message)
		}
	}
}

// countWait ends the play of a run that waits or snoozes too often.
func (p *firstPlay) countWait(r *run) {
	if r.waits++; r.waits > p.script.WaitsMax {
		p.report.find(Endless, "%s has not ended after %d waits and %v", r.name(), p.script.WaitsMax, p.report.since(p.now).InDays())
	}
}

func (p *firstPlay) tell(r *run, entry Entry) {
	entry.After, entry.Call = p.report.since(p.now), r.call
	p.report.Timeline = append(p.report.Timeline, entry)
}

// name is the run in a sentence.
func (r *run) name() string {
	if r.call == "" {
		return "the run"
	}
	return "the call " + r.call
}
