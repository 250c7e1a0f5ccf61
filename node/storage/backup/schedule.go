//go:build !windows

package backup

import (
	"cmp"
	"context"
	"encoding/json/v2"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/clock"
)

// A Schedule makes the scheduled backups of a node, and deletes the oldest ones.
//
// Each backup takes these steps, and the node may be killed between any two:
//
//  1. Store its name in the catalog, as pending.
//  2. Write NAME.partial, sync it, and read it again as "belfry backup --check" does.
//  3. Rename it to NAME, and sync the directory.
//  4. Store it in the catalog as complete.
//  5. Delete the oldest files of the catalog.
//
// node/storage/backup/DESIGN.md has the reasons.

const (
	// clockEvery is how often a waiting schedule reads the clock. Timers notice neither a clock jump nor a suspended machine.
	clockEvery = time.Minute
	// blockedPause is the pause while the node cannot begin a due backup, or cannot record a complete one.
	blockedPause = time.Second
	// recordTimeout outlasts an election. A much later record would make the backup look newer than it is.
	recordTimeout = time.Minute
	// The backoff after failures doubles from backoffMin to backoffMax.
	backoffMin = 5 * time.Second
	backoffMax = time.Hour
	// killedPause follows the beginning of a backup during which the node was killed. The backup may have been the cause.
	killedPause = 10 * time.Minute
	// overdueAfter is how late a backup may be. The alert BelfryBackupOld allows as much.
	overdueAfter = 2 * time.Hour
)

// DataDir is the node's data directory.
type DataDir interface {
	Join(names ...string) string
	// Replace writes a file atomically and durably.
	Replace(name string, content []byte) error
}

// ScheduleConfig configures a Schedule. All fields are required.
type ScheduleConfig struct {
	Dir   string // an absolute path
	Every time.Duration
	Keep  int
	// Owner is part of each file's name, and consists of a-z, 0-9 and -.
	Owner string

	Backup Config
	// Ready says whether a backup can begin. While it cannot, the backup may become overdue.
	Ready func(context.Context) bool
	// Paused says whether backups are suspended, as in recovery mode.
	Paused func() bool
	// Record stores in the event log that a backup is complete.
	Record func(context.Context, api.RecordBackup) error

	Data     DataDir
	DiskSize DiskSize
	Clock    func() time.Time
	Logger   *slog.Logger
}

// Schedule makes the backups of one node.
type Schedule struct {
	cfg     ScheduleConfig
	catalog catalog // only Run uses it

	paused atomic.Bool // the last result of ScheduleConfig.Paused, which may wait for a lock

	mu      sync.Mutex
	due     time.Time
	failure error // of the last attempt

	onDataDisk usage // under mu
}

// NewSchedule reads the catalog. It does not touch ScheduleConfig.Dir, whose disk may hang.
func NewSchedule(cfg ScheduleConfig) *Schedule {
	known, err := readCatalog(cfg.Data.Join(catalogFile))
	if err != nil {
		cfg.Logger.Warn("the list of scheduled backups is unreadable: delete the earlier backups yourself", "file", catalogFile, "error", err)
	}

	s := &Schedule{cfg: cfg, catalog: known}
	if known.Dir != cfg.Dir { // the files stay listed, since they may have moved too
		s.catalog.Dir = cfg.Dir
		s.catalog.Since = s.now()
		s.catalog.Last = time.Time{}
	}

	s.updateDue()
	return s
}

// Problem returns an error while the last backup has failed, or the next one is overdue. Any goroutine may call it, and
// it never waits for a disk.
func (s *Schedule) Problem() error {
	s.mu.Lock()
	due := s.due
	failure := s.failure
	s.mu.Unlock()

	if failure != nil || s.now().Sub(due) <= overdueAfter || s.paused.Load() {
		return failure
	}
	return fmt.Errorf("the scheduled backup to %s is overdue since %s: check that its disk and the streams respond, and keep the node running until it is complete",
		s.cfg.Dir, due.UTC().Format(time.RFC3339))
}

// MissingSince returns when the backup was due that has failed or is overdue, and else the zero time. It waits as little as Problem.
func (s *Schedule) MissingSince() time.Time {
	s.mu.Lock()
	due := s.due
	s.mu.Unlock()

	if s.Problem() == nil || due.After(s.now()) { // then only the deletion of old backups has failed
		return time.Time{}
	}
	return due
}

// Run makes each backup when it is due, until ctx ends.
func (s *Schedule) Run(ctx context.Context) {
	if killed := s.catalog.Pending; killed.Name != "" {
		_ = s.catalog.abandon() // frees the space early; the next attempt reports an error

		pause := min(killedPause, s.cfg.Every)
		clock.Sleep(ctx, pause-max(s.now().Sub(killed.Began), 0))
	}

	s.measureUsage()

	var backoff time.Duration
	for s.awaitDue(ctx) {
		began := time.Now()
		err := s.runOnce(ctx)
		if ctx.Err() != nil {
			return
		}

		if err == nil {
			backoff = 0
		} else {
			s.report(s.explain(err))
			backoff = min(max(2*backoff, backoffMin), backoffMax, s.cfg.Every)
		}

		// Pruning waits for backups, so one must never follow the other without a rest.
		clock.Sleep(ctx, max(backoff, min(time.Since(began), backoffMax)))
	}
}

// now has no monotonic reading, so it compares with all times as it does with those of an earlier start.
func (s *Schedule) now() time.Time { return s.cfg.Clock().Round(0) }

// updateDue computes when the next backup is due.
func (s *Schedule) updateDue() time.Time {
	now := s.now()
	if s.catalog.Last.After(now.Add(clockEvery)) || s.catalog.Last.IsZero() && s.catalog.Since.After(now) {
		// The clock was set back, so the age of the last backup is unknown.
		s.catalog.Since = now
		s.catalog.Last = time.Time{}
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	s.due = s.catalog.Since
	if !s.catalog.Last.IsZero() {
		s.due = s.catalog.Last.Add(s.cfg.Every)
	}
	return s.due
}

// awaitDue returns true when a backup should begin, and false when ctx has ended.
func (s *Schedule) awaitDue(ctx context.Context) bool {
	for ctx.Err() == nil {
		due := s.updateDue()
		s.paused.Store(s.cfg.Paused())

		switch left := due.Sub(s.now()); {
		case left > 0:
			clock.Sleep(ctx, min(left, clockEvery))
		case s.paused.Load() || !s.cfg.Ready(ctx):
			clock.Sleep(ctx, blockedPause)
		default:
			return true
		}
	}
	return false
}

// runOnce makes one backup. After an error, it has deleted no complete one.
func (s *Schedule) runOnce(ctx context.Context) error {
	if err := s.begin(); err != nil {
		return err
	}

	path := s.catalog.path(s.catalog.Pending)
	written, err := writeFile(ctx, s.cfg.Backup, path, s.cfg.DiskSize)
	if err != nil {
		return cmp.Or(err, s.catalog.abandon(), s.saveCatalog())
	}

	s.catalog.complete()
	s.updateDue()
	s.report(s.rotate())
	s.measureUsage()

	s.record(ctx, written)
	s.cfg.Logger.Info("a scheduled backup is complete", "file", path, "seq", written.LastSeq, "bytes", written.Bytes)
	return nil
}

// begin stores the name of the next backup, so that the node finds its file after a kill.
func (s *Schedule) begin() error {
	if err := os.MkdirAll(s.cfg.Dir, 0o700); err != nil {
		return err
	}
	if err := s.catalog.abandon(); err != nil {
		return err
	}

	s.catalog.Pending = s.catalog.newEntry(s.cfg.Owner, s.now())
	return s.saveCatalog()
}

// rotate deletes the oldest backups once the catalog lists the new one.
func (s *Schedule) rotate() error {
	err := s.saveCatalog()
	if err == nil {
		err = cmp.Or(s.catalog.rotate(s.cfg.Keep), s.saveCatalog())
	}
	if err != nil {
		return fmt.Errorf("old backups in %s cannot be deleted (%w): fix the cause, and the next backup deletes them", s.cfg.Dir, err)
	}
	return nil
}

func (s *Schedule) saveCatalog() error {
	text, err := json.Marshal(s.catalog)
	if err != nil {
		return err
	}
	return s.cfg.Data.Replace(catalogFile, text)
}

// record has the status of all nodes show a backup.
func (s *Schedule) record(ctx context.Context, written Written) {
	ctx, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()

	var err error
	_ = clock.Until(ctx, blockedPause, func() (bool, error) { // err says more than the timeout
		err = s.cfg.Record(ctx, api.RecordBackup{Seq: written.LastSeq, Bytes: written.Bytes})
		return err == nil, nil
	})
	if err != nil {
		s.cfg.Logger.Warn("the status may not show the last scheduled backup", "error", err)
	}
}

// explain adds the remedy to the error of an attempt.
func (s *Schedule) explain(err error) error {
	remedy := "fix the cause"
	if full, ok := errors.AsType[spaceError](err); ok {
		err = full
		remedy = "make room for twice its size, such as by deleting old backups, or choose another --backup-dir"
	}
	return fmt.Errorf("the scheduled backup to %s has failed (%w): %s; the node retries within an hour, and at each start", s.cfg.Dir, err, remedy)
}

// report sets the failure that Problem returns. nil ends it.
func (s *Schedule) report(failure error) {
	if failure != nil {
		s.cfg.Logger.Error("scheduled backups need attention", "error", failure)
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.failure = failure
}
