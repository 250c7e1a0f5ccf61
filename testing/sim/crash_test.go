package sim_test

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/server"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/testing/setting"
)

// TestKillsDuringRuns proves that a nightly trigger fires every night although the node is killed again and again. A
// run is repeated if the kill interrupted it.
func TestKillsDuringRuns(t *testing.T) {
	setting.Long(t)
	simulate(t, day, func(w *simulatedNode) {
		w.executorTakes(10 * time.Minute)
		from := time.Now()
		w.function()
		s := expectation{cron: "0 0 * * *", isDue: func(time.Time) bool { return true }}
		s.id = w.trigger(s.cron, nil)
		const kills = 6
		for n := range time.Duration(kills) {
			night := from.Add((3*n + 3) * day)
			w.until(night.Add(5 * time.Minute)) // during the run
			if n%3 == 2 {
				w.until(night.Add(15 * time.Minute)) // after the run
			}
			w.killFor(time.Now().Add(n * time.Hour))
		}
		w.until(time.Now().Truncate(day).Add(2*day + time.Hour))
		v := w.judge()
		if want := len(calendar(from, time.Now(), time.UTC, 0, s.isDue)); v.Triggers[s.id].Fired != want {
			t.Errorf("the trigger fired %d times, want %d", v.Triggers[s.id].Fired, want)
		}
		repeated := 0
		for _, r := range v.Runs {
			repeated += len(r.Claims) - 1
		}
		if repeated != kills-kills/3 || v.Openings != kills+1 {
			t.Errorf("%d attempts were repeated in %d processes, want %d in %d", repeated, v.Openings, kills-kills/3, kills+1)
		}
	})
}

// TestANodeNeedsNoStore proves that a node shows the same records after a restart with its store, with a damaged
// one and with none.
func TestANodeNeedsNoStore(t *testing.T) {
	setting.Long(t)
	simulate(t, day, func(w *simulatedNode) {
		w.function()
		for _, s := range expectations() {
			w.trigger(s.cron, nil)
		}
		w.item(time.Now().Add(20 * day))
		w.item(time.Now().Add(300 * day)) // still queued at the end
		w.until(time.Now().Add(40*day + time.Hour))
		want := w.allRecords()
		dir := filepath.Join(w.dir, datadir.StoreDir)
		eachFile := func(change func(file string) error) error {
			files, err := os.ReadDir(dir)
			for _, file := range files {
				err = errors.Join(err, change(filepath.Join(dir, file.Name())))
			}
			return err
		}
		for _, c := range []struct {
			name   string
			damage func() error
		}{
			{"the store", func() error { _, err := os.Stat(dir); return err }},
			{"no store", func() error { return os.RemoveAll(dir) }},
			{"a store whose files are cut", func() error { return eachFile(func(file string) error { return os.Truncate(file, 100) }) }},
			{"other files as the store", func() error {
				return eachFile(func(file string) error { return os.WriteFile(file, []byte("no store"), 0o600) })
			}},
		} {
			w.stop()
			w.must(c.damage())
			w.start()
			if got := w.allRecords(); got != want {
				t.Errorf("after a start with %s, the node shows\n%s\nwant\n%s", c.name, got, want)
			}
		}
		w.kill()
		w.must(os.RemoveAll(dir))
		w.start()
		if got := w.allRecords(); got != want {
			t.Errorf("after kill -9 and a start with no store, the node shows\n%s\nwant\n%s", got, want)
		}
		w.open = 1
		w.judge()
	})
}

// TestAnOldCopyOfTheEventsIsRefused proves that a node does not start if its stored events are an old copy, which lacks
// acknowledged ones. The test would also fail if the refused start left a goroutine running.
func TestAnOldCopyOfTheEventsIsRefused(t *testing.T) {
	setting.Long(t)
	simulate(t, day, func(w *simulatedNode) {
		w.function()
		w.trigger("0 0 * * *", nil)
		w.until(time.Now().Add(10*day + time.Hour))
		synctest.Wait()
		old := w.dir + " past"
		w.must(os.CopyFS(old, os.DirFS(filepath.Join(w.dir, "nats"))))
		w.until(time.Now().Add(10 * day))
		w.kill()
		w.must(os.RemoveAll(filepath.Join(w.dir, "nats")))
		w.must(os.Rename(old, filepath.Join(w.dir, "nats")))
		w.must(os.RemoveAll(filepath.Join(w.dir, datadir.StoreDir))) // it would reveal the lost events, too
		n, err := server.New(server.Config{DataDir: w.dir, DontListen: true, NoExec: true, Idle: w.idle, Logger: testLogger(w.t)})
		w.must(err)
		if err := n.Start(w.t.Context()); !errors.Is(err, eventlog.ErrDamaged) {
			t.Errorf("the start returned %v, want ErrDamaged", err)
		}
		w.must(n.Stop(context.Background()))
	})
}

// TestLostExecutorsWithNormalHeartbeats proves that runs are repeated after their executor was lost, with heartbeats
// and timeouts as in the product.
func TestLostExecutorsWithNormalHeartbeats(t *testing.T) {
	setting.Long(t)
	simulate(t, time.Second, func(w *simulatedNode) {
		w.executorTakes(20 * time.Second)
		from := time.Now()
		w.function()
		id := w.trigger("*/5 * * * *", nil)
		const losses = 4
		for n := range time.Duration(losses) {
			w.until(from.Add((4*n+1)*5*time.Minute + 10*time.Second))
			gone := time.Now()
			w.loseExecutor()
			time.Sleep(n * 4 * time.Second) // after 0 and 4 s, the node does not yet take the executor for lost
			w.startExecutor()
			w.outage("executor", gone)
		}
		w.until(from.Add(2*time.Hour + time.Minute))
		v := w.judge()
		lost := w.interrupted("executor_lost")
		if x := v.Triggers[id]; x.Fired != 24 || lost != losses || v.Openings != 1 {
			t.Errorf("the trigger fired %d times, %d attempts were lost, in %d processes; want 24, %d, 1 (skipped %v, handed back %d)",
				x.Fired, lost, v.Openings, losses, x.Skipped, w.interrupted("handed_back"))
		}
	})
}

// interrupted returns how many attempts were interrupted for a reason.
func (w *simulatedNode) interrupted(reason string) (n int) {
	w.t.Helper()
	for _, c := range w.commits() {
		n += bytes.Count(c.Body, []byte(`"reason":"`+reason+`"`))
	}
	return n
}
