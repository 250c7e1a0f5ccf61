package cmdkit

import (
	"errors"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// WithRerunFlags writes the remedies of reruns and backfills with flags, in place of the fields of the API.
func WithRerunFlags(text string) string {
	return strings.NewReplacer(
		"cancel it, then retry it with keep_steps", "belfry run cancel RUN, then belfry run retry RUN --keep-steps",
		"set repeat", "add --repeat", "set restart", "add --restart", "set keep_steps", "add --keep-steps", "set run_as to", "add --run-as",
		"leave keep_steps out", "leave --keep-steps out", "in place of keep_steps", "in place of --keep-steps", "leave data out", "leave --data out",
		"in place of once", "in place of --once",
	).Replace(text)
}

// RerunError is WithRerunFlags for the refusal of a request. Other errors stay as they are.
func RerunError(err error) error {
	refusal, ok := errors.AsType[*api.Error](err)
	if !ok {
		return err
	}

	if message := WithRerunFlags(refusal.Message); message != refusal.Message {
		return &api.Error{Code: refusal.Code, Message: message} // the message names the flag, so the field would only confuse
	}
	return err
}
