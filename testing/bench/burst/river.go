package main

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
)

const (
	riverBatchJobs = 10_000
	// riverSchedulerInterval is how often River prepares the jobs that are due soon.
	riverSchedulerInterval = 5 * time.Second
)

// Kind implements [river.JobArgs].
func (job) Kind() string { return "empty" }

// riverSystem is River in this process, on a PostgreSQL with its defaults: each commit waits for fsync.
type riverSystem struct {
	programs string // the directory of initdb and postgres

	postgres *server
	pool     *pgxpool.Pool
	client   *river.Client[pgx.Tx]
}

func (r *riverSystem) start(ctx context.Context, dir string, ran func(id int)) error {
	if err := r.startPostgres(ctx, dir); err != nil {
		return err
	}

	driver := riverpgxv5.New(r.pool)
	quiet := slog.New(slog.DiscardHandler)
	migrator, err := rivermigrate.New(driver, &rivermigrate.Config{Logger: quiet})
	if err != nil {
		return err
	}
	if _, err := migrator.Migrate(ctx, rivermigrate.DirectionUp, nil); err != nil {
		return err
	}

	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(_ context.Context, j *river.Job[job]) error {
		ran(j.Args.ID)
		return nil
	}))

	// These are the settings of River's own benchmark, river bench.
	r.client, err = river.NewClient(driver, &river.Config{
		Logger:            quiet,
		Workers:           workers,
		Queues:            map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: 2000}},
		FetchCooldown:     2 * time.Millisecond,
		FetchPollInterval: 20 * time.Millisecond,
	})
	if err != nil {
		return err
	}
	return r.client.Start(ctx)
}

func (r *riverSystem) startPostgres(ctx context.Context, dir string) error {
	user := ""
	if os.Getuid() == 0 { // PostgreSQL refuses root
		user = "postgres"
	}
	w, err := newWorkspace(dir, user)
	if err != nil {
		return err
	}

	initdb := w.command(filepath.Join(r.programs, "initdb"), "-D", "data", "-U", "bench", "-A", "trust", "-E", "UTF8", "--locale=C")
	if out, err := initdb.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s: -postgres must name the directory of PostgreSQL's programs", err, out)
	}

	ports, err := freePorts(1)
	if err != nil {
		return err
	}
	r.pool, err = pgxpool.New(ctx, "postgres://bench@127.0.0.1:"+ports[0]+"/postgres?sslmode=disable&pool_max_conns=64")
	if err != nil {
		return err
	}

	cmd := w.command(filepath.Join(r.programs, "postgres"), "-D", "data", "-h", "127.0.0.1", "-p", ports[0], "-k", dir)
	r.postgres, err = startServer(ctx, cmd, r.pool.Ping)
	return err
}

func (r *riverSystem) store(ctx context.Context, jobs []job, due time.Time) error {
	for batch := range slices.Chunk(jobs, riverBatchJobs) {
		rows := make([]river.InsertManyParams, len(batch))
		for n, data := range batch {
			rows[n] = river.InsertManyParams{Args: data, InsertOpts: &river.InsertOpts{ScheduledAt: due}}
		}
		if _, err := r.client.InsertManyFast(ctx, rows); err != nil {
			return err
		}
	}

	if time.Until(due) < riverSchedulerInterval {
		fmt.Fprint(os.Stderr, "(warning: River's scheduler may find the last jobs late: raise -ahead) ")
	}
	return nil
}

func (r *riverSystem) stop() {
	if r.client != nil {
		ctx, cancel := context.WithTimeout(context.Background(), stopMax)
		defer cancel()
		_ = r.client.StopAndCancel(ctx) // the measurement is over
	}
	if r.pool != nil {
		r.pool.Close()
	}
	if r.postgres != nil {
		r.postgres.stop()
	}
}
