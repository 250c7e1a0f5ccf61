package projection

import (
	"regexp"
	"strings"
)

// stepCalls are the names of valstorm that executors of earlier releases lack.
const stepCalls = `(step|sleep|wait_for|call|call_each|now|aio|StepFailed|CallsFailed|Signal)\b`

var (
	comment         = regexp.MustCompile(`(?m)(^\s*#.*|#[^"'\n]*)$`) // after code, one with a quote may be within a string
	importsStepCall = regexp.MustCompile(`from\s+valstorm\s+import\s*(\([^)]*|(\\\r?\n|[^\n#;])*)\b` + stepCalls)
	valstormAlias   = regexp.MustCompile(`\bvalstorm\s+as\s+(\w+)`)
	dottedStepCall  = regexp.MustCompile(`([\w./]+)\.` + stepCalls)
	waitWithBy      = regexp.MustCompile(`\bwait_for\(([^()]|\(([^()]|\([^()]*\))*\))*\bby\s*=`)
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

// usesSteps says whether code seems to use steps. It reads the text, since the executor that has checked the code may know no
// steps. If it errs, a run waits for a newer executor, or fails on an older one before its first step.
func usesSteps(code string) bool {
	if !strings.Contains(code, "valstorm") {
		return false
	}
	code = comment.ReplaceAllString(code, "")
	names := map[string]bool{"valstorm": true}
	for _, alias := range valstormAlias.FindAllStringSubmatch(code, -1) {
		names[alias[1]] = true
	}
	for _, use := range dottedStepCall.FindAllStringSubmatch(code, -1) {
		if names[strings.TrimSuffix(use[1], ".aio")] {
			return true
		}
	}
	return importsStepCall.MatchString(code)
}

// namesApprovers says whether code seems to give wait_for the argument by. If it misses one, the call raises a TypeError on an
// older executor, so the run never waits without its approvers.
func namesApprovers(code string) bool {
	return strings.Contains(code, "wait_for") && waitWithBy.MatchString(comment.ReplaceAllString(code, ""))
}
