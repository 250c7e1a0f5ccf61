package signature

import (
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// HandlerWarning says why a failure handler may not take the data of a function's jobs, or is "".
func HandlerWarning(function string, given Signature, handler string, taken Signature) string {
	if !given.known || !taken.known {
		return ""
	}

	var problems []string
	for _, p := range given.Fields {
		if _, isTaken := taken.field(p.Name); !isTaken && taken.kwargs == "" {
			problems = append(problems, fmt.Sprintf("does not take %q", p.Name))
		}
	}

	for _, p := range taken.Fields {
		if source, _ := given.field(p.Name); p.Required && !source.Required {
			problems = append(problems, fmt.Sprintf("needs %q", p.Name))
		}
	}

	if problems == nil {
		return ""
	}
	return fmt.Sprintf("the failure handler %s may fail on the data of %s (it %s): give both the same parameters and defaults, and read the error from valstorm.run.failure",
		handler, function, strings.Join(problems, ", "))
}

func (s Signature) field(name string) (api.Parameter, bool) {
	n := slices.IndexFunc(s.Fields, func(p api.Parameter) bool { return p.Name == name })
	if n < 0 {
		return api.Parameter{}, false
	}
	return s.Fields[n], true
}
