package output

import (
	"context"
	"encoding/json/v2"
	"errors"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/query"
)

const (
	// answerTimeout is how long a read waits for an executor. Then it uses the checkpoints.
	answerTimeout = time.Second
	// silentPause is for how long reads skip an executor after a timeout, so that a search does not wait for each of its runs.
	silentPause = 3 * time.Second
)

var errNoAnswer = errors.New("the executor does not answer")

// executors requests the output that executors hold in memory. It is safe for concurrent use.
type executors struct {
	conn   *nats.Conn
	prefix wire.Prefix

	mu     sync.Mutex
	silent map[string]time.Time // until when an executor is skipped, by its subject
}

// mayHold says that the claim names an incarnation which can stand in a subject.
func mayHold(of query.Printed) bool {
	return of.Incarnation != "" && !strings.ContainsAny(of.Incarnation, ".*>")
}

// ask returns what the executor of an attempt holds. ok is false if it is gone or silent.
func (e *executors) ask(ctx context.Context, of query.Printed, request wire.OutputRequest) (held wire.HeldOutput, ok bool) {
	subject := e.prefix.OutputSubject(of.Executor, of.Incarnation)
	if e.isSilent(subject) {
		return held, false
	}

	asking, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	held, err := e.request(asking, of, request)
	if asking.Err() != nil && ctx.Err() == nil {
		e.noteSilent(subject)
	}
	return held, err == nil
}

// awaitChange returns when the output has another version, or after wire.OutputWaitMax.
func (e *executors) awaitChange(ctx context.Context, of query.Printed, version uint64) error {
	ctx, cancel := context.WithTimeout(ctx, wire.OutputWaitMax+answerTimeout)
	defer cancel()
	_, err := e.request(ctx, of, wire.OutputRequest{Wait: true, Version: version})
	return err
}

func (e *executors) request(ctx context.Context, of query.Printed, request wire.OutputRequest) (wire.HeldOutput, error) {
	if !mayHold(of) {
		return wire.HeldOutput{}, errNoAnswer
	}

	request.Attempt = attemptOf(of)
	body, err := json.Marshal(request)
	if err != nil {
		return wire.HeldOutput{}, err
	}

	reply, err := e.conn.RequestWithContext(ctx, e.prefix.OutputSubject(of.Executor, of.Incarnation), body)
	if err != nil {
		return wire.HeldOutput{}, err
	}

	var held wire.HeldOutput
	if json.Unmarshal(reply.Data, &held) != nil || !isValid(held, of) {
		return wire.HeldOutput{}, errNoAnswer
	}
	return held, nil
}

func (e *executors) isSilent(subject string) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return time.Now().Before(e.silent[subject])
}

func (e *executors) noteSilent(subject string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	now := time.Now()
	maps.DeleteFunc(e.silent, func(_ string, until time.Time) bool { return until.Before(now) })
	e.silent[subject] = now.Add(silentPause)
}

func attemptOf(of query.Printed) wire.Attempt { return wire.Attempt{Run: of.Run, Attempt: of.Attempt} }

// isValid says that an executor can have sent this for the attempt.
func isValid(held wire.HeldOutput, of query.Printed) bool {
	return held.Attempt == attemptOf(of) && hasValidNumber(held.Lines) && hasValidNumber(held.Live)
}

func hasValidNumber(lines []wire.LogLine) bool {
	return len(lines) == 0 || lines[0].N >= 0 && lines[0].N <= wire.OutputBytesMax
}
