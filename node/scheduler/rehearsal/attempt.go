package rehearsal

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/clock/zone"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// executor is the name and the incarnation of the only one.
const executor = "rehearsal"

// site begins the link of a run, which has no page. The domain is reserved for examples.
const site = "https://belfry.example"

// outputMax bounds the lines that the timeline keeps of each step, and of the code between two steps.
const outputMax = 1000

// attempt is an attempt of the first play.
type attempt struct {
	play *firstPlay
	run  *run
	job  *projection.Job
	open command.RunningAttempt

	fanOut fanOut

	mu      sync.Mutex     // output comes from other goroutines
	printed []wire.LogLine // not yet in the timeline
}

// attempt claims a due job, executes it, and stores how that ended.
func (p *firstPlay) attempt(ctx context.Context, job *projection.Job) error {
	system := command.BySystem(p.now)
	if err := p.decide(command.ClaimJob{By: system, ID: job.ID, Executor: executor, Incarnation: executor, Pool: api.DefaultPool}); err != nil {
		return err
	}
	a := &attempt{play: p, run: p.runs[job.ID], job: job, open: command.RunningAttempt{Run: job.ID, Attempt: job.Live.Run.Attempt, Executor: executor, Incarnation: executor}}
	a.fanOut = fanOut{state: p.state, job: job}
	outcome, err := a.execute(ctx)
	var tried wire.Step
	for _, tried = range slices.Backward(outcome.Steps) {
		a.run.gave(tried)
	}
	output := a.takeOutput(tried)
	if err != nil {
		return err
	}
	if w := outcome.Wait; w != nil {
		w.Refusal = a.fanOut.refusal
		a.run.gave(stepOfWait(a.fanOut.whole(*w)))
		if _, known := p.fixed[w.Function]; w.Function != "" && !known {
			p.report.find(Missing, "%s calls the function %q, which the rehearsal does not have", a.run.name(), w.Function)
			return nil
		}
	}
	ending, reported := scheduler.Reported(outcome)
	reported.FunctionVersion = 1
	for n := range reported.Trying {
		reported.Trying[n].Started = p.now
	}
	told := len(p.report.Timeline)
	err = p.decide(command.FinishAttempt{By: system, ID: job.ID, Attempt: a.open.Attempt, Executor: executor, Incarnation: executor, Ending: ending, Reported: reported})
	if timeline := p.report.Timeline; tried.Name != "" && len(timeline) > told {
		if len(timeline) > told+1 { // the step has failed for good, and what goes on at once is the run
			p.report.Timeline = slices.Delete(timeline, told, told+1)
		}
		p.report.Timeline[told].Step, p.report.Timeline[told].Output = tried.Name, output
	}
	return err
}

func (a *attempt) execute(ctx context.Context) (wire.Outcome, error) {
	f := a.play.state.FunctionOf(a.job)
	if result := a.play.fixed[f.Name]; result != nil {
		return wire.Outcome{Kind: wire.Completed, Result: result}, nil
	}
	spec, err := a.spec(f)
	if err != nil {
		return wire.Outcome{}, err
	}
	outcome := a.play.runtime.Run(ctx, &spec, exec.Callbacks{Log: a.log, Step: a.store, Calls: a.moveCalls, Schedule: a.schedule, File: a.play.files.of(spec.Run)})
	if err := broken(ctx, outcome); err != nil {
		return outcome, err
	}
	a.run.spec, err = a.spec(f)
	return outcome, err
}

// broken is the error of an attempt whose outcome says nothing about the code.
func broken(ctx context.Context, outcome wire.Outcome) error {
	if outcome.Kind == wire.Lost && ctx.Err() == nil {
		return errors.New("cannot start Python: " + outcome.Error.Message)
	}
	return context.Cause(ctx)
}

func (a *attempt) spec(f *projection.Function) (wire.RunSpec, error) {
	state := a.play.state
	spec, err := scheduler.SpecOf(state, a.job, f, state.UserByRef(a.job.Runner, true))
	spec.Code, spec.Files, spec.Lock = f.Code, wire.FilesOf(f.Files), f.Lock
	spec.Rehearsal, spec.Link = wire.RehearsalReal, site+"/runs/"+spec.Run
	spec.Fresh = spec.Fresh || len(spec.Steps) > 0 // a warm process would keep the globals that those steps have set
	return spec, err
}

func (a *attempt) store(_ context.Context, step wire.Step) (wire.CallbackResult, error) {
	p := a.play
	a.run.gave(step)
	var output []string
	if !step.HasChoices() {
		output = a.takeOutput(step)
	}

	c := command.StoreStep{By: command.BySystem(p.now), RunningAttempt: a.open, Version: 1, Number: step.Number, Step: scheduler.StepOf(step)}
	c.Step.Started = p.now
	if err := p.decide(c); err != nil {
		return refusal(err), nil
	}

	if output != nil {
		p.report.Timeline[len(p.report.Timeline)-1].Output = output
	}
	return wire.CallbackResult{Step: scheduler.StoredStep(step.Name, a.job.Progress())}, nil
}

// schedule checks an item and shows it. It does not store it, so its function need not be in the script.
func (a *attempt) schedule(_ context.Context, item wire.Item) (wire.CallbackResult, error) {
	p := a.play
	if item.Operation != "" {
		return enqueuer{run: a.job.ID, user: a.job.Runner, now: p.now, show: a.showItem}.respond(item)
	}

	if answer, again := a.run.items[item.Identity()]; again {
		return answer, nil
	}
	if len(a.run.items) >= wire.ScheduledItemsMax {
		return refusal(api.Errorf(api.TooLarge, "", "a run may schedule %d items: schedule one that schedules the rest", wire.ScheduledItemsMax)), nil
	}

	request := scheduler.ItemOf(item)
	request.Zones = new(zone.Database).Load

	c, err := command.NewScheduleItem(p.now, a.open, request)
	if err != nil {
		return refusal(err), nil
	}
	due, _ := command.ParseTime("at", item.At) // the command has checked At and After
	if after, err := eventlog.ParseDuration(item.After); err == nil {
		due = eventlog.TimeOf(p.now.Std().Add(time.Duration(after) + time.Millisecond - 1)) // rounded up, as on a node
	}
	a.takeOutput(wire.Step{})
	p.tell(a.run, Entry{What: Scheduled, Name: item.Name, Until: new(p.report.since(due)), Result: item.Data})
	a.run.items[item.Identity()] = wire.CallbackResult{ID: c.ItemID(p.state, a.job), RunDateTime: due.String()}
	return a.run.items[item.Identity()], nil
}

func refusal(err error) wire.CallbackResult {
	refused := api.AsError(err)
	return wire.CallbackResult{Error: &wire.CallbackError{Code: string(refused.Code), Message: refused.Message, Field: refused.Field}}
}

func (a *attempt) log(line wire.LogLine) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.printed) == outputMax {
		line.Text = "… more output is left out"
	}
	if len(a.printed) <= outputMax {
		a.printed = append(a.printed, line)
	}
}

// takeOutput returns what a step has printed. What the code printed before the step becomes an entry of its own.
func (a *attempt) takeOutput(step wire.Step) (output []string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	var before []string
	for _, line := range a.printed {
		if len(step.Logs) > 0 && !line.Time.Before(step.Logs[0].Time) {
			output = append(output, line.Text)
		} else {
			before = append(before, line.Text)
		}
	}
	if a.printed = nil; before != nil {
		a.play.tell(a.run, Entry{What: Printed, Output: before})
	}
	return output
}

// gave notes the inputs of a step's first try.
func (r *run) gave(step wire.Step) {
	if _, known := r.inputs[step.Name]; !known {
		r.inputs[step.Name] = step.Inputs
	}
}
