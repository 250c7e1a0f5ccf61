package python

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/exec/wire"
)

// Remedies of a leakError.
const (
	remedyForName   = "use an id in its place; if the value is not confidential, move it to a variable or to --env-file"
	remedyToUpgrade = "upgrade all nodes, which then encrypt it, or leave the value out"
)

// leakError says that a run wants to store a secret where the leader cannot encrypt it.
type leakError struct{ what, names, remedy string }

func (e *leakError) Error() string {
	return e.what + " contains the secret " + e.names + ", so it is not stored: " + e.remedy
}

func (e *leakError) outcome() wire.Outcome {
	o := failed(errorSecretInData, e.Error())
	o.Final = true
	return o
}

// guardQuestion lists the secrets in the data that a worker asks the leader to store, and refuses those in names.
func (s *screen) guardQuestion(r *response) (leak *leakError) {
	switch {
	case s.guard.None():
	case r.Schedule != nil:
		return s.guardItem(r.Schedule)
	case r.File != nil:
		return s.checkNames("the name of a file", r.File.Name)
	case r.Begin != nil:
		return s.checkNames("the name of a step", r.Begin.Name)
	case r.Calls != nil && r.Calls.Stage != nil:
		r.Calls.Secrets, leak = s.guardWait(r.Calls.Stage)
	}
	return leak
}

func (s *screen) guardItem(item *wire.Item) *leakError {
	s.guardTrace(&item.Trace)

	isOfClient := item.Operation != "" && item.Operation != wire.OperationScheduleMany
	if item.Operation == "item.upload" || isOfClient && !s.encryptsData { // the leader stores these as they are
		return nil
	}

	item.Secrets = addSecretsIn(nil, s.guard, item.Name+"\n"+item.Key+"\n"+string(item.Data))
	return s.checkEncrypted("a scheduled item", item.Secrets)
}

// guardWait returns the secrets in the data of its calls.
func (s *screen) guardWait(wait *wire.Wait) (secrets []wire.Secret, _ *leakError) {
	s.guardTrace(&wait.Trace)

	// The name of a function is public, even if a password equals its module.
	names := append([]string{strings.TrimPrefix(wait.Name, wait.Function)}, wait.Signals...)
	if wait.Approval != nil {
		names = append(names, wait.Approval.Signals...)
	}
	if leak := s.checkNames("the name of a call, a wait or a signal", names...); leak != nil {
		return nil, leak
	}

	var data strings.Builder
	for _, call := range wait.Calls {
		data.Write(call.Data)
		data.WriteByte('\n')
	}

	secrets = addSecretsIn(nil, s.guard, data.String())
	return secrets, s.checkEncrypted("the data of a call", secrets)
}

// guardTrace drops a tracestate that contains a secret, such as the id of a vendor's account. It must not fail the run.
func (s *screen) guardTrace(trace *wire.Trace) {
	if len(s.guard.Find(trace.State)) > 0 {
		trace.State = ""
	}
}

// checkNames refuses a secret in texts by which the leader or a replay finds something.
func (s *screen) checkNames(what string, names ...string) *leakError {
	for _, name := range names {
		if secrets := s.names.InName(name); secrets != "" {
			return &leakError{what, secrets, remedyForName}
		}
	}
	return nil
}

// checkEncrypted refuses secrets in data if the leader would store them in plain text.
func (s *screen) checkEncrypted(what string, secrets []wire.Secret) *leakError {
	if len(secrets) == 0 || s.encryptsData {
		return nil
	}
	return &leakError{what, namesOf(secrets), remedyToUpgrade}
}

// addSecretsIn adds the secrets in a text to a list, each once.
func addSecretsIn(secrets []wire.Secret, guard mask, text string) []wire.Secret {
	for _, found := range guard.Find(text) {
		secret := wire.Secret{Name: found.Variable, Value: found.Plain}
		if !slices.Contains(secrets, secret) {
			secrets = append(secrets, secret)
		}
	}
	return secrets
}

func namesOf(secrets []wire.Secret) string {
	var names []string
	for _, s := range secrets {
		names = append(names, s.Name)
	}

	slices.Sort(names)
	return strings.Join(slices.Compact(names), ", ")
}
