package command

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/go-json-experiment/json"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/internal/signature"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// resultName matches the name of an event's result in Python, or in the JSON of an automation.
var resultName = regexp.MustCompile(`["']result\\?["']|\bdef execute\([^)]*\bresult\b|\bdata\??\.result\b`)

// masksOf returns the masks of the result that rules see in an event.
func masksOf(e *eventlog.Event) eventlog.Masks {
	if d, ok := e.Data.(*eventlog.Completed); ok {
		return d.Masks
	}
	return nil
}

// checkWholeEvent refuses to give a masked result to the target of a rule without data. It lets the event pass to a target that
// never names the result: such rules send notifications or watch for missing runs, and must not stop for a secret.
func (m *ruleMatch) checkWholeEvent(target string) error {
	if len(m.masks) == 0 || !namesResult(m.state, target) {
		return nil
	}

	var names []string
	for _, mask := range m.masks {
		names = append(names, mask.Secrets...)
	}
	slices.Sort(names)

	return fmt.Errorf("the result contains the secret %s, which an item cannot get: pick other fields with data, or use valstorm.call; "+
		"if the value is not confidential, store it with belfry variable set", strings.Join(slices.Compact(names), ", "))
}

func namesResult(state *projection.State, target string) bool {
	if a := state.AutomationByRef(target, true); a != nil {
		steps, _ := json.Marshal(a.Spec.Steps) // they were read from JSON
		return resultName.Match(steps)
	}

	f := state.FunctionByRef(target, true)
	if f == nil {
		return false
	}

	if f.IsTask() {
		return slices.ContainsFunc(signature.Of(&f.FunctionSpec).Fields, func(p api.Parameter) bool { return p.Name == "result" })
	}

	for _, source := range f.Files {
		if resultName.MatchString(source) {
			return true
		}
	}
	return resultName.MatchString(f.Code)
}
