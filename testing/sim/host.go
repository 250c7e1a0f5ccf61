package sim

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

// host is a machine that runs an executor. The executor may be killed and started again.
type host struct {
	w    *World
	name string

	mu        sync.Mutex
	exec      *exec.Executor // nil if none runs
	condition *condition     // of the executor
	// hung is not nil while runs hang. Closing it lets them end.
	hung chan struct{}
	// handsBack says that the executor hands back every run.
	handsBack bool
}

// start starts the executor of the product.
func (h *host) start() {
	c := h.w.newCondition(h.name)
	scale := h.w.plan.scale
	bus := &incarnationBus{Bus: h.w.net.endpoint(c), silences: h.w.silences, condition: c}

	slots := h.w.plan.slots
	if h.w.plan.autoSlots {
		slots = 0
	}

	e, err := exec.NewOn(exec.Config{
		Name: h.name, Slots: slots, Grace: scale, FlushMax: scale,
		HeartbeatEvery: scale, ReportEvery: scale / 2, HandBackAfter: scale, LeaderSilence: 5 * scale,
		Logger: h.w.logger(h.name),
	}, bus, &runtime{h, bus})
	if err == nil {
		err = e.Start(context.Background())
	}
	if err != nil {
		h.w.fail("executor %s does not start: %v", h.name, err)
		return
	}
	h.mu.Lock()
	h.exec, h.condition = e, c
	h.mu.Unlock()
}

// kill ends the executor and its runs as kill -9 does.
func (h *host) kill() {
	h.mu.Lock()
	e, c := h.exec, h.condition
	h.exec, h.condition = nil, nil
	h.mu.Unlock()
	if e == nil {
		return
	}
	h.w.silences.noteEnd(c)
	c.kill()
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	_ = e.Stop(ctx) // its messages are lost from here on
}

// stop stops the executor. If that fails because runs hang, it kills the executor, as an operator would.
func (h *host) stop() {
	h.mu.Lock()
	e, c, hung := h.exec, h.condition, h.hung
	h.exec, h.condition = nil, nil
	h.mu.Unlock()
	if e == nil {
		return
	}
	h.w.silences.noteEnd(c)
	err := e.Stop(context.Background())
	if hungNow, _ := h.faults(); err != nil && hung == nil && hungNow == nil {
		h.w.fail("executor %s does not stop: %v", h.name, err)
	}
	if err != nil {
		c.kill()
	}
}

// hang makes all runs hang until the returned function is called.
func (h *host) hang() (end func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.hung != nil {
		return func() {}
	}
	hung := make(chan struct{})
	h.hung = hung
	return func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.hung = nil
		close(hung)
	}
}

// setHandsBack sets whether the executor hands back every run.
func (h *host) setHandsBack(all bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.handsBack = all
}

// faults returns the fields hung and handsBack.
func (h *host) faults() (hung chan struct{}, handsBack bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.hung, h.handsBack
}

// running returns the condition of the executor, or nil if none runs.
func (h *host) running() *condition {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.condition
}

// runtime replaces Python. Each run writes to the journal, takes some time, and then succeeds or fails.
type runtime struct {
	h   *host
	bus *incarnationBus
}

// incarnationBus is the connection of an executor. It reads the name of the incarnation from the first heartbeat, which
// the executor sends before it gets a run.
type incarnationBus struct {
	exec.Bus
	silences    *silences
	condition   *condition
	incarnation atomic.Value
}

// Publish implements exec.Bus.
func (b *incarnationBus) Publish(subject string, data []byte) error {
	if b.incarnation.Load() == nil && subject == wire.DefaultPrefix.HeartbeatSubject(wire.Sender(subject)) {
		var a wire.Heartbeat
		if err := json.Unmarshal(data, &a); err != nil {
			return err
		}
		b.incarnation.Store(a.Incarnation)
		b.silences.noteStart(a.Incarnation, b.condition)
	}
	return b.Bus.Publish(subject, data)
}

// Version implements exec.Runtime.
func (*runtime) Version() string { return "3.99" }

// Check implements exec.Runtime.
func (*runtime) Check(context.Context, wire.Check) (wire.Checked, error) {
	return wire.Checked{}, nil
}

// Run implements exec.Runtime.
func (r *runtime) Run(ctx context.Context, spec *wire.RunSpec, do exec.Callbacks) wire.Outcome {
	if _, handsBack := r.h.faults(); handsBack {
		return wire.Outcome{Kind: wire.HandedBack, Finished: time.Now()}
	}
	ended := r.run(ctx, spec, do)
	if hung, _ := r.h.faults(); hung != nil {
		<-hung
	}
	return ended
}

func (r *runtime) run(ctx context.Context, spec *wire.RunSpec, do exec.Callbacks) wire.Outcome {
	w := r.h.w
	select {
	case <-ctx.Done():
		return wire.Outcome{Kind: wire.Canceled, Finished: time.Now()}
	case <-time.After(w.planted.startDelay):
	}
	id := spec.Source.ID
	if spec.Source.Kind != "item" {
		id = spec.Run
	}
	line := w.journal.Begin(check.Line{
		ID: id, Run: spec.Run, Attempt: spec.Attempt - spec.UnstartedClaims, Start: time.Now(),
		Executor: r.h.name, Incarnation: r.bus.incarnation.Load().(string),
	})
	began, rng := time.Now(), w.randomOf(fmt.Sprint(spec.Run, spec.Attempt))
	if w.faultRate.now.Load() != noFaults && rng.oneIn(5) {
		w.journal.Scheduled(line, r.next(ctx, spec, do, rng))
	}
	if spec.FunctionName == lastingFunction {
		if ended := (replay{w, spec, do, line}).run(ctx); ended != nil {
			w.journal.EndInSteps(line)
			ended.Started, ended.Finished = began, time.Now()
			return *ended
		}
	}
	select {
	case <-ctx.Done():
		return wire.Outcome{Kind: wire.Canceled, Started: began, Finished: time.Now()}
	case <-time.After(w.plan.runTime(rng)):
	}
	if spec.RunsPerWorker > 1 && rng.oneIn(4) {
		return wire.Outcome{Kind: wire.Lost, SharedBy: spec.RunsPerWorker, Started: began, Finished: time.Now(), Error: &wire.Error{Type: "WorkerCrashed"}}
	}

	w.journal.End(line, time.Now())
	ended := wire.Outcome{Kind: wire.Completed, Started: began, Finished: time.Now(), Result: []byte(fmt.Sprintf(`{"version":%d}`, spec.Version))}
	if rng.oneIn(8) {
		ended.Kind, ended.Result = wire.Failed, nil
		ended.Error = &wire.Error{Type: "ValueError", Message: "no"}
		switch rng.number(4) { // the code may choose the time of the next attempt, or forbid one
		case 0:
			ended.RetryAfterMS = rng.between(time.Millisecond, 10*w.plan.scale).Milliseconds()
		case 1:
			ended.Final = true
		}
	}
	if slices.Contains(limitedFunctions(), spec.FunctionName) && rng.oneIn(6) {
		w.drawSnooze(&ended, rng)
	}
	return ended
}

// next schedules an item from within a run. It returns the id of the item, or "" if that fails.
func (r *runtime) next(ctx context.Context, spec *wire.RunSpec, do exec.Callbacks, rng *random) string {
	name := fmt.Sprintf("step-%d", rng.number(2))
	after := rng.between(0, 10*r.h.w.plan.scale).Milliseconds()
	item := wire.Item{
		Name: name, Function: jsontext.Value(fmt.Sprintf(`{"id":%q}`, spec.Function)),
		After: fmt.Sprintf("%dms", after), Try: 1,
	}
	if rng.oneIn(4) {
		item.Key, item.Again = drawKey(rng), pick(rng, []string{"replace", "follow"})
	}
	if after%3 == 0 {
		return enqueue(ctx, spec, do, item)
	}

	answer, err := do.Schedule(ctx, item)
	if err != nil || answer.Error != nil {
		return ""
	}
	return answer.ID
}

// Journal records when which run began and ended. Functions write it, so it does not depend on Belfry.
type Journal struct {
	mu      sync.Mutex
	lines   []*check.Line
	lasting string // the run that has last ended an attempt in its steps
}

// Begin records that a run has begun.
func (j *Journal) Begin(l check.Line) *check.Line {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.lines = append(j.lines, &l)
	return &l
}

// Scheduled records an item that a run has scheduled successfully.
func (j *Journal) Scheduled(l *check.Line, item string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if item != "" {
		l.Scheduled = append(l.Scheduled, item)
	}
}

// End records that a run has ended.
func (j *Journal) End(l *check.Line, at time.Time) {
	j.mu.Lock()
	defer j.mu.Unlock()
	l.End, l.Ended = at, true
}

// All returns the lines in the order in which the runs began.
func (j *Journal) All() []check.Line {
	j.mu.Lock()
	defer j.mu.Unlock()
	lines := make([]check.Line, len(j.lines))
	for n, l := range j.lines {
		lines[n] = *l
		lines[n].Steps = slices.Clone(l.Steps)
	}
	return lines
}
