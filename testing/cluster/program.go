package cluster

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"
)

const mainPackage = "github.com/belfryhq/belfry/cli/belfry"

// Binary is the belfry program, built once for all tests. BELFRY_PROGRAM names an installed one instead.
func Binary(t testing.TB) string {
	t.Helper()
	HideLogin()
	if installed := os.Getenv("BELFRY_PROGRAM"); installed != "" {
		return installed
	}

	if raceEnabled {
		return buildOnce(t, "race/belfry", "-race", mainPackage)
	}
	return buildOnce(t, "belfry", mainPackage)
}

// builds has a func() error for each program that this process has asked for.
var builds sync.Map

// buildOnce returns the path of a program in bin/test, which go build makes with the given arguments. All packages of
// tests share these programs, because go build leaves one alone that is up to date.
func buildOnce(t testing.TB, name string, args ...string) string {
	t.Helper()
	program := filepath.Join(moduleRoot(t), "bin", "test", name)

	build, _ := builds.LoadOrStore(name, sync.OnceValue(func() error { return buildLocked(program, args) }))
	if err := build.(func() error)(); err != nil {
		t.Fatal(err)
	}

	// go test notes this call, and discards its cached result when the program has changed.
	if _, err := os.Stat(program); err != nil {
		t.Fatal(err)
	}
	return program
}

// buildLocked runs go build, after any other process that builds the same program.
func buildLocked(program string, args []string) error {
	if err := os.MkdirAll(filepath.Dir(program), 0o755); err != nil {
		return err
	}

	lock, err := os.OpenFile(program+".lock", os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return err
	}
	defer lock.Close() //nolint:errcheck // it only releases the lock

	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return err
	}

	cgo := "CGO_ENABLED=0" // as in the packages
	if slices.Contains(args, "-race") {
		cgo = "CGO_ENABLED=1"
	}

	cmd := exec.Command("go", append([]string{"build", "-o", program}, args...)...)
	cmd.Env = append(os.Environ(), cgo)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("build %s: %w: %s", program, err, out)
	}
	return nil
}

var goModPath = sync.OnceValues(func() ([]byte, error) { return exec.Command("go", "env", "GOMOD").Output() })

func moduleRoot(t testing.TB) string {
	t.Helper()
	path, err := goModPath()
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Dir(string(path))
}
