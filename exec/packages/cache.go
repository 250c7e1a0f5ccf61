package packages

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"syscall"
	"time"

	"github.com/belfryhq/belfry/exec/packages/lock"
)

const (
	// ownFolder keeps Sweep from the files of others, since Config.Cache may be a home directory, or /var.
	ownFolder = "belfry-packages"
	// UnusedMax is how long an environment is kept without a run.
	UnusedMax = 30 * 24 * time.Hour
	// scratchMax is how long the files of a killed build are kept. No build lasts as long.
	scratchMax = 24 * time.Hour
)

// Sweep removes only entries with these names, since a folder of the cache may be a link to a disk with other files.
var (
	environmentName = regexp.MustCompile(`^[0-9a-f]{24}$`)
	scratchName     = regexp.MustCompile(`^(([0-9a-f]{24}|resolve|try|unused)-\d+|[0-9a-f]{24}\.lock)$`)
	uvName          = regexp.MustCompile(`^([a-z-]+-v\d+|CACHEDIR\.TAG|\.gitignore|\.lock|\.tmp\w{6})$`)
)

func (in *Installer) environments() string { return filepath.Join(in.cache, "environments") }
func (in *Installer) tmp() string          { return filepath.Join(in.cache, "tmp") }

// prepare creates the directories of the cache. Workers can pass through them to an environment whose name they know.
func (in *Installer) prepare() error {
	if !in.Works() {
		return ErrNoUV
	}
	if err := errors.Join(makePassable(in.environments()), os.MkdirAll(in.tmp(), 0o700), os.MkdirAll(filepath.Join(in.cache, "uv"), 0o700)); err != nil {
		return fmt.Errorf("the executor cannot write to %s: make it writable, or name another directory with --package-cache", in.cache)
	}
	return nil
}

// makePassable is os.MkdirAll without the umask.
func makePassable(dir string) error {
	if _, err := os.Stat(dir); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if err := makePassable(filepath.Dir(dir)); err != nil {
		return err
	}
	return errors.Join(os.MkdirAll(dir, 0o755), os.Chmod(dir, 0o755))
}

// scratch creates a temporary directory in the cache.
func (in *Installer) scratch(name string) (string, error) {
	if err := in.prepare(); err != nil {
		return "", err
	}
	return os.MkdirTemp(in.tmp(), name+"-")
}

// Environment is one that is in use. No executor removes it before Close.
type Environment struct{ dir *os.File }

// Open returns the environment of a lock, or nil if it has to be built.
func (in *Installer) Open(text string) *Environment {
	l, err := lock.Parse(text)
	if err != nil || in.checkServed(l) != nil {
		return nil // Build returns the error
	}
	dir, err := os.Open(in.pathOf(l))
	if err != nil {
		return nil
	}
	e := &Environment{dir}
	if errors.Is(syscall.Flock(int(dir.Fd()), syscall.LOCK_SH|syscall.LOCK_NB), syscall.EWOULDBLOCK) || errors.Is(e.touch(), os.ErrNotExist) {
		_ = dir.Close() // a sweep has just taken it
		return nil
	}
	return e
}

// Dir is the absolute path of the virtual environment. It is "" for nil.
func (e *Environment) Dir() string {
	if e == nil {
		return ""
	}
	return e.dir.Name()
}

// Close ends the use. It does nothing for nil.
func (e *Environment) Close() {
	if e != nil {
		_ = e.touch() // at worst it is built again
		_ = e.dir.Close()
	}
}

// touch notes the use in the time of the directory.
func (e *Environment) touch() error { return os.Chtimes(e.Dir(), time.Time{}, time.Now()) }

// Sweep removes environments that were unused for UnusedMax, and the files of killed builds.
func (in *Installer) Sweep(ctx context.Context) (err error) {
	unused := olderThan(in.environments(), environmentName, UnusedMax)
	for _, path := range unused {
		err = errors.Join(err, in.discard(path))
	}
	for _, path := range olderThan(in.tmp(), scratchName, scratchMax) {
		err = errors.Join(err, os.RemoveAll(path))
	}
	if len(unused) > 0 && in.cacheHasOnlyFilesOfUV() { // uv's cache has the same files, and the other environments do not need it
		err = errors.Join(err, in.run(ctx, in.tmp(), nil, in.uv, "cache", "clean", "--quiet"))
	}
	return err
}

// cacheHasOnlyFilesOfUV reports whether "uv cache clean" is safe. That command deletes everything in uv's folder.
func (in *Installer) cacheHasOnlyFilesOfUV() bool {
	entries, err := os.ReadDir(filepath.Join(in.cache, "uv"))
	return err == nil && !slices.ContainsFunc(entries, func(entry os.DirEntry) bool { return !uvName.MatchString(entry.Name()) })
}

// discard moves an environment away unless it is in use. So no worker finds half of it.
func (in *Installer) discard(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return nil // another executor was faster
	}
	defer func() { _ = dir.Close() }() // it was only read
	if syscall.Flock(int(dir.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) != nil {
		return nil
	}
	away, err := in.scratch("unused")
	if err != nil {
		return err
	}
	return errors.Join(os.Rename(path, filepath.Join(away, "environment")), os.RemoveAll(away))
}

// olderThan lists the entries of a directory that match name, and were last changed more than some time ago.
func olderThan(dir string, name *regexp.Regexp, age time.Duration) (paths []string) {
	entries, _ := os.ReadDir(dir) // most executors never create it
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && name.MatchString(entry.Name()) && time.Since(info.ModTime()) > age {
			paths = append(paths, filepath.Join(dir, entry.Name()))
		}
	}
	return paths
}
