//go:build !windows

package servercmd

import (
	"log/slog"
	"os"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/envfile"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/project/application"
	"github.com/belfryhq/belfry/exec/python"
)

// runtimeOptions say how functions run: in a node, an executor or a rehearsal.
type runtimeOptions struct {
	program   string
	sandbox   python.Level
	variables envfile.Variables
	paths     sandboxPaths
	packages  packageOptions
}

func (o *runtimeOptions) pythonFlags() bind.Flags {
	return bind.Flags{
		pythonFlag(&o.program),
		bind.String(&o.sandbox, "sandbox", "`LEVEL` of the sandbox for functions: none, process, restricted or isolated").
			DefaultText("restricted; it may be process before Linux 6.12"),
	}
}

func pythonFlag(field *string) bind.Flag {
	return bind.String(field, "python", "`PROGRAM` that runs the functions").Default(application.DefaultPython())
}

// config reads the files that the options name. It refuses to let functions reach these files or the secretPaths.
func (o *runtimeOptions) config(log *slog.Logger, secretPaths ...string) (cfg python.Config, err error) {
	cfg = python.Config{Python: o.program, Sandbox: o.sandbox, MixedSecrets: o.variables.Secrets.Path == ""}

	cfg.Env, cfg.Secrets, err = o.variables.Read(log)
	if err != nil {
		return cfg, err
	}

	secretPaths = append(secretPaths, o.variables.Secrets.Path, o.packages.passwordFile.Path)

	// The env file is left out, because applications often load the same file themselves.
	cfg.Protected = append(existing(secretPaths), os.Getenv("BELFRY_SECRETS_COPY"))

	cfg.Read, cfg.Write, err = o.paths.resolve(append(secretPaths, o.variables.Env.Path)...)
	if err != nil {
		return cfg, err
	}

	cfg.Packages, err = o.packages.config()
	return cfg, err
}

// workerOptions limit the workers of an executor.
type workerOptions struct {
	slots     int
	baseSlots int // only belfry exec has this flag
	idle      *int
}

func (o *workerOptions) flags() bind.Flags {
	idle := bind.IntFlag("idle-workers", "let at most `N` idle workers keep a connection open, such as to a database; 0 for none").
		DefaultText("twice the base number of --slots")
	return bind.Flags{slotsFlag(&o.slots), bind.Into(&o.idle, idle, readIdleWorkers)}
}

func slotsFlag(field *int) bind.Flag {
	return bind.Int(field, "slots", "execute at most `N` runs at a time; 0 chooses a number for this machine, and adds slots while long runs occupy them; "+
		"with --app also the number of its workers, where 0 means its own setting, or one for each processor and more for short tasks").DefaultText("0")
}

func readIdleWorkers(v bind.Value) (*int, error) {
	if v.Int < 0 {
		return nil, input.Usagef("--%s %d is negative: use 0 or more", v.Name, v.Int)
	}
	return &v.Int, nil
}

// idleConnected returns python.Config.IdleConnected. Its own default fits automatic slots.
func (o *workerOptions) idleConnected() *int {
	if slots := max(o.slots, o.baseSlots); o.idle == nil && slots > 0 {
		return new(2 * slots)
	}
	return o.idle
}

func graceFlag(field *time.Duration) bind.Flag {
	return bind.Duration(field, "grace", "when stopped, wait `DURATION` for runs to end and their results to be stored; longer runs start again later").
		Default("5s").DefaultText("5s, or 1h with --app")
}
