package cluster

import (
	"fmt"
	"os"
	"testing"
)

// LeftOut prints that a fault is left out, and why. It prints to standard error, since go test hides the output of
// tests that pass.
func LeftOut(fault string, err error) {
	fmt.Fprintf(os.Stderr, "\n*** %s is LEFT OUT: %v ***\n\n", fault, err)
}

// Missing ends a test that lacks a tool. It skips the test, except in CI, which must install all tools.
func Missing(t testing.TB, err error) {
	t.Helper()
	if os.Getenv("CI") != "" {
		t.Fatal(err)
	}
	LeftOut(t.Name(), err)
	t.Skip(err)
}
