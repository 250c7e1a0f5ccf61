package releases

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
)

// ErrNoCommit means that git's history is incomplete, or that git is missing.
var ErrNoCommit = errors.New("this copy of Belfry does not have the commit: clone it with its history, or run git fetch --unshallow")

// Source returns the directory with the files of a commit. Callers must not change it.
// Its path is stable, so the commit's program and tests share compiled packages.
func Source(commit string) (string, error) {
	dir, err := cacheDir(commit)
	if err != nil {
		return "", err
	}

	const extract = `set -eo pipefail
		mkdir "$2"
		git -C "$(git rev-parse --show-toplevel)" archive "$1" | tar -x -C "$2"`
	return createOnce(filepath.Join(dir, "source"), func(path string) *exec.Cmd {
		return exec.Command("bash", "-c", extract, "bash", commit, path)
	})
}

// Program returns the path of a commit's belfry program.
func Program(commit string) (string, error) {
	source, err := Source(commit)
	if err != nil {
		return "", err
	}

	dir := filepath.Dir(source)
	linkerFlags := "-w -X github.com/belfryhq/belfry/cli.commit=" + filepath.Base(dir)
	return createOnce(filepath.Join(dir, "belfry"), func(path string) *exec.Cmd {
		build := exec.Command("go", "build", "-C", source, "-buildvcs=false", "-ldflags", linkerFlags, "-o", path, "./cli/belfry")
		build.Env = append(os.Environ(), "CGO_ENABLED=0") // also for tests with the race detector
		return build
	})
}

// cacheDir creates the directory of a commit, such as bin/releases/1c2c33a.2026-12-21.
func cacheDir(commit string) (string, error) {
	name, err := exec.Command("git", "show", "-s", "--format=%h.%cs", commit+"^{commit}").Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w", commit, ErrNoCommit)
	}

	root, err := exec.Command("git", "rev-parse", "--show-toplevel").Output()
	if err != nil {
		return "", fmt.Errorf("find the repository: %w", err)
	}

	dir := filepath.Join(strings.TrimSpace(string(root)), "bin", "releases", strings.TrimSpace(string(name)))
	return dir, os.MkdirAll(dir, 0o755)
}

// createOnce runs a command that creates a file or a directory, unless that exists. Other processes wait for the result.
func createOnce(path string, create func(path string) *exec.Cmd) (string, error) {
	lock, err := os.Create(path + ".lock")
	if err != nil {
		return "", err
	}
	defer func() { _ = lock.Close() }() // the file is empty

	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return "", fmt.Errorf("lock %s: %w", path, err)
	}
	if _, err := os.Stat(path); err == nil {
		return path, nil
	}

	partial := filepath.Join(filepath.Dir(path), ".partial-"+filepath.Base(path)) // go list skips names with a dot
	if err := os.RemoveAll(partial); err != nil {
		return "", err
	}

	out, err := create(partial).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("create %s: %w: %s", path, err, out)
	}
	return path, os.Rename(partial, path)
}
