package exec

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/exec/wire"
)

// Causes for which a run's context ends.
var (
	errCanceled = errors.New("canceled by the leader")
	errStopping = errors.New("the executor stopped before the run ended")
	errStream   = errors.New("the nodes use another event stream now")
)

// quietReportsWait is how long a stop waits for its reports before the log says so. A healthy leader is faster.
const quietReportsWait = time.Second

// session is one incarnation: everything between a Start and a Stop.
type session struct {
	log         *slog.Logger
	life        *lifecycle.Life
	conn        *connection
	work        *workload
	receiver    *receiver
	slots       *slots
	checkpoints *checkpoints
	gauge       gauge
	grace       time.Duration // see Config.Grace
	reportMax   time.Duration // see Config.FlushMax

	graceForReports bool // see Config.GraceForReports
}

// start begins an incarnation. It returns once the server has the subscriptions.
func start(ctx context.Context, cfg Config, bus Bus, runtime Runtime) (*session, error) {
	incarnation := ulid.MustNew(ulid.Now(), rand.Reader).String()
	log := cfg.Logger.With("executor", cfg.Name, "incarnation", incarnation)
	conn, err := connect(ctx, cfg, bus, incarnation, log)
	if err != nil {
		return nil, err
	}
	life, reporter := lifecycle.New(), reporter{name: cfg.Name, incarnation: incarnation, log: log}
	var packages Packages
	if with, ok := runtime.(WithPackages); ok {
		packages = with.Packages()
	}
	preparing := &preparations{
		packages: packages, log: log, life: life, places: make(chan struct{}, buildsMax),
		byLock: map[string]*preparation{}, versions: map[codeKey]*preparation{},
	}
	work := newWorkload(cfg, reporter, runtime, preparing)
	preparing.changed = work.announce
	questions := &questions{
		conn: conn, incarnation: incarnation, repeatEvery: cfg.ReportEvery,
		chunks: make(chan struct{}, chunksInFlightMax), open: map[uint64]chan wire.CallbackResult{},
	}
	outputs := newHeldOutputs(conn, newLogStream(conn, incarnation), life)
	checkpoints := &checkpoints{outputs: outputs, incarnation: incarnation, restores: work.countRestores, writing: make(chan struct{}, 1)}
	erasures := &erasures{outputs: outputs, checkpoints: checkpoints, confirm: work.confirmErasure, changed: make(chan struct{}, 1)}
	s := &session{
		log: log, life: life, conn: conn, work: work, grace: cfg.Grace, reportMax: cfg.FlushMax, graceForReports: cfg.GraceForReports,
		gauge:       cmp.Or[gauge](cfg.gauge, &hostGauge{}),
		checkpoints: checkpoints,
		receiver: &receiver{
			log: log, conn: conn, work: work, questions: questions, reporter: reporter, heartbeatEvery: cfg.HeartbeatEvery,
			checks:      &checks{runtime: runtime, conn: conn, life: life, max: cfg.CheckMax, places: make(chan struct{}, checksMax)},
			resolutions: newResolutions(packages, conn, life),
			trials:      newResolutions(packages, conn, life),
			reloads:     &reloads{variables: cfg.Variables, announce: work.announce, conn: conn, life: life, places: make(chan struct{}, reloadsMax)},
			erasures:    erasures,
			logStream:   outputs.stream,
			joined:      make(chan struct{}), nameTaken: make(chan struct{}),
		},
		slots: &slots{
			runtime: runtime, conn: conn, outputs: outputs, work: work, questions: questions, reporter: reporter, life: life,
			stopping: make(chan struct{}), graceOver: make(chan struct{}), stoppingAround: cfg.Stopping, observer: cfg.Observer,
		},
	}
	life.Go(s.receiver.receive)
	life.Go(s.keepTime)
	life.Go(outputs.serve)
	life.Go(checkpoints.run)
	life.Go(erasures.run)
	if work.self.Packages {
		life.Go(preparing.sweep)
	}
	if work.app != nil {
		life.Go(s.announceTasks)
		life.Go(func(ctx context.Context) { work.app.Relay(ctx, outboxSender{work, questions}) })
	}
	s.slots.add()
	log.Info("this executor has started", "pool", cfg.Pool, "slots", cfg.Slots, "automatic_slots", cfg.automatic())
	return s, nil
}

// announceTasks tells the nodes at once when the tasks of the application change.
func (s *session) announceTasks(ctx context.Context) {
	for {
		select {
		case <-s.work.app.TasksChanged():
			s.work.announce()
		case <-ctx.Done():
			return
		}
	}
}

// keepTime scales the slots, sends heartbeats, repeats reports and hands back attempts when they are due.
func (s *session) keepTime(ctx context.Context) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-timer.C:
		case <-s.work.earlier:
		case _, ok := <-s.conn.restored:
			if !ok {
				<-ctx.Done()
				return
			}
			s.work.reconnected()
		case <-ctx.Done():
			return
		}

		if now := time.Now(); s.work.scaleIsDue(now) {
			s.work.scale(s.gauge.read(), now)
		}
		timer.Reset(time.Until(s.sendDue(time.Now())))
	}
}

// sendDue sends everything that is due, and returns when the next message is due.
func (s *session) sendDue(now time.Time) time.Time {
	reports, heartbeat, next := s.work.due(now, s.conn.bus.IsConnected())
	s.conn.sendReports(reports...)
	if heartbeat != nil {
		s.conn.sendHeartbeat(heartbeat)
	}
	return next
}

// awaitNodes waits until all reports are stored, or the grace ends. Without it, a run that has finished during a failover
// or a restart of the nodes would start again.
func (s *session) awaitNodes(ctx context.Context, graceEnd time.Time) {
	s.work.awaitStored(ctx, min(quietReportsWait, time.Until(graceEnd)))

	left := time.Until(graceEnd)
	unstored := len(s.work.describe().Attempts)
	if unstored == 0 || left <= 0 {
		return
	}

	s.log.Info("this executor stops when a leader has stored its results", "runs", unstored, "grace_left", left.Round(time.Second))
	s.work.awaitStored(ctx, left)
}

// stop ends the incarnation as Executor.Stop describes.
func (s *session) stop(ctx context.Context) error {
	close(s.slots.stopping)
	s.conn.sendReports(s.work.drain(time.Now())...)
	state := s.work.describe()
	if busy := state.Busy + state.Async.Running; busy > 0 {
		s.log.Info("this executor stops, and waits for running code", "runs", busy, "grace", s.grace)
	}

	graceEnd := time.Now().Add(s.grace)
	s.work.awaitRuns(ctx, s.grace)
	close(s.slots.graceOver)
	s.work.stopRuns()
	// Even if ctx has ended: wait until the runtime has stopped all runs.
	s.work.awaitRuns(context.WithoutCancel(ctx), killMax)

	if s.graceForReports {
		s.awaitNodes(ctx, graceEnd)
	}
	reportsEnd := time.Now().Add(s.reportMax)
	s.work.awaitReports(ctx, s.reportMax)

	allStored := s.slots.outputs.flush(ctx, time.Until(reportsEnd))
	if allStored {
		s.checkpoints.clear()
	}

	last := s.work.describe()
	s.conn.sendHeartbeat(last)
	_ = s.conn.flush(context.WithoutCancel(ctx)) // fails only without a connection: then no node gets the heartbeat
	s.conn.close()
	s.life.End(errStopping)
	s.work.release()
	var stuck []string
	for _, a := range last.Attempts {
		if a.State == wire.AttemptRunning {
			stuck = append(stuck, fmt.Sprintf("attempt %d of %s", a.Attempt, a.Run))
		}
	}
	if len(stuck) > 0 { // life.Stop would wait for them
		return fmt.Errorf("exec: the runtime did not end %s: kill this process", strings.Join(stuck, ", "))
	}
	s.life.Stop()
	if len(last.Attempts) > 0 {
		s.log.Warn("no leader has stored the last results of this executor, so their runs may start again", "runs", len(last.Attempts))
	}
	s.log.Info("this executor has stopped", "reports_not_stored", len(last.Attempts))
	return nil
}
