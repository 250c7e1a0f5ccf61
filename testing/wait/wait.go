// Package wait lets tests wait until a condition holds.
package wait

import (
	"context"
	"testing"
	"time"
)

// Timeout is how long a test waits for a step that normally takes moments. It is long, since other tests may slow
// down the machine.
const Timeout = 2 * time.Minute

// A pause between two checks is pauseFactor times as long as the check, within these bounds. A check that starts a process
// would otherwise take a whole processor from the work that it waits for.
const (
	pauseFactor = 4
	pauseMin    = 5 * time.Millisecond
	pauseMax    = 250 * time.Millisecond
)

// Until waits until holds returns true. It fails the test after Timeout, with the condition in words, such as
// "the node is ready".
func Until(t testing.TB, condition string, holds func() bool) {
	t.Helper()
	end := time.Now().Add(Timeout)

	for {
		began := time.Now()
		if holds() {
			return
		}

		if time.Now().After(end) {
			t.Fatalf("timed out after %s, waiting until this is true: %s", Timeout, condition)
		}

		time.Sleep(min(max(pauseFactor*time.Since(began), pauseMin), pauseMax))
	}
}

// Context returns a context that ends after Timeout. A client repeats a request until then if it fails only for a
// while, such as during an election.
func Context(t testing.TB) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), Timeout)
	t.Cleanup(cancel)
	return ctx
}
