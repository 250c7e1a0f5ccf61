package scheduler

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/secretkey"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/command/intake"
	"github.com/belfryhq/belfry/projection"
)

// Intake returns what encrypts the data of a request, with the secrets that its executor has named. It is nil while some member
// cannot decrypt data. Do not use it within Read or Look.
func (s *Scheduler) Intake(named []wire.Secret) *intake.Intake { return s.decider.intake(named) }

// SameData is for command.By.
func (s *Scheduler) SameData(a, b jsontext.Value) bool { return s.decider.keeper.SameData(a, b) }

// Decrypt is for command.By.
func (s *Scheduler) Decrypt(data jsontext.Value) (jsontext.Value, error) {
	actual, _, err := secretkey.DecryptData(data, s.decider.keeper.Ring)
	return actual, err
}

// encryptsData says that all members know the references in data.
func (c *Config) encryptsData() bool {
	level, _ := c.EventLevel()
	return level >= eventlog.LevelSafeDefaults
}

func (d *decider) intake(named []wire.Secret) *intake.Intake {
	if !d.cfg.encryptsData() {
		return nil
	}

	return d.keeper.Intake(func(view func(*projection.State)) error {
		_, err := d.look(view)
		return err
	}, named)
}

// encryptReport encrypts the calls in a report, and returns the masks of its result. It runs in the loop, and its only error is
// intake.ErrNoKey. The executor then keeps the report.
func (t *attempts) encryptReport(a *attempt, o *wire.Outcome) (eventlog.Masks, error) {
	if o.Wait == nil || o.Wait.Function == "" || !t.cfg.encryptsData() {
		return t.masksOfReport(a, o)
	}

	inLoop := func(view func(*projection.State)) error {
		view(t.decider.state)
		return nil
	}

	err := t.decider.keeper.Intake(inLoop, o.Secrets).Calls(a.run, o.Wait)
	if err == nil {
		err = t.stageGrownCalls(a, o.Wait)
	}

	switch {
	case err == nil:
	case !errors.Is(err, intake.ErrNoKey):
		o.Wait.Calls = nil
		o.Wait.Refusal = api.AsError(err).Message
	case t.isLastChance(a): // the steps before the calls are stored
		o.Kind = wire.HandedBack
		o.Wait = nil
	default:
		return nil, err
	}
	return nil, nil
}

// stageGrownCalls stages calls that no longer fit one event. Their executor has measured them before they were encrypted.
func (t *attempts) stageGrownCalls(a *attempt, wait *wire.Wait) error {
	size := 0
	for _, call := range wait.Calls {
		size += len(call.Data)
	}
	if size <= api.CallsBytesMax || !wait.Spills {
		return nil
	}

	open := command.RunningAttempt{Run: a.run, Attempt: a.n, Executor: a.executor.name, Incarnation: a.executor.incarnation}
	for {
		staged := t.decider.state.Job(a.job).Staged().FanOut.Calls

		rest := *wait
		rest.Calls = wait.Calls[min(staged, len(wait.Calls)):]

		events, err := t.decider.decide(StageCalls(t.decider.now(), open, &wire.CallsRequest{Offset: staged, Stage: &rest}))
		if err != nil || events == 0 {
			wait.Staged = staged
			wait.Calls = nil
			return err
		}
	}
}

// awaitKey notes that an attempt cannot store its work without a key. Its timeout begins again, since its executor waits.
func (t *attempts) awaitKey(a *attempt) {
	if a.needsKeySince.IsZero() {
		a.needsKeySince = time.Now()
		t.cfg.Logger.Warn("a run waits, as this node cannot encrypt its secrets: give all nodes the same secrets.key", "run", a.run)
	}

	a.since = time.Now()
	a.openBefore = 0
}

// isLastChance says that an attempt cannot wait for a key, because it is canceled or its executor stops. A result is then stored
// without its true value, since the work would be lost otherwise.
func (t *attempts) isLastChance(a *attempt) bool {
	e := t.executors.of(a)
	return t.cancels[a.run] != nil || e != nil && e.draining
}

// answerNeedsKey tells the executor to ask again later, and to stop the run's clock. It returns false if there is no answer.
func (q *questions) answerNeedsKey(ask wire.CallbackRequest, reply *wire.CallbackReply) bool {
	q.loop.post(func() {
		if a := q.attempts.open[ask.Run]; a != nil && a.n == ask.Attempt {
			q.attempts.awaitKey(a)
		}
	})

	// An executor of 0.7.0 knows only the error. It must not take the answer for a success.
	refusal := &wire.CallbackError{Code: string(intake.ErrNoKey.Code), Message: intake.ErrNoKey.Message}
	reply.Answer = wire.CallbackResult{NeedsKey: true, Error: refusal}

	_, err := q.decider.look(func(state *projection.State) { reply.Epoch = state.Cluster().Leader.Seq })
	return err == nil
}

// KeyAttention has an entry if runs cannot store their work without a key. Only the leader knows them.
func (l Live) KeyAttention() []api.Attention {
	t := l.dispatcher.attempts

	var runs []string
	since := eventlog.TimeOf(time.Now())
	for _, a := range t.open {
		if !a.needsKeySince.IsZero() {
			runs = append(runs, a.run)
			since = min(since, eventlog.TimeOf(a.needsKeySince))
		}
	}
	if len(runs) == 0 || len(t.cfg.SecretsKey.LastIDs()) > 0 {
		return nil
	}

	return []api.Attention{{
		Kind: api.AttentionUnreadable, Reason: "key_missing", Count: len(runs), Since: since, BlockedBy: slices.Min(runs),
		Message: fmt.Sprintf("runs wait, as node %s cannot encrypt their secrets: give all nodes the same secrets.key, and the runs continue", t.cfg.Node),
		Remedy:  "belfry docs security",
	}}
}

// newTask describes a task that its first send will register, as far as its arguments are concerned. It is nil for other names.
func (d *decider) newTask(name string) *eventlog.FunctionSpec {
	e := d.newestWith(name)
	if e == nil {
		return nil
	}

	task := e.app.catalog[name]
	return &eventlog.FunctionSpec{Task: eventlog.Task{Name: name, Signature: task.Signature}, Confidential: confidentialOf(task)}
}

func confidentialOf(task *wire.Task) (names []string) {
	_ = json.Unmarshal(task.Settings["confidential"], &names) // most tasks have none
	return names
}
