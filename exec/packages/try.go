package packages

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/belfryhq/belfry/exec/packages/lock"
	"github.com/belfryhq/belfry/exec/wire"
)

// Try builds the environment of a lock, and checks that it satisfies the dependencies.
func (in *Installer) Try(ctx context.Context, t wire.Try) error {
	err := in.Build(ctx, t.Lock)
	if err != nil || len(t.Dependencies) == 0 {
		return err
	}

	dir, err := in.scratch("try")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }() // else Sweep removes it

	flags, err := writeRequirements(dir, t.Dependencies, t.Options)
	if err != nil {
		return err
	}
	l, _ := lock.Parse(t.Lock) // Build has checked it
	if err := copyMetadata(in.pathOf(l), filepath.Join(dir, "installed")); err != nil {
		return err
	}

	// Without an index, this succeeds only if nothing is left to install.
	command := []string{
		"pip", "install", "--requirements", requirementsFile, "--dry-run", "--offline", "--no-index", "--only-binary", ":all:",
		"--target", "installed", "--python", in.python,
	}
	if err := in.run(ctx, dir, nil, in.uv, append(command, flags...)...); err != nil {
		cause, _, _ := strings.Cut(err.Error(), " hint:") // it is about our flags
		return fmt.Errorf("the lock does not satisfy the dependencies: %s", strings.ReplaceAll(cause, "the provided package locations", "the lock"))
	}
	return nil
}

// copyMetadata shows uv the packages of an environment without their code.
func copyMetadata(env, target string) error {
	folders, _ := fs.Glob(os.DirFS(env), "lib/*/site-packages/*.dist-info") // the pattern is valid
	for _, folder := range folders {
		if err := os.CopyFS(filepath.Join(target, filepath.Base(folder)), os.DirFS(filepath.Join(env, folder))); err != nil {
			return err
		}
	}
	return nil
}
