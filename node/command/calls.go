package command

import (
	"cmp"
	"encoding/json/v2"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/samework"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// checkCalls checks calls of a step, and finds their function or automation. offset is the index of the first one.
func checkCalls(state *projection.State, caller *projection.Job, in WaitRequest, offset int) (*eventlog.Calls, error) {
	calls, name := in.Calls, in.Calls.Function.Name
	target := calleeOf(state, caller, name)
	switch {
	case target == nil:
		return nil, fmt.Errorf("there is no function or automation %s", show(name))
	case len(calls.List) > api.CallsMax || in.Kind == eventlog.StepCall && len(calls.List) != 1:
		return nil, fmt.Errorf("these are %d calls, and a step may have %d: split the list", len(calls.List), api.CallsMax)
	case depthOf(caller) >= api.CallDepthMax:
		return nil, fmt.Errorf("calls are nested %d deep: look for a function that calls itself", api.CallDepthMax)
	}
	calls.Function, calls.Automation = record.Target(state, target.Header().ID)
	calls.List = append([]eventlog.Call{}, calls.List...)
	for n := range calls.List {
		data, err := parseData(calls.List[n].Data)
		if err != nil {
			return nil, fmt.Errorf("call %d: %s", offset+n, messageOf(err))
		}
		calls.List[n] = eventlog.Call{Data: data}
	}
	return &calls, nil
}

// resolveCalls returns all calls of a step, with what they keep.
func resolveCalls(state *projection.State, caller *projection.Job, in WaitRequest) (*eventlog.Calls, error) {
	if in.Refusal != "" {
		return nil, errors.New(in.Refusal)
	}

	calls, err := checkCalls(state, caller, in, 0)
	if err != nil {
		return nil, err
	}

	calls.Spills = calls.Spills && in.Kind == eventlog.StepCallEach
	if calls.Staged != 0 {
		err = takeStaged(state, caller, in.Name, calls)
	} else {
		err = keepCalls(state, caller, in.Name, calls)
	}
	if err != nil {
		return nil, err
	}
	size := 0
	for _, call := range calls.List {
		size += len(call.Data) + len(call.Result) + call.Masks.Size()
	}
	if size > api.CallsBytesMax {
		return nil, fmt.Errorf("the data of the calls has %d bytes, and %d are allowed: pass ids, and let the function read the rest", size, api.CallsBytesMax)
	}
	return calls, nil
}

func depthOf(job *projection.Job) int {
	if job.Live.CalledBy == nil {
		return 0
	}
	return job.Live.CalledBy.Depth
}

// StartCalls creates some of the runs for which a run waits. A thousand do not fit one commit, so the run is due for this
// command until all are there. A rerun copies the work that it keeps in the same way.
type StartCalls struct {
	By
	ID string
}

// startsMax and startBytesMax bound what one StartCalls creates. The last run may go beyond the bytes.
const (
	startsMax     = 100
	startBytesMax = 64 << 10
)

// Target implements Command.
func (c StartCalls) Target() (eventlog.Entity, string) { return eventlog.EntityItem, c.ID }

func (c StartCalls) decide(state *projection.State) (events []eventlog.Event, _ error) {
	caller := state.Job(c.ID)
	if caller == nil || !caller.HasCallsToStart() {
		return nil, nil
	}
	have := caller.Progress()
	if have.Copy != nil {
		return []eventlog.Event{c.jobEvent(caller, copyWork(state, caller))}, nil
	}

	asked, size := &have.Calls.Asked, 0
	top := state.TopKey(caller)
	departed := state.DepartedUser(caller)
	for n, next := range callsToStart(state, caller) {
		if len(events) >= startsMax || size >= startBytesMax {
			break
		}

		id := calledID(state, caller.RunID(), have, n)
		call := &eventlog.RunCreated{
			Run: id, ScheduledFor: c.Now, Name: asked.Function.Name + asked.Automation.Name, Function: asked.Function, Automation: asked.Automation,
			Data: next.Data, RunningUser: caller.Runner, Retry: asked.Retry, Timeout: asked.Timeout, Try: caller.Try,
			CalledBy: &eventlog.CalledBy{Run: caller.RunID(), Step: have.Wait.Step, Index: n, Depth: depthOf(caller) + 1},
		}
		if top.Key != "" {
			call.CallerKey = &top
		}
		inheritContext(call, caller)
		call.Trace = cmp.Or(asked.Trace, call.Trace)
		call.StartedBy = c.inheritedStarter(caller)
		call.InheritedUser = departed
		call.DataFrom = dataFromCode(state, asked.Function.ID)
		call.WorkID = workIDOfCall(state, caller, n, next)

		size += inheritedBytes(departed) + provenanceBytes(call.Provenance)
		size += continueCall(state, call, state.Run(next.Run))
		if len(events) > 0 && size >= startBytesMax { // kept work may need a whole commit
			break
		}

		events = append(events, c.event(eventlog.EntityRun, id, 1, call))
		size += len(next.Data) + len(have.Wait.Step) + len(top.Key) + len(caller.Live.LedBy)*len(id)
	}
	return events, nil
}

// workIDOfCall returns the eventlog.RunCreated.WorkID of a call that a run waits for, or "" if its rank is lost.
func workIDOfCall(state *projection.State, caller *projection.Job, index int, call eventlog.Call) string {
	if continued := state.Run(call.Run); continued != nil {
		return state.WorkID(continued)
	}

	have := caller.Progress()
	if len(have.Calls.Ranks) != have.Calls.Count() {
		return ""
	}

	target := have.Calls.Asked.Function.ID + have.Calls.Asked.Automation.ID
	return work.UUID(samework.CallID(state.WorkID(caller), have.Wait.Step, target, call.Mark(), have.Calls.Ranks[index]))
}

// calledID follows from the caller, its step and the call's index. It falls into the caller's partition.
func calledID(state *projection.State, caller string, have projection.Progress, index int) string {
	home, place := eventlog.PartitionOf(eventlog.EntityRun, caller), strconv.Itoa(have.Steps+1)+"."+strconv.Itoa(index)
	for try := 0; ; try++ { // about 64 times
		id := derivedID(eventlog.PrefixRun, have.Since, caller, place, strconv.Itoa(try))
		if eventlog.PartitionOf(eventlog.EntityRun, id) == home && state.JobOf(id) == nil {
			return id
		}
	}
}

// calledStep gives a step the outcome of its calls, which have all ended.
func calledStep(step eventlog.RunStep, calls *projection.Calls) eventlog.RunStep {
	step.Result = nil
	step.Fingerprint = calls.Asked.Fingerprint
	step.Checksums = calls.Asked.Checksums

	switch {
	case calls.FanOut.Calls > 0:
		step.FanOut = calls.FanOut
		if calls.Failed > 0 {
			step.Error = callsFailed(calls.Failed, calls.Count(), calls.Failures[0])
		}
	case calls.Bytes > projection.CallBytesMax:
		step.Error = resultsTooLarge(calls.Bytes)
	case step.Kind == eventlog.StepCall && len(calls.Failures) > 0:
		step.Error = &eventlog.Error{Type: calls.Failures[0].Type, Message: calls.Failures[0].Message}
	case step.Kind == eventlog.StepCall:
		step.Result = calls.Results[0]
		step.Masks = calls.Masks.ByElement()[0]
	default:
		step.Masks = calls.Masks
		step.Result, _ = json.Marshal(calls.Results) // they were read from JSON
		if len(calls.Failures) > 0 {
			step.Failures = slices.SortedFunc(slices.Values(calls.Failures), func(a, b eventlog.CallFailure) int { return cmp.Compare(a.Index, b.Index) })
			step.Error = callsFailed(len(step.Failures), calls.Count(), step.Failures[0])
		}
	}
	return step
}

// CancelCall ends a queued run whose caller has ended.
type CancelCall struct {
	By
	ID, Reason string
}

// Target implements Command.
func (c CancelCall) Target() (eventlog.Entity, string) { return eventlog.EntityItem, c.ID }

func (c CancelCall) decide(state *projection.State) ([]eventlog.Event, error) {
	if job := state.Job(c.ID); job != nil && job.Status == projection.Queued {
		return []eventlog.Event{c.cancelEvent(job, c.Reason)}, nil
	}
	return nil, nil
}
