package python

import "github.com/belfryhq/belfry/exec/python/secretmask"

// NewMasker returns a function that masks the values of secret variables in a text, as in the output of a run.
func NewMasker(secrets map[string]string) func(text string) string {
	return secretmask.New(secrets).Text
}
