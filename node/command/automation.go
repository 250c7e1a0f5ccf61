package command

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/expression"
	"github.com/belfryhq/belfry/projection"
)

// automationDraft is an automation that is about to be stored.
type automationDraft struct {
	header
	eventlog.AutomationSpec
}

func (a *automationDraft) copy() draft { c := *a; return &c }

func (a *automationDraft) load(r projection.Record) {
	a.AutomationSpec = r.(*projection.Automation).Spec
}

func (a *automationDraft) normalize(string) {}

func (a *automationDraft) created() eventlog.Payload {
	return &eventlog.AutomationCreated{Name: a.Name, Spec: a.AutomationSpec}
}

func (a *automationDraft) check(by By, _ draft) []error {
	a.Steps = withTrimmedSignals(a.Steps)
	return []error{
		must(a.Steps != nil, api.Invalid, "steps", "steps is missing: give a list such as [{\"name\": \"first\", \"function\": \"hello\"}]"),
		must(len(a.Steps) > 0 && len(a.Steps) <= api.StepsMax, api.Invalid, "steps", "there are %d steps: give 1 to %d", len(a.Steps), api.StepsMax),
		by.checkSteps(a.Steps),
	}
}

func (by By) checkSteps(steps []eventlog.Step) error {
	for n, step := range steps {
		err := cmp.Or(
			checkName(step.Name),
			must(!slices.ContainsFunc(steps[:n], func(other eventlog.Step) bool { return other.Name == step.Name }), api.Invalid, "name",
				"a step before is named %s too: give each a name of its own", show(step.Name)),
			checkStepFields(&step), checkStepExpressions(&step, steps[:n]), checkStepApprovers(&step, steps[:n]),
		)
		if err == nil && step.Wait != nil && step.Wait.Until != "" {
			err = by.checkUntil(step.Wait.Until)
		}
		if err != nil {
			return inStep(steps, n, err)
		}
	}
	return checkAnswersAreRead(steps)
}

// inStep makes an error name the step that it is about.
func inStep(steps []eventlog.Step, n int, err error) error {
	wrong := api.AsError(err)
	return api.Errorf(wrong.Code, fmt.Sprintf("steps.%d.%s", n, wrong.Field), "step %d, %s: %v", n+1, show(steps[n].Name), errors.New(wrong.Message))
}

// count counts the conditions that hold.
func count(conditions ...bool) (n int) {
	for _, holds := range conditions {
		if holds {
			n++
		}
	}
	return n
}

func checkStepFields(step *eventlog.Step) error {
	none := eventlog.Ref{}
	switch kinds := count(step.Function != none, step.Automation != none, step.Wait != nil); {
	case kinds == 0:
		return api.Errorf(api.Invalid, "function", "function is missing: name the function that the step runs, or give automation or wait")
	case kinds > 1:
		return api.Errorf(api.Invalid, "function", "a step has one of function, automation and wait: make a step of each")
	case step.Wait == nil:
		return checkRange("timeout", step.Timeout, 0, api.TimeoutMax)
	}
	w := step.Wait
	err := cmp.Or(
		must(len(step.Arguments()) <= len("{}") && step.Each == "" && step.Retry == nil && step.Timeout == 0, api.Invalid, "wait",
			"a wait has no data, each, retry or timeout beside it: the timeout of a signal stands within wait"),
		must(count(w.For != 0, w.ForExpression != "", w.Until != "", w.Signal != nil) == 1 && (w.Timeout == 0 || w.Signal != nil), api.Invalid, "wait",
			`write wait like {"for": "3d"}, {"until": TIME} or {"signal": ["replied"], "timeout": "3d"}`),
		must(w.By == nil || w.Signal != nil, api.Invalid, "wait.by", "by names the users whose signals end the wait: give signal too, or leave by out"),
		checkStoredDuration("wait.for", w.For), checkStoredDuration("wait.timeout", w.Timeout),
	)
	if err == nil && w.Signal != nil {
		err = checkSignalNames("wait.signal", w.Signal)
	}
	return err
}

// checkStepExpressions compiles the expressions of a step. They may name only the steps before it.
func checkStepExpressions(step *eventlog.Step, before []eventlog.Step) error {
	plain, withItem := stepLanguage(before, false), stepLanguage(before, step.Each != "")
	wrong := func(field, text string, compile func() error) error {
		if text == "" {
			return nil
		}
		err := compile()
		return must(err == nil, api.Invalid, field, "%s: %v", field, err)
	}
	wait := cmp.Or(step.Wait, new(eventlog.StepWait))
	if err := cmp.Or(checkExpressionLength("when", step.When), checkExpressionLength("each", step.Each),
		checkExpressionLength("wait.for", wait.ForExpression), checkExpressionLength(untilField, wait.Until)); err != nil {
		return err
	}
	return cmp.Or(
		wrong("when", step.When, func() error { _, err := plain.Condition(step.When); return err }),
		wrong("when", step.When, func() error {
			return plain.CheckTexts(step.When, func(path []string, text string) error { return checkCanEqual(before, path, text) })
		}),
		wrong("each", step.Each, func() error { _, err := plain.List(step.Each); return err }),
		wrong("data", string(step.Arguments()), func() error { _, err := withItem.Data(string(step.Arguments())); return err }),
		wrong("wait.for", wait.ForExpression, func() error { _, err := plain.Template(wait.ForExpression); return err }),
		wrong(untilField, wait.Until, func() error { _, err := plain.Template(wait.Until); return err }),
	)
}

// stepLanguage has the variables of a step.
func stepLanguage(before []eventlog.Step, item bool) expression.Language {
	l := expression.Language{Variables: []string{"data", "steps", "user", "run"}}
	if item {
		l.Variables = append(l.Variables, "item")
	}
	l.CheckPath = func(path []string) error {
		switch {
		case path[0] == "run" && len(path) == 2 && !slices.Contains(runFields(), path[1]):
			return fmt.Errorf("run has no %s: use %s", path[1], strings.Join(runFields(), ", "))
		case path[0] != "steps":
		case len(path) == 2 && !slices.ContainsFunc(before, func(step eventlog.Step) bool { return step.Name == path[1] }):
			return fmt.Errorf("no step before this one is named %s", show(path[1]))
		case len(path) == 3 && path[2] == timedOut:
			if !slices.ContainsFunc(before, func(step eventlog.Step) bool { return step.Name == path[1] && waitsForSignal(&step) }) {
				return fmt.Errorf("only a wait for a signal has timed_out: use result, status or error of the step %s", show(path[1]))
			}
		case len(path) == 3 && path[2] != "result" && path[2] != "status" && path[2] != "error":
			return fmt.Errorf("a step has result, status and error, not %s", path[2])
		}
		return nil
	}
	return l
}

// resolve finds the functions and automations that the steps name.
func (a *automationDraft) resolve(_ runner, state *projection.State, old draft) error {
	self := state.Named(eventlog.EntityAutomation, before[automationDraft](old).Name) // nil for a new one
	steps := make([]eventlog.Step, len(a.Steps))
	for n, step := range a.Steps {
		if err := resolveTarget(state, &step.Function, &step.Automation, eventlog.Ref{}, eventlog.Ref{}); err != nil {
			return api.InField(err, fmt.Sprintf("steps.%d.%s", n, api.FieldOf(err)))
		}
		if self != nil && step.Automation.ID != "" && slices.Contains(leadingTo(state, self.Header().ID), step.Automation.ID) {
			return api.Errorf(api.Invalid, fmt.Sprintf("steps.%d.automation", n), "step %d, %s, leads back to this automation: take it out", n+1, show(step.Name))
		}
		step.Function.Name, step.Automation.Name = "", "" // names may change, so records look up the present one
		steps[n] = step
	}
	a.Steps = steps
	return nil
}

// leadingTo lists a function or an automation, and all automations that run it, also through others.
func leadingTo(state *projection.State, target string) []string {
	ids, automations := []string{target}, state.Records(eventlog.EntityAutomation)
	for n := 0; n < len(ids) && target != ""; n++ {
		for _, r := range automations {
			if a := r.(*projection.Automation); a.Spec.RefersTo(ids[n]) != "" && !slices.Contains(ids, a.ID) {
				ids = append(ids, a.ID)
			}
		}
	}
	return ids
}
