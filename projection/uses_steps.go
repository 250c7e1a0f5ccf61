package projection

import (
	"regexp"
	"strings"
)

// stepCalls are the names of valstorm that only code with steps uses.
const stepCalls = `(step|sleep|wait_for|call|call_each|now|aio|StepFailed|CallsFailed|Signal)\b`

// A search with a pattern that does not begin with a literal takes 100 ms for a megabyte, within a turn of the loop. So
// such patterns see only the places that may match.
var (
	importsStepCall = regexp.MustCompile(`from\s+valstorm\s+import\s*(\([^)]*|(\\\r?\n|[^\n#;])*)\b` + stepCalls)
	valstormAlias   = regexp.MustCompile(`^valstorm\s+as\s+(\w+)`)
	stepAttribute   = regexp.MustCompile(`\.` + stepCalls)
	endsInWord      = regexp.MustCompile(`\w$`)
	dottedStepCall  = regexp.MustCompile(`([\w./]+)\.` + stepCalls)
)

// anyModule says whether the code, or one of the modules beside it, has a property.
func (f *Function) anyModule(has func(code string) bool) bool {
	for path, text := range f.Files {
		if strings.HasSuffix(path, ".py") && has(text) {
			return true
		}
	}
	return has(f.Code)
}

// usesSteps says whether code seems to use steps. It reads the text, because a run may fail before its first step, and its
// rerun needs the key for signals all the same.
func usesSteps(code string) bool {
	if !strings.Contains(code, "valstorm") {
		return false
	}
	code = withoutComments(code)
	names := map[string]bool{"valstorm": true}
	for _, alias := range matchesAt(code, "valstorm", valstormAlias) {
		names[alias[1]] = true
	}
	for line := range strings.Lines(code) {
		if !stepAttribute.MatchString(line) {
			continue
		}
		for _, use := range dottedStepCall.FindAllStringSubmatch(line, -1) {
			if names[strings.TrimSuffix(use[1], ".aio")] {
				return true
			}
		}
	}
	return importsStepCall.MatchString(code)
}

// withoutComments keeps a comment after code if it has a quote, since it may be within a string.
func withoutComments(code string) string {
	lines := strings.Split(code, "\n")
	for n, line := range lines {
		before, _, found := strings.Cut(line, "#")
		if !found {
			continue
		}
		if strings.Trim(before, " \t\f\r") == "" {
			lines[n] = ""
			continue
		}

		quoted := strings.LastIndexAny(line, `"'`) + 1
		rest, _, _ := strings.Cut(line[quoted:], "#")
		lines[n] = line[:quoted+len(rest)]
	}
	return strings.Join(lines, "\n")
}

// matchesAt returns the submatches of an anchored pattern at the places where a word begins. They do not overlap.
func matchesAt(code, word string, pattern *regexp.Regexp) (matches [][]string) {
	for at := 0; ; {
		skipped := strings.Index(code[at:], word)
		if skipped < 0 {
			return matches
		}
		at += skipped

		match := pattern.FindStringSubmatch(code[at:])
		if match == nil || endsInWord.MatchString(code[max(0, at-1):at]) {
			at += len(word)
			continue
		}
		matches = append(matches, match)
		at += len(match[0])
	}
}
