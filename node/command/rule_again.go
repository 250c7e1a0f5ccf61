package command

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// ReplacesWithoutDelay says that a rule runs each message while its function keeps up, and drops messages when it does not.
// Tests rarely show that, so the caller has to ask for it. With a delay, replacing is the visible purpose of the key.
func ReplacesWithoutDelay(r *eventlog.RuleSpec) bool {
	return r.Again == eventlog.AgainReplace && r.Key != "" && r.Signal == "" && r.After == 0 && r.AtMostEvery == 0
}

// namesAgain is false for null, which only asks for the default.
func namesAgain(request Body) bool { return request.Kind("again") == jsontext.KindString }

func errAgainMissing() error {
	return api.Errorf(api.Invalid, "again",
		`a rule with a key and no delay needs again (--again): "add" runs every message, while "replace" and "keep" drop some when an item of the key waits`)
}
