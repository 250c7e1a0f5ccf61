package command

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// plainName matches a name that may stand after a dot.
var plainName = regexp.MustCompile(`^[\pL_][\pL\d_]*$`)

// checkCanEqual refuses a text that a part of an earlier step never equals. With != the step would always run, also after
// a refusal. Runs do not check this, as stored automations must go on.
func checkCanEqual(before []eventlog.Step, path []string, text string) error {
	at := slices.IndexFunc(before, func(step eventlog.Step) bool { return len(path) > 1 && path[0] == "steps" && step.Name == path[1] })
	if at < 0 {
		return nil
	}
	step, wait := "steps."+path[1], before[at].Wait
	if !plainName.MatchString(path[1]) {
		step = "steps[" + show(path[1]) + "]"
	}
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
