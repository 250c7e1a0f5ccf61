package scheduler

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/internal/intake"
	"github.com/belfryhq/belfry/node/internal/secretkey"
	"github.com/belfryhq/belfry/node/internal/unmask"
	"github.com/belfryhq/belfry/projection"
)

// errorSecretUnreadable is the type of the error of a run that cannot get the true result of one of its steps.
const errorSecretUnreadable = "SecretUnreadable"

// formerMaskWarning is the only sign that an executor of 0.5.0 gives when it masks a result.
var formerMaskWarning = regexp.MustCompile(`the result contains the secret ([\w, ]+), which is stored as \*\*\*`)

// masksOf encrypts the true form of a masked result. Without a key, it returns intake.ErrNoKey beside masks that have only names.
// It is safe for concurrent use.
func (d *decider) masksOf(masked jsontext.Value, unmasked *wire.Unmasked) (_ eventlog.Masks, err error) {
	if unmasked == nil {
		return nil, nil
	}

	level, _ := d.cfg.EventLevel()

	var key *secretkey.Key
	if level >= eventlog.LevelMasks {
		key = d.keeper.Key()
	}
	if key == nil && level >= eventlog.LevelSafeDefaults {
		err = intake.ErrNoKey
	}
	return eventlog.Masks{unmask.NewMask(masked, unmasked, key, level)}, err
}

// masksOfReport returns the masks of the result with which an attempt has ended.
func (t *attempts) masksOfReport(a *attempt, o *wire.Outcome) (eventlog.Masks, error) {
	if o.Kind != wire.Completed {
		return nil, nil
	}
	if o.Unmasked == nil {
		return t.formerMasks(a, o), nil
	}

	masks, err := t.decider.masksOf(o.Result, o.Unmasked)
	if t.isLastChance(a) {
		return masks, nil
	}
	return masks, err
}

// formerMasks returns the masks of a result from an executor of 0.5.0.
func (t *attempts) formerMasks(a *attempt, o *wire.Outcome) eventlog.Masks {
	e := t.executors.of(a)
	if e != nil && e.unmasks || !bytes.Contains(o.Result, []byte("***")) {
		return nil
	}

	for _, line := range o.Logs {
		if found := formerMaskWarning.FindStringSubmatch(line.Text); found != nil {
			return eventlog.Masks{{Secrets: strings.Split(found[1], ", ")}}
		}
	}
	return nil
}

// unmaskSteps gives an attempt the true results of its steps, and its executor the secrets to mask again.
func (t *attempts) unmaskSteps(e *executor, job *projection.Job, spec *wire.RunSpec) *eventlog.Error {
	if job.Progress().MaskBytes == 0 {
		return nil
	}

	masksByStep := map[string]eventlog.Masks{}
	for _, step := range t.decider.state.Steps(job) {
		masksByStep[step.Name] = step.Masks
	}

	sent := map[wire.Secret]bool{}
	for n := range spec.Steps {
		step := &spec.Steps[n]
		masks := masksByStep[step.Name]
		if len(masks) == 0 {
			continue
		}

		if failure := t.cfg.unmaskStep(t.decider.state, step, masks, sent); failure != nil {
			return failure
		}
		if !e.unmasks {
			return unreadable(step.Name, masks, fmt.Sprintf("executor %s is of an earlier release, which would show it: upgrade that executor, then rerun with keep_steps", e.id.name))
		}
	}
	return nil
}

// unmaskStep gives a step its true result, and the secrets in it that are not sent yet.
func (c *Config) unmaskStep(state *projection.State, step *wire.Step, masks eventlog.Masks, sent map[wire.Secret]bool) *eventlog.Error {
	result, secrets, err := unmask.Restore(step.Result, masks, c.SecretsKey)
	switch {
	case errors.Is(err, unmask.ErrLost):
		return unreadable(step.Name, masks, "only its masked form is stored, because a node or an executor was of an earlier release or secrets.key was missing: "+
			"correct that, then rerun with restart, which repeats the finished steps")
	case err != nil:
		return unreadable(step.Name, masks, fmt.Sprintf("node %s cannot decrypt it, because %v: rerun with restart, which repeats the finished steps", c.Node, err))
	}

	step.Result = result
	for _, secret := range secrets {
		plain := state.Variable(secret.Name) // the remedy for SecretInData
		isPlain := plain != nil && strings.Contains(plain.Spec.Value, secret.Value)
		if !sent[secret] && !isPlain {
			sent[secret] = true
			step.Secrets = append(step.Secrets, secret)
		}
	}
	return nil
}

func unreadable(step string, masks eventlog.Masks, why string) *eventlog.Error {
	var names []string
	for _, mask := range masks {
		names = append(names, mask.Secrets...)
	}
	slices.Sort(names)

	message := fmt.Sprintf("the result of the step %q contains the secret %s, and %s", step, strings.Join(slices.Compact(names), ", "), why)
	return &eventlog.Error{Type: errorSecretUnreadable, Message: message}
}

// withoutUnmasking returns the executors of earlier releases if a due job has masked results, and its pool has a newer executor.
func (x *executors) withoutUnmasking(pool string, due *projection.Due) (without []*executor) {
	hasNewer := false
	for _, e := range x.byName {
		switch {
		case !e.unmasks:
			without = append(without, e)
		case x.serves(e, pool) && !e.draining:
			hasNewer = true
		}
	}
	if !hasNewer || len(without) == 0 {
		return nil
	}

	job := x.decider.state.Job(due.ID)
	if job == nil {
		return nil
	}

	have := job.Progress()
	if have.MaskBytes == 0 && (have.Calls == nil || len(have.Calls.Masks) == 0) {
		return nil
	}
	return without
}
