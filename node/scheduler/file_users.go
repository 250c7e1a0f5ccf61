package scheduler

import (
	"regexp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/projection"
)

// fileUse finds valstorm.attach and valstorm.open, or their import, outside of comments.
var fileUse = regexp.MustCompile(`(?m)^[^#\n]*\bvalstorm(\.| +import\b([\w ,]*| *\([\w\s,]*))\b(attach|open)\b`)

// withoutRunFiles returns the executors that lack valstorm.attach, if a job's code seems to use files. That is a guess, so it
// returns none unless a current executor can take the job.
func (x *executors) withoutRunFiles(pool string, due *projection.Due, passedOver []*executor) (without []*executor) {
	hasNewer := false
	for _, e := range x.byName {
		switch {
		case !x.serves(e, pool):
		case !e.knows.choices: // files have come with the same release
			without = append(without, e)
		case !e.draining && !slices.Contains(passedOver, e):
			hasNewer = true
		}
	}

	if !hasNewer || len(without) == 0 || !x.usesRunFiles(due) {
		return nil
	}
	return without
}

// usesRunFiles reads each saved version of a function once.
func (x *executors) usesRunFiles(due *projection.Due) bool {
	f := functionOfDue(x.decider.state, due)
	if f == nil {
		return false
	}
	if due.Draft {
		return mentionsRunFiles(f)
	}

	if x.fileUsers == nil || len(x.fileUsers) >= codeKeysMax {
		x.fileUsers = map[codeKey]bool{}
	}

	key := codeKey{function: f.ID, version: f.Version}
	if _, isKnown := x.fileUsers[key]; !isKnown {
		x.fileUsers[key] = mentionsRunFiles(f)
	}
	return x.fileUsers[key]
}

func mentionsRunFiles(f *projection.Function) bool {
	mentions := func(code string) bool { return strings.Contains(code, "valstorm") && fileUse.MatchString(code) }

	for path, text := range f.Files {
		if strings.HasSuffix(path, ".py") && mentions(text) {
			return true
		}
	}
	return mentions(f.Code)
}
