package packages

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"github.com/belfryhq/belfry/exec/packages/lock"
)

const (
	// turnEvery is how often a build asks whether another executor has finished the same one. flock cannot wait with a context.
	turnEvery = 100 * time.Millisecond
	// syncsMax is how many files are written to the disk at once, so that they share commits of the file system.
	syncsMax = 32
)

// Build makes the environment of a lock, unless it exists. If it fails or is killed, the environment does not exist.
func (in *Installer) Build(ctx context.Context, text string) error {
	l, err := lock.Parse(text)
	if err != nil {
		return err
	}
	if err := in.checkServed(l); err != nil {
		return err
	}
	target := in.pathOf(l)
	key := filepath.Base(target)
	turn, err := in.awaitTurn(ctx, key)
	if err != nil {
		return err
	}
	defer func() { _ = turn.Close() }() // it is empty
	if found, err := os.Open(target); err == nil {
		return found.Close()
	} else if !errors.Is(err, fs.ErrNotExist) { // Open fails in the same way, so success would only bring the next attempt back
		return err
	}
	killed, _ := fs.Glob(os.DirFS(in.tmp()), key+"-*")
	for _, name := range killed {
		_ = os.RemoveAll(filepath.Join(in.tmp(), name)) // else Sweep removes it
	}
	dir, err := in.scratch(key)
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }() // else Sweep removes it
	if err := os.WriteFile(filepath.Join(dir, "lock.txt"), []byte(l.Pins()), 0o600); err != nil {
		return err
	}
	// With the index down, uv fails in spite of its cache, unless it is offline.
	env, err := in.install(ctx, dir, "cached", "--offline")
	if err != nil {
		env, err = in.install(ctx, dir, "fetched")
	}
	if err != nil {
		return err
	}
	// Workers cannot write bytecode. uv's own --compile-bytecode would run .pth files. Many packages have files that do not compile.
	_ = in.run(ctx, dir, nil, in.python, "-I", "-S", "-m", "compileall", "-qq", "-s", env, "-p", target, filepath.Join(env, "lib"))
	if err := seal(ctx, env); err != nil {
		return err
	}
	return os.Rename(env, target)
}

// checkServed refuses a lock that was made for other machines. wire.IsUnfit knows these errors.
func (in *Installer) checkServed(l lock.Lock) error {
	switch {
	case !l.Serves(in.version):
		return fmt.Errorf("the lock is for Python %s, and the executor has %s: change requires-python and lock again, or give the executor such a Python", l.Pythons(), in.version)
	case l.Platform != "" && l.Platform != platform:
		return fmt.Errorf("the lock is for %s, and the executor runs on %s: add the dependencies of both to the index, and lock again", l.Platform, platform)
	}
	return nil
}

// install fills a new environment below dir. uv starts the Python of an environment, which would run the .pth files of an earlier try.
func (in *Installer) install(ctx context.Context, dir, name string, options ...string) (env string, _ error) {
	env = filepath.Join(dir, name)
	if err := in.run(ctx, dir, nil, in.uv, "venv", "--quiet", "--offline", "--no-project", "--relocatable", "--python", in.python, env); err != nil {
		return "", err
	}
	_, err := in.fetch(ctx, dir, nil, append([]string{"pip", "sync", "lock.txt", "--quiet", "--require-hashes", "--python", env}, options...)...)
	return env, err
}

// pathOf is the directory of the environment of a lock. Locks with the same pins share it.
func (in *Installer) pathOf(l lock.Lock) string {
	sum := sha256.Sum256([]byte(in.python + "\n" + in.version + "\n" + l.Pins()))
	return filepath.Join(in.environments(), hex.EncodeToString(sum[:12]))
}

// awaitTurn waits until no other build of a key is in progress. Closing the file ends the turn.
func (in *Installer) awaitTurn(ctx context.Context, key string) (*os.File, error) {
	if err := in.prepare(); err != nil {
		return nil, err
	}
	f, err := os.Create(filepath.Join(in.tmp(), key+".lock"))
	if err != nil {
		return nil, err
	}
	for errors.Is(syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB), syscall.EWOULDBLOCK) {
		select {
		case <-time.After(turnEvery):
		case <-ctx.Done():
			return nil, errors.Join(context.Cause(ctx), f.Close())
		}
	}
	return f, nil
}

// seal prepares a new environment for its rename. Afterwards all users can read it, whatever our umask is, since workers may
// have users of their own. And it is on the disk: after a loss of power, an environment with empty files would count as complete.
func seal(ctx context.Context, dir string) error {
	paths, errs := make(chan string), make([]error, syncsMax)
	var syncs sync.WaitGroup
	for n := range errs {
		syncs.Go(func() {
			for path := range paths {
				errs[n] = cmp.Or(errs[n], sealFile(path))
			}
		})
	}
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type() != fs.ModeSymlink {
			paths <- path
		}
		return cmp.Or(err, context.Cause(ctx))
	})
	close(paths)
	syncs.Wait()
	return cmp.Or(err, cmp.Or(errs...))
}

func sealFile(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // it was not written
	info, err := f.Stat()
	if err != nil {
		return err
	}
	mode := fs.FileMode(0o644)
	if info.Mode()&0o100 != 0 {
		mode = 0o755
	}
	return cmp.Or(f.Chmod(mode), f.Sync())
}
