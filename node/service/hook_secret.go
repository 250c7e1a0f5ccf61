package service

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/webhook"
)

// key returns the key that checks a hook's signatures. It is empty for a hook without signatures.
func (h *hooks) key(spec eventlog.HookSpec) ([]byte, error) {
	if spec.Signature == "" {
		return nil, nil
	}

	key, v := h.findSecret(spec)
	switch {
	case v.Problem == "":
		return key, nil
	case v.InFile:
		return nil, errors.New(v.Problem + ": correct it in the --secrets-file of all nodes, and run belfry cluster reload")
	}
	return nil, errors.New(withSecretRemedy(v.Problem, spec.Secret))
}

// findSecret returns the key of a hook with signatures, and its source. The node's own file wins, as it does for functions.
func (h *hooks) findSecret(spec eventlog.HookSpec) ([]byte, api.Variable) {
	own := h.secrets.Secret(spec.Secret)
	stored, err := h.scheduler.Secret(spec.Secret)
	key := webhook.Key(spec.Signature, cmp.Or(own, stored))

	v := api.Variable{Name: spec.Secret, Stored: stored != "", InFile: own != ""}
	switch {
	case len(key) > 0:
	case v.Stored || v.InFile:
		v.Problem = fmt.Sprintf("the secret %s is not whsec_ and base64, so the webhook refuses deliveries", v.Name)
	case err != nil:
		v.Problem = fmt.Sprintf("Belfry cannot decrypt the secret %s, so the webhook refuses deliveries", v.Name)
	default:
		v.Problem = fmt.Sprintf("Belfry has no valid secret %s, so the webhook refuses deliveries", v.Name)
	}
	return key, v
}
