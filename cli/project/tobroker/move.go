package tobroker

import (
	"context"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/cli/project/application"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// runningCheckEvery is how often a move counts the running tasks. No request waits for the end of an attempt.
const runningCheckEvery = 500 * time.Millisecond

// Config says how to move.
type Config struct {
	Belfry    *client.Client
	Publisher *application.Publisher
	Module    string // of the application
	BatchSize int    // at most api.ManyMax
	DryRun    bool

	Progress func(moved int)
	Waiting  func(running int) // is called when the move begins to wait for this number of tasks
}

// Result is what a move has done, or would do.
type Result struct {
	Broker    string   `json:"broker"`
	Moved     int      `json:"moved"`
	Schedules []string `json:"paused_schedules"`
	Stayed    []Stay   `json:"stayed"`
	// Running counts the tasks that a move would wait for. Only a dry run has it.
	Running int `json:"running,omitzero"`
	// Ended counts the moved tasks that were revoked, had expired or were moved by another command during their batch.
	Ended int `json:"ended_meanwhile,omitzero"`
}

// Move is one move of an application.
type Move struct {
	cfg     Config
	records records
	batch   []queued
	read    int               // the jobs that all passes have read, of any application
	staying map[string]queued // by the ids of their runs
	result  Result
}

// Prepare checks the other broker and Belfry, and changes nothing.
func Prepare(ctx context.Context, cfg Config) (*Move, error) {
	broker, err := cfg.Publisher.Connect(ctx)
	if err != nil {
		return nil, err
	}

	m := &Move{cfg: cfg, staying: map[string]queued{}, result: Result{Broker: broker}}
	m.records, err = readRecords(ctx, cfg)
	if err != nil {
		return nil, err
	}

	// It cancels nothing. A caller without the role must not fail only after the first batch.
	if _, err := cfg.Belfry.CancelRuns(ctx, m.cancelOf([]string{})); err != nil {
		return nil, err
	}
	return m, nil
}

// Broker is the address of the other broker, without credentials.
func (m *Move) Broker() string { return m.result.Broker }

// Run moves the tasks. After an error, the functions stay paused, and the result has what was done.
func (m *Move) Run(ctx context.Context) (Result, error) {
	steps := []func(context.Context) error{m.pauseFunctions, m.moveUntilIdle, m.pauseSchedules, m.resumeFunctions}
	if m.cfg.DryRun {
		steps = []func(context.Context) error{m.preview}
	}

	var err error
	for _, step := range steps {
		if err = step(ctx); err != nil {
			break
		}
	}

	m.result.Stayed = summarize(m.staying)
	return m.result, err
}

func (m *Move) preview(ctx context.Context) (err error) {
	for _, schedule := range m.records.activeSchedules() {
		m.result.Schedules = append(m.result.Schedules, schedule.Name)
	}

	m.result.Running, err = m.countRunning(ctx)
	if err != nil {
		return err
	}
	return m.moveQueued(ctx)
}

// moveUntilIdle ends with a pass that began while no task ran. That pass finds all successors and retries.
//
// It also makes passes while it waits, since a running task may wait for a queued one. Each pass reads again what stays.
// So the next one skips a check for each full page of that, and the load on Belfry does not grow with those jobs.
func (m *Move) moveUntilIdle(ctx context.Context) error {
	before := -1
	nextPass := 0
	for check := 0; ; check++ {
		running, err := m.countRunning(ctx)
		if err != nil {
			return err
		}

		if running == 0 {
			return m.moveQueued(ctx)
		}

		if check >= nextPass {
			leftBefore := m.read - m.result.Moved
			if err := m.moveQueued(ctx); err != nil {
				return err
			}

			left := m.read - m.result.Moved - leftBefore
			nextPass = check + 1 + left/api.PageMax
		}

		if running != before {
			m.cfg.Waiting(running)
		}
		before = running

		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(runningCheckEvery):
		}
	}
}

func (m *Move) countRunning(ctx context.Context) (running int, _ error) {
	filter := api.RunList{List: strongPages(), Status: api.Processing, Brief: true}
	for run, err := range m.cfg.Belfry.AllRuns(ctx, filter) {
		if err != nil {
			return 0, err
		}
		if m.records.moves(run.Function.ID) {
			running++
		}
	}
	return running, nil
}

func (m *Move) pauseFunctions(ctx context.Context) error {
	for _, f := range m.records.movable {
		if _, err := m.cfg.Belfry.PauseFunction(ctx, api.Pause{ID: f.ID, Reason: pauseReason}); err != nil {
			return fmt.Errorf("%s cannot be paused: %w", f.Name, err)
		}
	}
	return nil
}

// resumeFunctions lets Belfry run what has stayed, and what is still sent to it.
func (m *Move) resumeFunctions(ctx context.Context) error {
	for _, f := range m.records.movable {
		if err := resume(ctx, m.cfg.Belfry, f); err != nil {
			return err
		}
	}
	return nil
}

// pauseSchedules comes last, so that the due times during a long move get their runs.
func (m *Move) pauseSchedules(ctx context.Context) error {
	for _, schedule := range m.records.activeSchedules() {
		if err := m.moveRuns(ctx, schedule.ID); err != nil { // the pause would cancel them
			return err
		}

		if _, err := m.cfg.Belfry.PauseTrigger(ctx, api.Pause{ID: schedule.ID, Reason: pauseReason}); err != nil {
			return fmt.Errorf("the schedule %q cannot be paused: %w", schedule.Name, err)
		}
		m.result.Schedules = append(m.result.Schedules, schedule.Name)
		m.noteCanceledBy(schedule.ID)
	}
	return nil
}

func (m *Move) noteCanceledBy(schedule string) {
	for id, job := range m.staying {
		if job.endsWithPauseOf == schedule {
			job.refusal += "; the pause of its schedule has canceled it"
			m.staying[id] = job
		}
	}
}

func strongPages() api.List { return api.List{Limit: new(api.PageMax), Strong: true} }
