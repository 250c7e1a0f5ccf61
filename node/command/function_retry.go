package command

import (
	"regexp"
	"slices"

	"github.com/belfryhq/belfry/node/api"
)

var (
	// className also allows the qualified name of a class within a function.
	className = regexp.MustCompile(`^([\pL\pN\pM_-]+\.|<locals>\.)*[\pL_][\pL\pN\pM_]*$`)
	// controlClass matches the exceptions of valstorm to which the lists do not apply.
	controlClass = regexp.MustCompile(`^valstorm\.(_\w+\.)?(Retry|Snooze|Fail|TimedOut|Canceled|Stopped)$`)
)

// checkRetryClasses checks the form of retry_on and no_retry_on. Only a worker knows which classes exist.
func (f *functionDraft) checkRetryClasses() []error {
	if len(f.RetryOn) == 0 {
		f.RetryOn = nil // so that events leave out an empty list
	}
	if len(f.NoRetryOn) == 0 {
		f.NoRetryOn = nil
	}
	return []error{checkClasses("retry_on", f.RetryOn, f.NoRetryOn), checkClasses("no_retry_on", f.NoRetryOn, f.RetryOn)}
}

func checkClasses(field string, names, opposite []string) error {
	if len(names) > api.RetryClassesMax {
		return api.Errorf(api.TooLarge, field, "%s has %d classes, more than %d: name their base classes", field, len(names), api.RetryClassesMax)
	}

	for _, name := range names {
		switch {
		case len(name) > errorTypeMax || !className.MatchString(name):
			return api.Errorf(api.Invalid, field, "%s is not the name of an exception class: write each like ConnectionError or requests.Timeout", show(name))
		case controlClass.MatchString(name):
			return api.Errorf(api.Invalid, field, "%s does not apply to timeouts, cancels, Retry, Snooze and Fail: take %s out", field, show(name))
		case slices.Contains(opposite, name):
			return api.Errorf(api.Invalid, field, "%s is in both retry_on and no_retry_on: take it out of one", show(name))
		}
	}
	return nil
}
