package python

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

const (
	// A relay that has ended starts again after relayRetryMin. The pause doubles up to relayRetryMax while it fails.
	relayRetryMin = 250 * time.Millisecond
	relayRetryMax = 5 * time.Second
	// relaySilenceMax ends a relay whose connection hangs. A healthy one reports every few seconds.
	relaySilenceMax = 30 * time.Second
)

// Relay moves the rows of the application's outboxes to the leader, until ctx ends. Each import has relays of its own.
func (a *App) Relay(ctx context.Context, sender exec.OutboxSender) {
	for ctx.Err() == nil {
		g := a.workers.generation()
		current, end := context.WithCancel(ctx)

		var running sync.WaitGroup
		for _, r := range g.relays {
			running.Go(func() { r.supervise(current, sender) })
		}

		select {
		case <-g.replaced:
		case <-ctx.Done():
		}
		end()
		running.Wait()
	}
}

// relay runs the process that reads one outbox. That process may be killed at any moment.
type relay struct {
	generation *generation
	number     int // among the outboxes of the application, from 1
	name       string
	log        *slog.Logger

	problem atomic.Pointer[wire.OutboxProblem] // nil while all rows leave the outbox
	pause   time.Duration                      // before the next start
}

// relayMessage is described in shim/belfry_shim/app_relay.py.
type relayMessage struct {
	Rows    []wire.OutboxRow    `json:"rows"`
	Problem *wire.OutboxProblem `json:"problem"`
	Failure string              `json:"failure"`
}

func newRelays(g *generation, log *slog.Logger) (relays []*relay) {
	for n, name := range g.parent.hello.Outboxes {
		name = g.statusText(name)
		relays = append(relays, &relay{generation: g, number: n + 1, name: name, log: log.With("outbox", name), pause: relayRetryMin})
	}
	return relays
}

func (g *generation) outboxProblems() (problems []wire.OutboxProblem) {
	for _, r := range g.relays {
		if problem := r.problem.Load(); problem != nil {
			problems = append(problems, *problem)
		}
	}
	return problems
}

// statusText makes one short line without secrets.
func (g *generation) statusText(text string) string {
	words := strings.FieldsFunc(g.secrets.mask.ErrorText(text), func(c rune) bool { return c == ' ' || unicode.IsControl(c) })
	line := strings.Join(words, " ")
	return strings.ToValidUTF8(line[:min(len(line), wire.OutboxTextMax)], "")
}

// supervise answers every failure with a new process, and so with a new connection to the database.
func (r *relay) supervise(ctx context.Context, sender exec.OutboxSender) {
	r.log.Info("this executor relays an outbox")

	for {
		sender.AwaitLeader(ctx)
		err := r.run(ctx, sender)

		// A reload ends the parent, which the relay may notice before ctx ends.
		if within(relayRetryMin, ctx.Done()) {
			return
		}
		r.fail(err)

		if within(r.pause-relayRetryMin, ctx.Done()) {
			return
		}
		r.pause = min(2*r.pause, relayRetryMax)
	}
}

// run forks the process, and returns why it has ended.
func (r *relay) run(ctx context.Context, sender exec.OutboxSender) error {
	proc, err := forkProcess(r.generation, &workerLimits{Relay: r.number}, r.log, func() {})
	if err != nil {
		return err
	}
	defer proc.stop()

	keepAlive := context.AfterFunc(ctx, proc.kill)
	defer keepAlive()

	for {
		message, err := receiveFromRelay(proc)
		if err != nil {
			return err
		}

		refused, err := r.handle(ctx, sender, message)
		if err != nil {
			return err
		}

		line, _ := json.Marshal(refused, jsontext.AllowInvalidUTF8(true)) // strings only
		_, _ = proc.pipes.requests.Write(append(line, '\n'))              // the next read tells why the process has ended
	}
}

func receiveFromRelay(proc *process) (message relayMessage, _ error) {
	watchdog := time.AfterFunc(relaySilenceMax, proc.kill)
	line, err := proc.pipes.responses.ReadBytes('\n')

	inTime := watchdog.Stop()
	if !inTime {
		return message, fmt.Errorf("the database has not responded for %v", relaySilenceMax)
	}
	if err != nil {
		how, _ := proc.exit()
		return message, fmt.Errorf("its process has ended: %s", how)
	}

	err = json.Unmarshal(line, &message, jsontext.AllowInvalidUTF8(true))
	return message, err
}

func (r *relay) handle(ctx context.Context, sender exec.OutboxSender, message relayMessage) (refused map[string]string, _ error) {
	if message.Failure != "" {
		return nil, errors.New(message.Failure)
	}
	if len(message.Rows) > 0 {
		return sender.Send(ctx, message.Rows, r.secretsIn(message.Rows))
	}

	r.pause = relayRetryMin
	r.report(message.Problem)
	sender.AwaitLeader(ctx) // between transactions, so that an executor that is cut off blocks no other
	return nil, nil
}

// secretsIn returns what the leader must encrypt.
func (r *relay) secretsIn(rows []wire.OutboxRow) (secrets []wire.Secret) {
	for _, row := range rows {
		secrets = addSecretsIn(secrets, r.generation.secrets.guard, row.Item)
	}
	return secrets
}

func (r *relay) fail(err error) {
	since := time.Now()
	if last := r.problem.Load(); last != nil && last.Refused == 0 {
		since = last.Since
	}
	r.report(&wire.OutboxProblem{Error: err.Error(), Since: since})
}

// report sets what heartbeats say, and logs a change. problem may be nil.
func (r *relay) report(problem *wire.OutboxProblem) {
	if problem != nil {
		problem.Outbox = r.name
		problem.Error = r.generation.statusText(problem.Error)
	}
	last := r.problem.Swap(problem)

	switch {
	case problem == nil && last == nil:
	case problem == nil:
		r.log.Info("the outbox is relayed again")
	case last != nil && last.Error == problem.Error:
	case problem.Refused > 0:
		r.log.Warn("Belfry refuses rows of the outbox, which stay there and are retried", "rows", problem.Refused, "error", problem.Error)
	default:
		r.log.Warn("the relay of the outbox has failed, and starts again", "error", problem.Error)
	}
}
