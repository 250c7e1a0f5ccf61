package lifecycle_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
)

func TestStopWaitsForAllTasks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		life := lifecycle.New()
		var returned atomic.Int32
		for n := range 3 {
			life.Go(func(ctx context.Context) {
				<-ctx.Done()
				time.Sleep(time.Duration(n) * time.Second)
				returned.Add(1)
			})
		}
		for range 2 { // the second call returns at once
			life.Stop()
			if got := returned.Load(); got != 3 {
				t.Errorf("Stop returned after %d tasks, want 3", got)
			}
		}
		life.Go(func(context.Context) { t.Error("a task began after the end") })
		synctest.Wait()
		if err := life.Err(); err != nil {
			t.Errorf("got error %v after a Stop, want none", err)
		}
	})
}

func TestTheFirstCauseOfAnEndCounts(t *testing.T) {
	life, want := lifecycle.New(), errors.New("the disk is gone")
	if err := life.Err(); err != nil {
		t.Errorf("got error %v before the end, want none", err)
	}
	life.Go(func(context.Context) { life.End(want) })
	<-life.Done()
	life.End(errors.New("later"))
	life.Stop()
	if err := life.Err(); !errors.Is(err, want) || !errors.Is(context.Cause(life.Context()), want) {
		t.Errorf("got error %v, want %v", err, want)
	}
}
