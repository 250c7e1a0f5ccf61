package clock_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/clock"
)

func TestUntilPausesBetweenAttempts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin, attempts := time.Now(), 0
		err := clock.Until(t.Context(), time.Second, func() (bool, error) {
			attempts++
			return attempts == 4, nil
		})
		if took := time.Since(begin); err != nil || took != 3*time.Second {
			t.Errorf("4 attempts took %s and returned %v, want 3s and no error", took, err)
		}
	})
}

func TestBackoffDoublesThePauseUpToItsLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin, attempts := time.Now(), 0
		_ = clock.Backoff(t.Context(), time.Second, 3*time.Second, func() (bool, error) {
			attempts++
			return attempts == 5, nil
		})
		if took := time.Since(begin); took != (1+2+3+3)*time.Second {
			t.Errorf("5 attempts took %s, want 9s", took)
		}
	})
}

func TestUntilReturnsTheFirstError(t *testing.T) {
	want := errors.New("no use")
	if err := clock.Until(t.Context(), time.Hour, func() (bool, error) { return false, want }); !errors.Is(err, want) {
		t.Errorf("got %v, want %v", err, want)
	}
}

func TestUntilReturnsTheCauseOfItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		want := errors.New("stopped")
		ctx, stop := context.WithCancelCause(t.Context())
		time.AfterFunc(1500*time.Millisecond, func() { stop(want) })
		attempts := 0
		err := clock.Until(ctx, time.Second, func() (bool, error) { attempts++; return false, nil })
		if !errors.Is(err, want) || attempts != 2 {
			t.Errorf("got %v after %d attempts, want %v after 2", err, attempts, want)
		}
	})
}
