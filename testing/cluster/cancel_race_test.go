package cluster_test

import (
	"encoding/json/v2"
	"fmt"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// Clients cancel many items just when they are due. After an acknowledged cancel, an item is never claimed and its
// code never runs.
func TestCancelRaces(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	races := setting.Number(t, "RACES", 800)
	const clients = 8
	p := cluster.New(t)
	p.Start()
	c := p.Client(api.Admin)
	create(t, c, "journal", journalCode)
	journal := filepath.Join(t.TempDir(), "journal")
	var canceled sync.Map
	var won, refused atomic.Int64
	var racing sync.WaitGroup
	for w := range clients {
		racing.Go(func() {
			mine := p.Client(api.Admin)
			// After a cancel that came in time, the next one is sent later; after one that
			// came too late, earlier. So half of them win on any machine. An item is due after
			// its create has been answered, judged by the time that the last create took.
			const atLeast, firstStep, stepMax = 50 * time.Millisecond, 500 * time.Microsecond, 250 * time.Millisecond
			ahead, offset, step, inTime := atLeast, time.Duration(0), firstStep, false
			for n := w; n < races; n += clients {
				begun := time.Now()
				due := begun.Add(ahead)
				if !createWithRetry(t, mine, n, due, journal) {
					return
				}
				ahead = max(atLeast, 3*time.Since(begun))
				time.Sleep(time.Until(due.Add(offset)))
				_, err := mine.CancelItem(t.Context(), api.Cancel{ID: itemID(n), Reason: "raced"})
				if inTime == (err == nil) { // as the one before: on a loaded machine, claims are late
					step = min(2*step, stepMax)
				} else {
					step = firstStep
				}
				if inTime = err == nil; inTime {
					won.Add(1)
					canceled.Store(itemID(n), true)
					offset += step
				} else {
					refused.Add(1)
					offset = max(offset-step, -ahead)
				}
			}
		})
	}
	racing.Wait()
	waitEnded(t, c)
	v := cluster.Judge(t, p.Conn())
	wrote := cluster.Journal(t, journal)
	for id, i := range v.Items {
		_, answered := canceled.Load(id)
		if answered && (len(i.Claims) > 0 || wrote[id] > 0) {
			t.Errorf("%s was canceled, and has %d claims and ran %d times; want none", id, len(i.Claims), wrote[id])
		}
		if !answered && i.Status != "Completed" {
			t.Errorf("the cancel of %s was refused, and its status is %s, want Completed", id, i.Status)
		}
	}
	t.Logf("%d races: %d cancels acknowledged, %d refused", races, won.Load(), refused.Load())
	if won.Load() < int64(races)/20 || refused.Load() < int64(races)/20 {
		t.Errorf("inconclusive: %d cancels were acknowledged and %d refused, want at least %d of each", won.Load(), refused.Load(), races/20)
	}
}

// Each run uses the newest code that was acknowledged before its claim, or newer code, while the code changes under
// load.
func TestRunsUseTheNewestCode(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	p.Start()
	c := p.Client(api.Admin)
	code := func(n int) string {
		return fmt.Sprintf("def execute(current_user, **kwargs):\n    return %d\n", n)
	}
	f := create(t, c, "versioned", code(1))
	const items, updatesMin = 400, 10
	type update struct {
		acknowledged time.Time
		version      int
	}
	updates := []update{{time.Now(), 1}}
	var updated atomic.Int64
	var creating sync.WaitGroup
	created := make(chan struct{})
	creating.Go(func() {
		defer close(created)
		mine := p.Client(api.Admin)
		for n := 0; n < items || updated.Load() < updatesMin && t.Context().Err() == nil; n++ { // updates are slow on a busy machine
			at := time.Now().Add(100 * time.Millisecond).UTC().Format(time.RFC3339Nano)
			if _, err := mine.Items().Create(t.Context(), api.ItemInput{
				ID: itemID(n), Name: new("v"), RunDateTime: &at, Function: &api.RefInput{IDOrName: f.ID},
			}); err != nil {
				t.Error(err)
				return
			}
			time.Sleep(10 * time.Millisecond) // real processes, real time
		}
	})
	for n, busy := 2, true; busy; n++ {
		g, err := c.Functions().Update(t.Context(), api.FunctionInput{ID: f.ID, Code: new(code(n))})
		if err != nil {
			t.Fatal(err)
		}
		updates = append(updates, update{time.Now(), g.Version})
		updated.Add(1)
		select {
		case <-created:
			busy = false
		case <-time.After(50 * time.Millisecond):
		}
	}
	creating.Wait()
	waitEnded(t, c)
	v := cluster.Judge(t, p.Conn())
	results := map[int]int{}
	for id, i := range v.Items {
		item, err := c.Items().Get(t.Context(), id)
		if err != nil {
			t.Fatal(err)
		}
		run, err := c.GetRun(t.Context(), item.Run)
		if err != nil {
			t.Fatal(err)
		}
		var returned int
		if err := json.Unmarshal(item.Result, &returned); err != nil || returned != run.FunctionVersion {
			t.Errorf("the run of %s has version %d and returned %s, want the same number", id, run.FunctionVersion, item.Result)
		}
		results[returned]++
		for _, u := range updates {
			// A claim's time is rounded down to the millisecond.
			if u.acknowledged.Before(i.Claims[0].At) && returned < u.version {
				t.Errorf("%s was claimed at %v and ran version %d, want %d or newer, which was acknowledged at %v",
					id, i.Claims[0].At, returned, u.version, u.acknowledged)
			}
		}
	}
	if len(results) < 5 {
		t.Errorf("inconclusive: %d versions ran, want at least 5", len(results))
	}
	t.Logf("%d items ran %d of %d versions", len(v.Items), len(results), len(updates))
}
