package budget_test

import (
	"bytes"
	"math"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/service/budget"
)

func TestOnlyLargeRequestsWaitForALargeOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := budget.New()
		list := bytes.Repeat([]byte("{},"), api.RequestBytesMax/3)
		first, err := b.Decoding(t.Context(), list)
		if err != nil {
			t.Fatalf("on a quiet node: %v", err)
		}

		start := time.Now()
		if _, err := b.Decoding(t.Context(), list[:3000]); err != nil {
			t.Errorf("a small request: %v", err)
		}
		if _, err := b.Delivery(t.Context(), budget.LargeBody); err != nil {
			t.Errorf("a small delivery: %v", err)
		}
		if _, err := b.Decoding(t.Context(), list); !api.Is(err, api.Unavailable) || time.Since(start) != budget.Wait {
			t.Errorf("a large request: %v after %v", err, time.Since(start))
		}

		time.AfterFunc(api.HookWait-time.Second, first.Release)
		if _, err := b.Delivery(t.Context(), api.HookBatchBytesMax); err != nil {
			t.Errorf("a large delivery, when memory becomes free: %v", err)
		}
	})
}

func TestTheBudgetGrowsWithTheHeapUpToABound(t *testing.T) {
	mebibytes := func(pool *budget.Pool) (n int) {
		for pool.TryTake(1<<20) != nil {
			n++
		}
		return n
	}

	for heap, want := range map[int64][3]int{
		341 << 20:     {16, 24, 40},
		1 << 30:       {16, 48, 80},
		math.MaxInt64: {16, 96, 160},
	} {
		b := budget.ForHeap(heap)
		got := [3]int{mebibytes(b.Headers), mebibytes(b.Bodies), mebibytes(b.Messages)}
		if got != want {
			t.Errorf("a heap of %d bytes: headers, bodies and messages have %v MiB, want %v", heap, got, want)
		}
	}
}
