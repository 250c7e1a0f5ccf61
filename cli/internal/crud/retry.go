package crud

import (
	"strconv"

	"github.com/go-json-experiment/json"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/node/api"
)

// ReadRetry reads the flag --retry: a number of attempts, or the whole object.
func ReadRetry(s *cmdkit.Session, flag string) (any, error) {
	text := s.Line.Flags.String(flag)
	if n, err := strconv.Atoi(text); err == nil {
		return api.RetryInput{MaxAttempts: &n}, nil
	}
	var in api.RetryInput
	if err := json.Unmarshal([]byte(text), &in, json.RejectUnknownMembers(true)); err != nil {
		return nil, cmderr.Usagef(`--retry %s is not valid: write a number of attempts, or {"max_attempts": 3, "backoff": "10s", "multiplier": 2, "max_backoff": "10m"}`, text)
	}
	return in, nil
}
