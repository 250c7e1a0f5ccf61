//go:build !windows

package servercmd

import (
	"context"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/envfile"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/exec/packages"
	"github.com/belfryhq/belfry/exec/packages/lock"
	"github.com/belfryhq/belfry/exec/packages/script"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/scheduler/rehearsal"
)

// packageOptions say where an executor gets the packages of functions.
type packageOptions struct {
	index        string
	passwordFile envfile.File
	cache        string
}

func (o *packageOptions) flags() bind.Flags {
	return bind.Flags{
		bind.String(&o.index, "package-index", "where the packages of functions come from: the `URL` of an index, or a directory with wheels").DefaultText("PyPI"),
		envfile.Bind(&o.passwordFile, "package-password-file", "`FILE` with the password of the user in --package-index"),
		bind.String(&o.cache, "package-cache", "`DIR` for the installed packages of functions").DefaultText("~/.cache/belfry; for root /var/cache/belfry"),
	}
}

// config reads the password, and checks the options.
func (o *packageOptions) config() (packages.Config, error) {
	password, err := o.passwordFile.ReadSecret("the password")
	if err != nil {
		return packages.Config{}, err
	}

	cfg := packages.Config{Index: o.index, Password: password, Cache: o.cache}
	if err := cfg.Validate(); err != nil {
		return cfg, input.Usagef("%v", err)
	}
	return cfg, nil
}

// installFor installs the packages of the functions in a rehearsal, and gives a lock to those that need one.
func installFor(ctx context.Context, term *terminal.Terminal, runtime *python.Runtime, all *rehearsal.Script) error {
	for _, f := range functionsOf(all) {
		if err := install(ctx, term, runtime, f); err != nil {
			return fmt.Errorf("%s: %w", f.Name, err)
		}
	}
	return nil
}

func install(ctx context.Context, term *terminal.Terminal, runtime *python.Runtime, f *rehearsal.Function) error {
	block, err := script.Parse(f.Code)
	if err != nil {
		return err
	}
	if !lock.AllowsPython(block.RequiresPython, runtime.Version()) {
		term.Note("%s requires Python %s, and this rehearsal has %s: choose another with --python", f.Name, block.RequiresPython, runtime.Version())
	}
	if f.Lock == "" && (!block.Belfry || len(block.Dependencies) == 0) {
		return nil
	}

	term.Note("installing the packages of %s", f.Name)
	if f.Lock == "" {
		if err := block.CheckSources(); err != nil {
			term.Note("%s: %v", f.Name, err)
		}
		lowest := lock.LowestPython(block.RequiresPython, []string{runtime.Version()})
		f.Lock, err = runtime.Packages().Resolve(ctx, wire.Resolve{Dependencies: block.Dependencies, Options: block.Tools.Options, Python: lowest, Prefer: f.Prefer})
		if err != nil {
			return err
		}
	}

	l, err := lock.Parse(f.Lock)
	if err != nil {
		return err
	}
	noteOtherVersions(term, f, l)
	for _, warning := range l.Warnings {
		term.Note("%s: %s", f.Name, warning)
	}
	if note := block.Tools.NoteOnUnused(l.Options); note != "" {
		term.Note("%s: %s", f.Name, note)
	}

	l.Options = block.Tools.Options // the lock of another tool does not name its overrides
	if err := l.Fits(block.Dependencies); err != nil {
		return err
	}
	return runtime.Packages().Build(ctx, f.Lock)
}

// noteOtherVersions names the packages of a lock that are not in uv's lock of the function, if it has one.
func noteOtherVersions(term *terminal.Terminal, f *rehearsal.Function, l lock.Lock) {
	preferred, _ := lock.Parse(f.Prefer) // Belfry has written it
	for _, p := range l.Packages {
		if f.Prefer != "" && !slices.ContainsFunc(preferred.Packages, p.SameVersion) {
			term.Note("%s gets %s %s, which is not in the lock of uv", f.Name, p.Name, p.Version)
		}
	}
}
