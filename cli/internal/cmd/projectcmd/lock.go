package projectcmd

import (
	"cmp"
	"context"
	"fmt"
	"os"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/project"
	"github.com/belfryhq/belfry/exec/packages/lock"
	"github.com/belfryhq/belfry/exec/packages/script"
	"github.com/belfryhq/belfry/node/api"
)

type lockOptions struct {
	upgrade bool
}

// Lock is belfry lock.
func Lock() cmdkit.Command {
	var opts lockOptions
	return cmdkit.Command{
		Name: "lock", AllProjects: true, Usage: "write the exact versions of the packages beside each function of a project", Argument: "DIR",
		Notes: `The lock of report.py is report.lock, and that of [defaults] is belfry.lock. Keep them in git: then every Belfry installs the same versions.
An executor of the function's pool resolves the dependencies. Belfry stores nothing before belfry apply.
If uv has written report.py.lock for the script, report.lock gets its versions.`,
		Example: "belfry lock .\nbelfry lock . --upgrade",
		Flags:   bind.Flags{bind.Bool(&opts.upgrade, "upgrade", "use the newest versions, instead of those in the lock files")},
		Run:     opts.run,
	}
}

// lockFile is what belfry lock does to a file.
type lockFile struct {
	File   string `json:"file"`
	Action string `json:"action"` // written, unchanged or removed
	text   string
}

func (o *lockOptions) run(ctx context.Context, s *cmdkit.Session) error {
	p, err := project.Open(s.Arg(), input.Decode)
	if err != nil {
		return reportFaults(s, err, "no lock was written")
	}

	files, err := o.resolveLocks(ctx, s, p.Lockable())
	s.Term.EndProgress()
	if err != nil {
		return err
	}

	dir, err := os.OpenRoot(s.Arg()) // a link must not lead out of the project
	if err != nil {
		return err
	}
	defer func() { _ = dir.Close() }() // it has no data of its own

	var rows [][]string
	for _, f := range files {
		switch f.Action {
		case "written":
			err = dir.WriteFile(f.File, []byte(f.text), 0o666)
		case "removed":
			err = dir.Remove(f.File)
		}
		if err != nil {
			return fmt.Errorf("%s cannot be changed: %w", f.File, err)
		}
		rows = append(rows, []string{f.Action, render.Printable(f.File)})
	}

	switch {
	case s.JSON:
		return s.Term.PrintAsJSON(map[string]any{"locks": files})
	case len(files) == 0:
		s.Term.Note("no function has dependencies, so none needs a lock")
		return nil
	}
	return s.Term.Print(render.Align(rows))
}

// resolveLocks says what the lock file of each function should hold.
func (o *lockOptions) resolveLocks(ctx context.Context, s *cmdkit.Session, functions []project.Function) (files []lockFile, _ error) {
	resolved := map[string]string{}
	for n, f := range functions {
		if block, _ := script.Parse(f.Code); len(block.Dependencies) == 0 { // Open has checked it
			if f.StaleLock() {
				files = append(files, lockFile{File: f.LockFile, Action: "removed"})
			}
			continue
		}

		s.Term.Progress("resolving %d of %d", n+1, len(functions))
		text, err := o.resolveLock(ctx, s, f, resolved)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", f.File, err)
		}

		action := "written"
		if text == f.Lock {
			action = "unchanged"
		}
		files = append(files, lockFile{f.LockFile, action, text})
	}
	return files, nil
}

// resolveLock returns the lock of a function. resolved keeps it for other functions with the same packages.
func (o *lockOptions) resolveLock(ctx context.Context, s *cmdkit.Session, f project.Function, resolved map[string]string) (string, error) {
	belfry, err := s.Conn.Client(ctx)
	if err != nil {
		return "", err
	}

	in := api.LockInput{Code: f.Code, Name: f.Name, Pool: f.Pool, Prefer: f.VersionsOfUV()}
	if !o.upgrade {
		in.Prefer = cmp.Or(in.Prefer, f.Lock)
	} else if in.Prefer != "" {
		s.Term.Note("%[1]s keeps the versions of %[1]s.lock: upgrade those with uv lock --upgrade --script %[1]s", f.File)
	}

	key := f.Packages() + in.Prefer
	if resolved[key] == "" {
		locked, err := belfry.LockFunction(ctx, in)
		if err != nil {
			return "", err
		}
		resolved[key] = locked.Lock

		made, _ := lock.Parse(locked.Lock) // Belfry has written it
		for _, warning := range made.Warnings {
			s.Term.Note("%s: %s", f.File, warning)
		}
	}

	if difference := f.DifferenceToUV(resolved[key]); difference != "" {
		s.Term.Note("warning: the executor's resolution %s: run uv lock --script with its Python and its index, or remove %s.lock", difference, f.File)
	}
	return resolved[key], nil
}
