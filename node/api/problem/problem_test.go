package problem_test

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/problem"
)

func TestEachKindHasItsOwnNameAndAMeaning(t *testing.T) {
	label := regexp.MustCompile(`^[a-z_]+$`)
	seen := map[string]bool{}
	for _, kind := range problem.Kinds() {
		if !label.MatchString(kind.String()) || seen[kind.String()] || kind.Meaning() == "" {
			t.Errorf("kind %d has the name %q and the meaning %q", kind, kind, kind.Meaning())
		}
		seen[kind.String()] = true
	}
}

func TestTheProblemsOfAMemberKeepTheirKinds(t *testing.T) {
	var own problem.List
	own.Add(problem.DiskLow, errors.New("a"))
	own.Add(problem.ClockBehind, nil)
	own.Add(problem.NoExecutor, errors.New("b"))
	text, kinds := own.Encode()

	for name, c := range map[string]struct{ kinds, want string }{
		"this release":    {kinds, "disk_low no_executor"},
		"no kind":         {"", "other"},
		"a later release": {"new disk_low newer", "other disk_low"},
	} {
		var st api.ClusterStatus
		problem.AddOfMember(&st, "n1", "", "")
		problem.AddOfMember(&st, "n2", text, c.kinds)

		if !slices.Equal(st.Problems, []string{"node n2: a; b"}) || strings.Join(st.ProblemKinds, " ") != c.want {
			t.Errorf("%s: got %q of the kinds %q, want the kinds %q", name, st.Problems, st.ProblemKinds, c.want)
		}
	}
}
