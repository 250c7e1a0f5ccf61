package command

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/expression"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// AutomationRun is an attempt of an automation's run.
type AutomationRun struct {
	Automation *projection.Automation
	Job        projection.Job // a copy
	User       *projection.User
	Journal    eventlog.Journal
	Site       string // as in Rulebook
	Zones      Zones
	Rule       *projection.Rule // of the job; nil without one
	WorkID     string           // of the job
	KeepsMasks bool             // see expression.Result.StaysMasked
	Cipher     Cipher           // may be nil
}

// ErrorReplayDiffers is the type of the error of a run whose code comes to another step than it has stored.
const ErrorReplayDiffers = "ReplayDiffers"

// Execute is the one function that carries out all automations. Like Python with steps, it begins anew in each attempt, passes
// the steps that are stored, and ends the attempt in the next wait or call. It needs no executor, as it does no work itself.
func (r AutomationRun) Execute() (Ending, Reported) {
	what, steps := Reported{FunctionVersion: int(r.Automation.Revision), Result: jsontext.Value("null"), Final: true}, r.Automation.Spec.Steps
	scope := r.scope()
	if r.Job.Live.Warning != "" && len(r.Journal.Steps) == 0 {
		r.warn(&what, r.Job.Live.Warning)
	}

	isCutOff := false // the result of the last step that has run is too large for the run
	for n := range max(len(steps), len(r.Journal.Steps)) {
		var ended eventlog.RunStep
		if n < len(r.Journal.Steps) {
			if ended = r.Journal.Steps[n]; n >= len(steps) || ended.Name != steps[n].Name {
				what.Error = eventlog.Error{Type: ErrorReplayDiffers, Message: fmt.Sprintf(
					"step %d of the run was %s, and the automation has another one there now: rerun it with restart", n+1, show(ended.Name))}
				return EndedFailed, what
			}
		} else {
			what.Wait = WaitRequest{Name: steps[n].Name}
			runs, err := r.begin(&steps[n], steps[:n], scope, &what.Wait)
			if runs && err == nil {
				return EndedWaiting, what
			}
			ended = eventlog.RunStep{Name: steps[n].Name, Kind: what.Wait.Kind, Skipped: err == nil}
			if err != nil {
				ended.Error = &eventlog.Error{Type: ErrorInvalidStep, Message: messageOf(err)}
			} else {
				ended.Condition = whySkipped(steps[n].When, steps[:n], scope)
			}
			what.Done = append(what.Done, ended)
		}
		if ended.Error != nil && !steps[n].ContinueOnError {
			what.Error = stepFailure(&ended)
			return EndedFailed, what
		}
		if ended.Skipped = ended.Skipped && ended.Result == nil; !ended.Skipped { // a wait that was cut short counts as one whose time is over
			what.Result = orNull(ended.Result)
			what.Masks = ended.Masks
			what.HasReferences = ended.Kind == eventlog.StepWaitFor && encrypted.In(ended.Result)
			isCutOff = isUnread(&ended) || len(ended.Result)+ended.Masks.Size() > api.DataBytesMax
		}
		if isUnread(&ended) && n == len(r.Journal.Steps)-1 && n < len(steps)-1 {
			r.warn(&what, unreadReason(ended.Name))
		}
		scope.Steps[ended.Name] = stepVariable(&steps[n], &ended)
		scope.Withhold(ended.Name, expression.Result{Value: ended.Result, Masks: ended.Masks, StaysMasked: r.KeepsMasks})
		if isUnread(&ended) {
			scope.WithholdResult(ended.Name, unreadReason(ended.Name))
		}
	}

	if isCutOff {
		return r.endWithoutResult(what)
	}
	return EndedCompleted, what
}

// endWithoutResult ends a run whose last step has returned more than a run may. A caller would take null for the result, so a
// called run fails as a function does. So does its rerun, whose result counts as that of the call.
func (r AutomationRun) endWithoutResult(what Reported) (Ending, Reported) {
	what.Result = jsontext.Value("null")
	what.Masks = nil
	what.HasReferences = false

	if r.Job.Caller == "" && r.Job.Live.FirstCaller == "" {
		r.warn(&what, "the results of the last step are too large, so the run has no result: read them from the runs that it has called")
		return EndedCompleted, what
	}

	what.Error = eventlog.Error{Type: ErrorResultTooLarge, Message: fmt.Sprintf(
		"all steps have ended, but the result exceeds %d KiB: add a last step that returns less, then rerun with keep_steps", api.DataBytesMax>>10)}
	return EndedFailed, what
}

func unreadReason(step string) string {
	return fmt.Sprintf("the results of the step %s are too large for expressions, which read at most %d MiB from the steps with each: return less",
		show(step), api.EachBytesMax>>20)
}

// isUnread says that the results of a step are rows, which the journal does not have.
func isUnread(step *eventlog.RunStep) bool { return step.FanOut.Calls > 0 && step.Result == nil }

// warn adds a line to the output of the attempt, in the form that executors use.
func (r AutomationRun) warn(what *Reported, text string) {
	what.Logs = append(what.Logs, eventlog.LogLine{Time: r.Job.Live.Run.Claimed, Stream: "log", Text: "WARNING belfry: " + text})
}

// timedOut is true for a wait that has ended without a signal. It is false if the wait's condition has skipped it, so
// one reply ends a whole chain of waits and reminders.
const timedOut = "timed_out"

func waitsForSignal(step *eventlog.Step) bool { return step.Wait != nil && step.Wait.Signal != nil }

// stepVariable is steps.NAME.
func stepVariable(step *eventlog.Step, ended *eventlog.RunStep) any {
	fields := map[string]any{"result": orNull(ended.Result), "status": record.StatusOf(ended), "error": ended.Error}
	if waitsForSignal(step) {
		fields[timedOut] = !ended.Skipped && ended.Error == nil && string(orNull(ended.Result)) == "null"
	}

	variable := valueOf(fields)
	if ended.Kind == eventlog.StepWaitFor { // only a signal brings references of its own
		variable.(map[string]any)["result"] = expression.ValueOfData(ended.Result)
	}
	return variable
}

func orNull(value jsontext.Value) jsontext.Value {
	if value == nil {
		return jsontext.Value("null")
	}
	return value
}

func valueOf(value any) any {
	encoded, _ := json.Marshal(value) // it was read from JSON
	return expression.Value(encoded)
}

// runFields are those of the variable run.
func runFields() []string {
	return append(slices.Sorted(maps.Keys(attemptFields(&wire.RunSpec{}))), "name")
}

// variable is the variable run: the fields of Python's valstorm.run, and the run's name.
func (r AutomationRun) variable() map[string]any {
	job := &r.Job
	a := r.Automation
	spec := wire.RunSpec{Function: job.Target, FunctionName: a.Name, Version: int(a.Revision), Link: r.Site + "/runs/" + job.RunID()}
	DescribeAttempt(&spec, job, r.Rule)
	spec.WorkID = r.WorkID
	spec.MaxAttempts = spec.Attempt // only the calls of an automation are retried

	run := attemptFields(&spec)
	run["name"] = job.Name
	if !seesPlainKey(job) {
		run["key"] = job.Key
	}

	return run
}

// seesPlainKey is eventlog.Suspended.PlainKey of a job. All steps of a run must see the same key, also through an upgrade.
func seesPlainKey(job *projection.Job) bool {
	return strings.HasPrefix(job.Target, eventlog.PrefixAutomation) && (!job.HasSteps() || job.Progress().PlainKey)
}

func (r AutomationRun) scope() *expression.Scope {
	job := &r.Job
	user, _ := record.UserJSON(r.User) // if it cannot be written, expressions find no user
	scope := expression.NewScope("", nil)
	scope.SetCipher(r.Cipher)
	scope.Data = expression.ValueOfData(jsontext.Value(cmp.Or(string(job.Live.Data), "{}")))
	scope.User = expression.Value(user)
	scope.Steps = map[string]any{}
	scope.Run = valueOf(r.variable())
	return scope
}

// begin fills in the wait of a step. It returns false if the step's condition is false.
func (r AutomationRun) begin(step *eventlog.Step, before []eventlog.Step, scope *expression.Scope, wait *WaitRequest) (runs bool, err error) {
	language := stepLanguage(before, step.Each != "")
	switch {
	case step.Each != "":
		wait.Kind = eventlog.StepCallEach
	case step.Wait == nil:
		wait.Kind = eventlog.StepCall
	case step.Wait.Signal != nil:
		wait.Kind = eventlog.StepWaitFor
	default:
		wait.Kind = eventlog.StepSleep
	}
	if step.When != "" {
		condition, err := language.Condition(step.When)
		if err == nil {
			runs, err = condition.Holds(scope)
		}
		if err != nil {
			return false, fmt.Errorf("when: %w", err)
		}
		if !runs {
			return false, nil
		}
	}

	if step.Wait != nil {
		return true, r.fillWait(step.Wait, language, scope, wait)
	}
	wait.Calls = eventlog.Calls{Function: eventlog.Ref{Name: step.Target()}, Retry: cmp.Or(step.Retry, r.Job.Live.Retry), Timeout: step.Timeout}
	wait.Calls.List, err = callsOf(step, language, scope)
	return err == nil, err
}

// Bounds of what a skipped step keeps of its condition, in bytes. All steps of an automation may be skipped in one commit.
const (
	conditionShownMax = 300
	valueShownMax     = 60
	whySkippedMax     = 700
)

// whySkipped writes a false condition with its values.
func whySkipped(when string, before []eventlog.Step, scope *expression.Scope) string {
	text, glue := cut(strings.Join(strings.Fields(when), " "), conditionShownMax)+" is false", ": "
	for _, v := range stepLanguage(before, false).Values(when, scope) {
		if v.Value == "false" && v.Path == strings.ReplaceAll(when, "'", `"`) { // the text says that already
			continue
		}
		text, glue = text+glue+v.Path+" is "+cut(v.Value, valueShownMax), ", "
	}
	return cut(text, whySkippedMax)
}

// callsOf makes the data of each run of a step.
func callsOf(step *eventlog.Step, language expression.Language, scope *expression.Scope) ([]eventlog.Call, error) {
	items := []any{nil}
	if step.Each != "" {
		list, err := language.List(step.Each)
		if err == nil {
			items, err = list.Elements(scope)
		}
		if err == nil && len(items) > api.CallsMax {
			err = fmt.Errorf("the list has %d elements, and a step may have %d", len(items), api.CallsMax)
		}
		if err != nil {
			return nil, fmt.Errorf("each: %w", err)
		}
	}
	data, err := language.Data(string(step.Template()))
	calls := make([]eventlog.Call, len(items))
	for n, size := 0, 0; n < len(items) && err == nil; n++ {
		scope.Item = items[n]
		if calls[n].Data, err = data.Fill(scope); err == nil {
			size += len(calls[n].Data)
			err = cmp.Or(checkReferencesFit(calls[n].Data),
				must(size <= api.CallsBytesMax, api.TooLarge, "", "it has more than %d bytes in all runs of the step: pass ids", api.CallsBytesMax))
		}
	}
	if err != nil {
		return nil, fmt.Errorf("data: %s", messageOf(err))
	}
	return calls, nil
}
