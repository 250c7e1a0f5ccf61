package sim

import (
	"context"
	"encoding/json/jsontext"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
)

// The names of the function whose runs have steps, of the automation, and of the function that both call.
const (
	lastingFunction = "lasting"
	flowAutomation  = "flow"
	calledFunction  = "hello"
)

// stepsMax bounds the steps of a run, so that a world does not take much longer for them.
const stepsMax = 4

func drawSignal(rng *random) string { return pick(rng, []string{"yes", "no", "other"}) }

// replay models code with steps in one attempt. The code names each step after its place, and draws it from the run's id.
type replay struct {
	w    *World
	spec *wire.RunSpec
	do   exec.Callbacks
	line *check.Line
}

// run passes the stored steps, and does the next ones. It returns how the attempt ends; nil if the code has no more steps.
func (r replay) run(ctx context.Context) *wire.Outcome {
	for n, step := range r.spec.Steps {
		if step.Name != stepName(n+1) {
			r.w.fail("attempt %d of %s gets the step %q at place %d", r.spec.Attempt, r.spec.Run, step.Name, n+1)
		}
		if step.Error != nil && n == len(r.spec.Steps)-1 && r.w.randomOf(r.spec.Run+" handles").oneIn(2) {
			return &wire.Outcome{Kind: wire.Failed, Final: true, Error: &wire.Error{Type: "StepFailed", Message: step.Name}}
		}
	}
	for n, last := len(r.spec.Steps)+1, r.w.randomOf(r.spec.Run+" steps").number(stepsMax+1); n <= last; n++ {
		if wait := r.drawWait(n); wait != nil {
			return &wire.Outcome{Kind: wire.Waiting, Wait: wait}
		}
		if ended := r.work(ctx, n); ended != nil {
			return ended
		}
	}
	return nil
}

func stepName(place int) string { return fmt.Sprint("step ", place) }

// drawWait returns the step at a place; nil if that does not wait. Each wait has an end, so that all runs end.
func (r replay) drawWait(place int) *wire.Wait {
	rng := r.w.randomOf(fmt.Sprint(r.spec.Run, " step ", place))
	wait := &wire.Wait{Name: stepName(place), After: fmt.Sprintf("%dms", rng.between(0, 30*r.w.plan.scale).Milliseconds())}
	dice := rng.number(20)
	if !r.spec.FirstScheduledFor.IsZero() && rng.oneIn(2) { // a repeated run may have kept results of a call_each
		dice = 19
	}
	switch {
	case dice < 10:
		return nil
	case dice < 12:
		wait.Kind = "sleep"
	case dice < 17:
		wait.Kind, wait.Signals = "wait_for", []string{"yes", "no"}[:1+rng.number(2)]
		if rng.oneIn(3) { // admin sends all signals
			wait.Signals, wait.Approval = nil, &wire.Approval{Signals: wait.Signals, By: []string{"ann", api.Admin}[:1+rng.number(2)]}
		}
	case dice < 19:
		wait.Kind, wait.After, wait.Calls = "call", "", []wire.Call{{Data: jsontext.Value(`{"n":1}`)}}
		wait.Function = pick(rng, []string{calledFunction, calledFunction, flowAutomation, "missing"})
	default:
		wait.Kind, wait.After, wait.Function = "call_each", "", calledFunction
		for n := range rng.number(4) {
			wait.Calls = append(wait.Calls, wire.Call{Data: fmt.Appendf(nil, `{"n":%d}`, n)})
		}
	}
	return wait
}

// work does a step, and has it stored. It returns nil if the attempt goes on.
func (r replay) work(ctx context.Context, place int) *wire.Outcome {
	rng := r.w.randomOf(fmt.Sprint(r.spec.Run, r.spec.Attempt, " work ", place))
	step := wire.Step{Number: place, Name: stepName(place), Kind: "step", Started: time.Now()}
	r.w.journal.BeginStep(r.line, step.Name)
	select {
	case <-ctx.Done():
		return &wire.Outcome{Kind: wire.Canceled}
	case <-time.After(rng.between(0, r.w.plan.scale)):
	}
	if rng.oneIn(8) {
		return &wire.Outcome{Kind: wire.Failed, Error: &wire.Error{Type: "ValueError", Message: "no"}, Steps: []wire.Step{step}}
	}
	step.Result = fmt.Append(nil, place)
	switch answer, err := r.do.Step(ctx, step); {
	case err != nil:
		return &wire.Outcome{Kind: wire.Canceled}
	case answer.Error != nil: // it has lost its claim
		return &wire.Outcome{Kind: wire.Failed, Error: &wire.Error{Type: "StepRefused", Message: answer.Error.Message}}
	}
	r.w.journal.StoredStep(r.line)
	return nil
}

// BeginStep records that the function of a step has begun.
func (j *Journal) BeginStep(l *check.Line, name string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	l.Steps = append(l.Steps, check.StepLine{Name: name})
}

// StoredStep records that the last step of an attempt was acknowledged.
func (j *Journal) StoredStep(l *check.Line) {
	j.mu.Lock()
	defer j.mu.Unlock()
	l.Steps[len(l.Steps)-1].Stored = true
}

// drawFlow returns the steps of the automation. Their names are the same in each revision.
func drawFlow(rng *random, scale time.Duration) []api.StepInput {
	called := &api.RefInput{IDOrName: calledFunction}
	return []api.StepInput{
		{Name: text("first"), Function: called, ContinueOnError: new(rng.oneIn(2))},
		{Name: text("answer"), Wait: &api.WaitInput{Signal: []string{"yes", "no"}, Timeout: *text(time.Duration(1+rng.number(30)) * scale)}},
		{Name: text("each"), Function: called, When: text("steps.answer.result == nil"), Each: text("[1, 2]")},
	}
}

// createFlow creates the automation. It repeats the request until that succeeds.
func (c *client) createFlow() (id string) {
	x := command{verb: "automation.create", entity: "automation", in: api.AutomationInput{Name: text(flowAutomation), Steps: drawFlow(c.random, c.w.plan.scale)}}
	for ok := false; !ok && !c.w.isOverdue(); {
		id, ok = c.ask(x)
	}
	return id
}

// steer starts a run with steps and sends it signals, or skips, cancels, signals or repeats one that has begun.
func (c *client) steer() {
	rng := c.random
	signal := func(run string) {
		c.ask(command{verb: "run.signal", entity: "run", id: run, in: api.Signal{ID: run, Name: drawSignal(rng), Data: fmt.Appendf(nil, "%q", c.w.nextName("signal"))}})
	}
	run := c.w.journal.lastRunWithSteps()
	switch dice := rng.number(12); {
	case dice < 4 || run == "":
		x := command{verb: "automation.run", entity: "run", in: api.Call{ID: flowAutomation}}
		if rng.oneIn(2) {
			x.verb, x.in = "function.run", api.Call{ID: lastingFunction}
		}
		if id, ok := c.ask(x); ok {
			c.runs = append(c.runs, id)
			for range rng.number(4) {
				signal(id)
			}
		}
	case dice < 7:
		signal(run)
	case dice < 8:
		c.ask(command{verb: "run.skip", entity: "run", id: run, in: api.Skip{ID: run}})
	case dice < 9:
		c.cancel(run)
	case dice < 11:
		c.ask(command{verb: "run.retry", entity: "run", in: api.Call{ID: run, KeepSteps: true, Repeat: dice == 10}})
	default:
		c.ask(command{verb: "automation.update", entity: "automation", id: c.w.flow, in: api.AutomationInput{ID: c.w.flow, Steps: drawFlow(rng, c.w.plan.scale)}})
	}
}

// lastRunWithSteps returns the id of the run that has last ended an attempt in its steps; "" if none has.
func (j *Journal) lastRunWithSteps() string {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.lasting
}

// EndInSteps records that an attempt has ended in a wait, or in a failed step.
func (j *Journal) EndInSteps(l *check.Line) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.lasting = l.Run
}
