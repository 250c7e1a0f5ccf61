package command

import (
	"errors"
	"fmt"
	"iter"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// portionMax and portionBytesMax bound the calls that one command stages or copies: some milliseconds of work.
const (
	portionMax      = 250
	portionBytesMax = 256 << 10
)

// portion counts what an event has taken.
type portion struct{ entries, bytes int }

// add counts an entry, and reports whether it fits. The first one always does.
func (p *portion) add(bytes int) bool {
	p.entries++
	p.bytes += bytes
	return p.entries == 1 || p.entries <= portionMax && p.bytes <= portionBytesMax
}

func storedBytes(call eventlog.Call) int {
	return len(call.Data) + len(call.Result) + call.Masks.StoredSize()
}

// StageCalls checks and stores calls of the step in which an attempt is about to wait. It may take only the first ones, since
// they bring their kept results along: see projection.Job.Staged. A duplicate stores nothing.
type StageCalls struct {
	By
	RunningAttempt
	Offset int // the index of the first call of Wait
	Wait   WaitRequest
}

// Target implements Command.
func (c StageCalls) Target() (eventlog.Entity, string) { return eventlog.EntityRun, c.Run }

func (c StageCalls) decide(state *projection.State) ([]eventlog.Event, error) {
	job, err := c.Job(state)
	if err != nil {
		return nil, err
	}

	staged := job.Staged()
	if c.Offset != staged.FanOut.Calls || len(c.Wait.Calls.List) == 0 {
		return nil, nil
	}

	list, err := c.resolve(state, job)
	if err != nil {
		return nil, api.Errorf(api.Invalid, "", "%v", errors.New(messageOf(err))) // Errorf would cut the remedy off a string
	}

	size := staged.Bytes
	for _, call := range list {
		size += len(call.Data)
	}
	if c.Offset+len(list) > api.FanOutCallsMax || size > api.FanOutBytesMax {
		return nil, api.Errorf(api.TooLarge, "", "a step may have %d calls with %d bytes of data: split the list", api.FanOutCallsMax, api.FanOutBytesMax)
	}

	return []eventlog.Event{c.jobEvent(job, &eventlog.CallsStaged{RunAttempt: attemptOf(job), Offset: c.Offset, List: list})}, nil
}

// resolve returns the calls that fit a portion, with what they keep.
func (c StageCalls) resolve(state *projection.State, caller *projection.Job) ([]eventlog.Call, error) {
	calls, err := checkCalls(state, caller, c.Wait, c.Offset)
	if err != nil {
		return nil, err
	}

	taken := make([]eventlog.Call, len(calls.List))
	if caller.KeepsCalls() { // earlier portions have taken their kept calls first
		taken, _ = projection.TakeCalls(keptCallsOf(caller.Progress()), c.Wait.Name, caller.Staged().Before(*calls))
		taken = taken[len(taken)-len(calls.List):]
	}

	var room portion
	for n := range calls.List {
		kept, err := updateCalls(state, taken[n:n+1])
		if err != nil {
			return nil, err
		}

		calls.List[n], err = keepCall(state, caller, calls, c.Offset+n, calls.List[n], kept[0])
		if err != nil {
			return nil, err
		}

		fits := room.add(storedBytes(calls.List[n]))
		if !fits {
			return calls.List[:n], nil
		}
	}
	return calls.List, nil
}

// takeStaged completes the calls of a step with those that its attempt has staged. Few and small ones go into the list, so
// that the step shows its result.
func takeStaged(state *projection.State, caller *projection.Job, step string, calls *eventlog.Calls) error {
	staged := caller.Staged()
	if calls.Staged != staged.FanOut.Calls || len(calls.List) > 0 || !calls.Spills {
		return errors.New("the executor has staged other calls")
	}

	if _, err := takeKept(state, caller, step, staged.Before(*calls)); err != nil {
		return err
	}
	if calls.Staged > api.CallsMax || staged.Bytes+staged.KeptBytes > api.CallsBytesMax {
		return nil
	}

	var list []eventlog.Call
	for n := range calls.Staged {
		call := state.CallRow(caller, staged.FanOut.First+n).Call
		if call.Result == nil {
			call.Kept = ""
		}
		list = append(list, call)
	}

	if staged.Bytes+staged.KeptBytes+maskBytes(list) <= api.CallsBytesMax {
		calls.List = list
		calls.Staged = 0
	}
	return nil
}

// callsToStart visits the calls of a waiting run that have no run yet, with their indexes.
func callsToStart(state *projection.State, caller *projection.Job) iter.Seq2[int, eventlog.Call] {
	calls := caller.Progress().Calls

	return func(yield func(int, eventlog.Call) bool) {
		for _, n := range calls.Unstarted {
			if !yield(n, state.CallRow(caller, calls.FanOut.First+n).Call) {
				return
			}
		}

		for n := calls.Next; n < len(calls.Asked.List); n++ {
			if call := calls.Asked.List[n]; call.Result == nil && !yield(n, call) {
				return
			}
		}
	}
}

func callsFailed(failed, all int, first eventlog.CallFailure) *eventlog.Error {
	return &eventlog.Error{Type: ErrorCallsFailed, Message: fmt.Sprintf(
		"%d of %d calls failed, first that at index %d: %s: %s", failed, all, first.Index, first.Type, first.Message)}
}

// ReadCalls returns the outcomes of a portion of a job's calls, in the form of a step.
func ReadCalls(state *projection.State, job *projection.Job, rows eventlog.FanOut) (step eventlog.RunStep, _ error) {
	var room portion
	step.Result = []byte("[")

	for n := range rows.Calls {
		row := state.CallRow(job, rows.First+n)
		if row.Result == nil && row.Failure == nil {
			return step, api.Errorf(api.NotFound, "", "the outcome of a call is missing: please report this")
		}

		fits := room.add(rowBytes(row))
		if !fits {
			break
		}

		if n > 0 {
			step.Result = append(step.Result, ',')
		}
		step.Result = append(step.Result, orNull(row.Result)...)
		step.Masks = append(step.Masks, row.Masks.InList(n)...)
		if row.Failure != nil {
			step.Failures = append(step.Failures, *row.Failure)
		}
	}

	step.Result = append(step.Result, ']')
	return step, nil
}

func rowBytes(row eventlog.CallRow) int {
	if row.Failure != nil {
		return row.Failure.Size()
	}
	return storedBytes(row.Call)
}
