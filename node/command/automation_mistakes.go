package command

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/expression"
)

// plainName matches a name that may stand after a dot.
var plainName = regexp.MustCompile(`^[\pL_][\pL\d_]*$`)

// variableOf returns the expression for a step.
func variableOf(step string) string {
	if plainName.MatchString(step) {
		return "steps." + step
	}
	return "steps[" + show(step) + "]"
}

// checkAnswersAreRead refuses an approval whose later steps would do the same after each of its answers, also after a refusal.
// Runs do not check this, as stored automations must go on.
func checkAnswersAreRead(steps []eventlog.Step) error {
	var read [][]string // by the steps after n
	for n := len(steps) - 2; n >= 0; n-- {
		read = append(read, expression.PathsOf(&steps[n+1])...)

		wait := steps[n].Wait
		if wait == nil || wait.By == nil || len(wait.Signal) < 2 {
			continue
		}

		answer := []string{"steps", steps[n].Name, "result", "name"}
		hasAnswer := func(path []string) bool { return len(path) <= len(answer) && slices.Equal(path, answer[:len(path)]) }
		if !slices.ContainsFunc(read, hasAnswer) {
			return inStep(steps, n+1, api.Errorf(api.Invalid, "when",
				"no step reads the answer to %s, so %s and %s would do the same: give each step that depends on it a condition, such as %s.result == %[2]s",
				show(steps[n].Name), show(wait.Signal[0]), show(wait.Signal[1]), variableOf(steps[n].Name)))
		}
	}
	return nil
}

// checkCanEqual refuses a text that a part of an earlier step never equals. With != the step would always run, also after
// a refusal. Runs do not check this, as stored automations must go on.
func checkCanEqual(before []eventlog.Step, path []string, text string) error {
	at := slices.IndexFunc(before, func(step eventlog.Step) bool { return len(path) > 1 && path[0] == "steps" && step.Name == path[1] })
	if at < 0 {
		return nil
	}

	step := variableOf(path[1])
	wait := before[at].Wait
	isStatus := slices.Contains([]api.Status{api.Completed, api.Failed, api.Skipped}, api.Status(text))
	switch part := strings.Join(path[2:], "."); {
	case part == "" && isStatus:
		return fmt.Errorf("%s is the whole step, and never equals %s: write %[1]s.status", step, show(text))
	case part == "":
		return fmt.Errorf("%s is the whole step, and never equals %s: write %[1]s.result", step, show(text))
	case part == "status" && !isStatus:
		return fmt.Errorf("%s.status is never %s: write Completed, Failed or Skipped, or compare %[1]s.result", step, show(text))
	case part == timedOut:
		return fmt.Errorf("%s.timed_out is true or false, and never equals %s: leave the comparison out", step, show(text))
	case part == "error":
		return fmt.Errorf("%s.error is an object, and never equals %s: write %[1]s.error?.type", step, show(text))
	case wait == nil || part != "result" && part != "result.name" || slices.Contains(wait.Signal, text):
		return nil
	case wait.Signal == nil:
		return fmt.Errorf("%s waits for a time, so its result is never %s: let it wait for that signal", step, show(text))
	}
	return fmt.Errorf("%s does not wait for %s: write %s, or nil without quotes for no signal", step, show(text), strings.Join(wait.Signal, " or "))
}
