package query

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// attemptsTime bounds the reads from the streams for one job. Together with searchTime it stays within the deadline of a
// request, so a search gets past a run with too much output.
const attemptsTime = 2 * time.Second

var errOutputLate = errors.New("its last lines are not stored yet")

// searchedAttempt says where the output of an attempt is.
type searchedAttempt struct {
	number int
	of     Printed
	end    attemptEnd // empty if the attempt is open, or was interrupted
}

// attemptsResult is what inAttempts has returned for a run.
type attemptsResult struct {
	run   string
	match *api.TextMatch
	err   error
}

// needsStreams says that a job has output or errors beyond its row.
func needsStreams(job *projection.Job) bool {
	run := job.Live.Run
	return run != nil && (run.Attempts() > 1 || run.Attempts() == 1 && !hasAllOutput(run.Ended))
}

// startInAttempts calls inAttempts in a goroutine, which ends with ctx at the latest.
func (t *textSearch) startInAttempts(ctx context.Context, job *projection.Job) <-chan attemptsResult {
	own := &textSearch{reader: t.reader, pattern: t.pattern.Clone()}
	done := make(chan attemptsResult, 1)

	go func() {
		result := attemptsResult{run: job.RunID()}
		defer func() {
			if defect := recover(); defect != nil { // a request must not end the process
				result.err = fmt.Errorf("a defect of Belfry: %v", defect)
			}
			done <- result
		}()

		result.match, result.err = own.inAttempts(ctx, job)
	}()

	return done
}

// noteUnread makes the response name the first run that could not be searched completely.
func (t *textSearch) noteUnread(result attemptsResult) {
	if result.err != nil && t.incomplete == "" {
		t.incomplete = fmt.Sprintf("some output could not be searched, first that of %s (%v): search again, or read the output of that run", result.run, result.err)
	}
}

// inAttempts searches what the row of a job leaves out: earlier attempts, and long output. It returns an error only
// without a match.
func (t *textSearch) inAttempts(ctx context.Context, job *projection.Job) (*api.TextMatch, error) {
	ctx, cancel := context.WithTimeout(ctx, attemptsTime)
	defer cancel()

	attempts, unread := t.reader.attemptsOf(ctx, job)
	for _, attempt := range attempts {
		match, err := t.inAttempt(ctx, attempt)
		if match != nil {
			match.Attempt = attempt.number
			return match, nil
		}
		unread = cmp.Or(unread, err)
	}
	return nil, unread
}

func hasAllOutput(ended eventlog.Ended) bool { return isReported(ended) && !ended.LogsTruncated }

// attemptsOf lists the attempts of a job that history still has. It reads the log only if the row cannot tell.
func (rd *Reader) attemptsOf(ctx context.Context, job *projection.Job) ([]searchedAttempt, error) {
	id := job.RunID()
	if run := job.Live.Run; run.Attempt == 1 && (run.Open || isReported(run.Ended)) {
		end := attemptEnd{Ended: run.Ended, at: job.Live.Modified, reported: !run.Open}
		return []searchedAttempt{{number: 1, of: Printed{id, 1, run.Executor, run.Incarnation}, end: end}}, nil
	}

	life, err := rd.sinceFirstClaim(ctx, job)
	if err != nil {
		return nil, err
	}

	var attempts []searchedAttempt
	if _, base := projection.Base(life); base != nil && base.Live.Run != nil && base.Live.Run.Open {
		run := base.Live.Run
		attempts = append(attempts, searchedAttempt{number: run.Attempts(), of: Printed{id, run.Attempt, run.Executor, run.Incarnation}})
	}

	for n := range life {
		if claim, ok := life[n].Data.(*eventlog.Claimed); ok {
			attempts = append(attempts, searchedAttempt{number: claim.Attempts(), of: Printed{id, claim.Attempt, claim.Executor, claim.Incarnation}})
		}

		_, end := endIn(&life[n])
		last := len(attempts) - 1
		if end != nil && last >= 0 && attempts[last].end.at == 0 { // a cancel may follow the end of the last attempt
			attempts[last].end = *end
		}
	}
	return attempts, nil
}

// sinceFirstClaim reads the events of a job, at least from its first claim on. It avoids the commit of the job's creation, which
// may contain a thousand items.
func (rd *Reader) sinceFirstClaim(ctx context.Context, job *projection.Job) ([]eventlog.Event, error) {
	first := max(rd.beginning().Seq, 1)

	var life []eventlog.Event
	for seq := job.Seq; seq >= first && job.Counts == nil; {
		events, err := eventlog.EventsOf(ctx, rd.log, seq, job.ID)
		if err != nil || len(events) == 0 || events[0].Before() >= seq {
			break
		}

		for _, e := range slices.Backward(events) {
			life = append(life, e)
			if claim, ok := e.Data.(*eventlog.Claimed); ok && claim.Attempt == 1 {
				slices.Reverse(life)
				return life, nil
			}
		}
		seq = events[0].Before()
	}

	life, _, err := rd.HistoryOfJob(ctx, job) // it handles pruning, counted messages and errors
	return life, err
}

func (t *textSearch) inAttempt(ctx context.Context, attempt searchedAttempt) (*api.TextMatch, error) {
	output := t.reader.output
	end := attempt.end

	match := cmp.Or(t.inError(end.failure), t.inLines(end.Logs))
	if match != nil || hasAllOutput(end.Ended) || output == nil || attempt.of.Executor == "" {
		return match, nil
	}

	if !end.reported { // first, since a live line may move to the stored lines meanwhile
		live, _, err := output.ReadLive(ctx, attempt.of)
		if err != nil {
			return nil, err
		}

		for _, line := range live {
			if match := t.inLine(line.Text, line.ExtraJSON()); match != nil {
				return match, nil
			}
		}
	}

	_, complete, err := output.Read(ctx, attempt.of, OutputPlace{}, func(line wire.LogLine) bool {
		match = t.inLine(line.Text, line.ExtraJSON())
		return match == nil
	})
	if match == nil && err == nil && end.reported && !complete && time.Since(end.at.Std()).Abs() < outputLate {
		return nil, errOutputLate
	}
	return match, err
}
