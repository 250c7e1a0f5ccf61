package service

import (
	"context"
	"errors"
	"log/slog"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/service/verify"
)

const (
	verificationPrefix = "ver_"
	// verificationsMax is how many verifications are kept, so that callers can ask for their results.
	verificationsMax = 10
)

// verifications carries out audit.verify, and keeps the verifications of this node. At most one runs, and one waits.
type verifications struct {
	reader    *query.Reader
	scheduler *scheduler.Scheduler
	log       eventlog.Log
	judge     verify.Config
	waits     *waitSlots
	life      *lifecycle.Life
	logger    *slog.Logger

	slot chan struct{} // held by the one that runs
	mu   sync.Mutex
	all  []*verification // the newest last
}

func newVerifications(cfg Config, reader *query.Reader, waits *waitSlots, life *lifecycle.Life) *verifications {
	return &verifications{
		reader: reader, scheduler: cfg.Scheduler, log: cfg.Log, judge: cfg.Judge, waits: waits, life: life, logger: cfg.Logger,
		slot: make(chan struct{}, 1),
	}
}

func (h *verifications) verbs() map[string]verb {
	return map[string]verb{"verify": decoded(h.reader, h.verify), "seal": decoded(h.reader, h.seal)}
}

// verification is one check of the whole log. The mutex of verifications guards all fields except
// id, seal and done.
type verification struct {
	id     string
	seal   *eventlog.Seal // to check, or nil
	done   chan struct{}  // closed when it has ended
	target uint64         // the last sequence; rises until it has begun
	begun  time.Time
	ended  time.Time
	answer api.AuditVerdict
	failed error // why there is no verdict
}

// verifyLog checks the log up to its end at the time of the request. Other requests go on.
func (h *verifications) verify(ctx context.Context, r *request, in api.AuditVerify) (any, error) {
	timeout, err := parseWait(in.Wait)
	if err != nil {
		return nil, err
	}
	if err := h.reader.CatchUp(ctx, r.caller()); err != nil {
		return nil, err
	}
	seal, err := h.sealToCheck(ctx, in)
	if err != nil {
		return nil, err
	}
	v, err := h.find(in.ID, seal)
	if err != nil {
		return nil, err
	}
	if timeout > 0 && !v.over() {
		r.memory.Release()
		over, leave, err := h.waits.take(r)
		if err != nil {
			return nil, err
		}
		defer leave()
		waiting, cancel := context.WithTimeout(over, timeout)
		defer cancel()
		select {
		case <-v.done:
		case <-waiting.Done():
		}
		if err := h.reader.Check(r.caller()); err != nil { // the role may be lower by now
			return nil, err
		}
	}
	return h.answer(v)
}

// over reports whether the verification has ended.
func (v *verification) over() bool {
	select {
	case <-v.done:
		return true
	default:
		return false
	}
}

// find returns the verification with an id. Without an id, it returns one that covers the
// current log and checks the same seal: the running one, the waiting one, or a new one.
func (h *verifications) find(id string, seal *eventlog.Seal) (*verification, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if id != "" {
		n := slices.IndexFunc(h.all, func(v *verification) bool { return v.id == id })
		if n < 0 {
			return nil, api.Errorf(api.NotFound, "id", "there is no verification %.40q: it is too old, or the node was restarted; leave the id out to start a new one", id)
		}
		return h.all[n], nil
	}
	last := h.scheduler.LastSeq()
	n := len(h.all)
	if n > 0 && h.all[n-1].ended.IsZero() && reflect.DeepEqual(h.all[n-1].seal, seal) {
		v := h.all[n-1]
		if v.begun.IsZero() {
			v.target = max(v.target, last)
		}
		if v.target == last {
			return v, nil
		}
	}
	if n > 1 && h.all[n-2].ended.IsZero() && h.all[n-1].ended.IsZero() {
		return nil, api.Errorf(api.Unavailable, "", "one verification runs, and one with another log checksum waits: ask again when %s has ended", h.all[n-2].id)
	}
	v := &verification{seal: seal, id: verificationPrefix + ulid.Make().String(), done: make(chan struct{}), target: last}
	h.all = append(h.all[max(0, len(h.all)+1-verificationsMax):], v) // the last two may not have ended
	h.life.Go(func(ctx context.Context) { h.run(ctx, v) })
	return v, nil
}

func (h *verifications) answer(v *verification) (any, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if v.failed != nil {
		return nil, v.failed
	}
	answer := v.answer
	if answer.ID = v.id; !v.ended.IsZero() {
		return answer, nil
	}
	answer.Status, answer.LastSeq, answer.Violations = api.VerifyRunning, v.target, []api.Violation{}
	if !v.begun.IsZero() {
		answer.TookMS = time.Since(v.begun).Milliseconds()
	}
	return answer, nil
}

// run runs a verification when the one before it has ended.
func (h *verifications) run(ctx context.Context, v *verification) {
	defer close(v.done)
	select {
	case h.slot <- struct{}{}:
		defer func() { <-h.slot }()
	case <-ctx.Done():
	}
	h.mu.Lock()
	v.begun = time.Now()
	target := v.target
	h.mu.Unlock()
	var verdict api.AuditVerdict
	var err error
	_, defect := recoverPanic(h.logger, &request{verb: "audit.verify", stored: new(bool)}, func() (any, error) {
		verdict, err = h.judge.Verify(ctx, h.log, h.scheduler, verify.Scope{Target: target, Seal: v.seal}, func(counts api.AuditVerdict) {
			h.mu.Lock()
			defer h.mu.Unlock()
			v.answer = counts
		})
		if err != nil || verdict.Status != api.VerifyBroken {
			return nil, nil
		}
		return nil, h.checkKept(ctx, v.seal) // a cut may have come since the request
	})
	h.mu.Lock()
	defer h.mu.Unlock()
	v.ended = time.Now()
	if err != nil {
		defect = h.failure(err, verdict.Checked)
	}
	if v.failed = defect; defect != nil {
		return
	}
	v.answer = verdict
	v.answer.TookMS = v.ended.Sub(v.begun).Milliseconds()
	if v.answer.Status == api.VerifyBroken {
		h.logger.Error("belfry audit verify found violations in the event log: run it to see them, and report them", "seq", verdict.Checked, "violations", v.answer.ViolationCount, "first", v.answer.Violations[0].Text)
		return
	}
	h.logger.Info("belfry audit verify found the event log sound", "seq", verdict.Checked, "took", v.ended.Sub(v.begun).Round(time.Millisecond))
}

// failure logs why there is no verdict, and returns the error for callers.
func (h *verifications) failure(err error, checked uint64) error {
	if _, full := errors.AsType[*verify.FullError](err); full {
		h.logger.Warn("belfry audit verify needs more memory: start the node with a larger --verify-memory", "seq", checked, "error", err)
		return api.Errorf(api.TooLarge, "", "the event log is too long to check it here: %v; start the node with a larger --verify-memory, or start belfry on a copy of its data on a larger machine, and verify there", err)
	}
	if crash, crashed := errors.AsType[*verify.CrashError](err); crashed {
		h.logger.Error("a defect of belfry: please report it with this stack", "verb", "audit.verify", "seq", checked, "error", err, "stack", crash.Output)
		return api.Errorf(api.Internal, "", "a defect of belfry, nothing was stored: the node's log has the details")
	}
	h.logger.Warn("belfry audit verify could not read the event log to its end: run it again", "seq", checked, "error", err)
	return api.Errorf(api.Unavailable, "", "the log could not be read to its end: %v; ask again without an id", err)
}
