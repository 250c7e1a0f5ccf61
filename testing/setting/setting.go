// Package setting reads how long and how much tests should run.
package setting

import (
	"os"
	"strconv"
	"testing"
	"time"
)

// Long skips a test that takes long if -short is set, as in `make test`. `make check-all` runs it.
func Long(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("this test takes long, so -short skips it")
	}
}

// Number returns the value of an environment variable, or the default if it is not set.
func Number[N int | uint64](t testing.TB, name string, fallback N) N {
	t.Helper()
	text := os.Getenv(name)
	if text == "" {
		return fallback
	}
	n, err := strconv.ParseUint(text, 10, 63)
	if err != nil {
		t.Fatalf("%s=%s is not a whole number: %v", name, text, err)
	}
	return N(n)
}

// Seed returns the seed in an environment variable, or else that of rapid, RAPID_SEED. `make test` and `make check` set
// it, so they draw the same cases each time. Without it, or if it is 0, the seed is random.
func Seed(t testing.TB, name string) uint64 {
	t.Helper()
	if seed := Number(t, name, Number(t, "RAPID_SEED", uint64(0))); seed != 0 {
		return seed
	}
	return uint64(time.Now().UnixNano())
}
