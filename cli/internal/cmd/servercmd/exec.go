//go:build !windows

package servercmd

import (
	"context"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/render"
	"github.com/belfryhq/belfry/exec"
	executor "github.com/belfryhq/belfry/exec/process"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
)

// execCommand runs an executor, and has the subcommand check.
func execCommand() cmdkit.Command {
	return cmdkit.Command{
		Name: "exec", Usage: "run an executor for a node that is already running, until interrupted",
		Example: "belfry exec --data /var/lib/belfry --pool reports --python /opt/reports/bin/python",
		Unbound: append([]cli.Flag{
			&cli.StringFlag{Name: "name", Usage: "`NAME` of the executor; no other may have it", DefaultText: "the host's"},
			&cli.StringFlag{Name: "pool", Usage: "`POOL` whose functions it runs", Value: "default"},
			slots(), idleWorkers(), pythonProgram(), sandboxLevel(), envFile(), secretsFile(),
			grace(),
			&cli.StringFlag{Name: "credentials", Usage: "`FILE` with the secret of the node's executors", EnvVars: []string{"BELFRY_EXEC_CREDENTIALS"}, DefaultText: "executors.key in --data"},
			&cli.StringFlag{Name: "data", Usage: "the node's data `DIR`, where the credentials are", Value: "./belfry-data"},
			cmdkit.BoolFlag("external", "--nats is a NATS of your own, so --credentials is not used; implied by --nats-creds, or a user in --nats"),
			logLevel(), logFormat(),
		}, append(sandboxPathFlags(), packageFlags()...)...),
		Run:         runExecutor,
		Subcommands: []cmdkit.Command{checkCommand()},
	}
}

// runExecutor runs an executor until it is interrupted.
func runExecutor(ctx context.Context, s *cmdkit.Session) error {
	hangups := catchHangups()
	flags := s.Line.Flags
	log, closeLog, err := openLog(flags, s.Term.Errs)
	if err != nil {
		return err
	}
	defer closeLog()
	env, secrets, err := functionEnv(flags, log)
	if err != nil {
		return err
	}
	grace, err := s.Line.Duration("grace")
	if err != nil {
		return err
	}
	cfg := executor.Config{
		URL:         flags.String("nats"),
		Creds:       flags.String("nats-creds"),
		External:    flags.Bool("external"),
		Credentials: flags.String("credentials"),
		Fingerprint: flags.String("fingerprint"),
		Executor: exec.Config{
			Prefix:  wire.Prefix(flags.String("prefix")),
			Name:    flags.String("name"),
			Pool:    flags.String("pool"),
			Slots:   flags.Int("slots"),
			Grace:   grace,
			NoGrace: grace == 0,
		},
		Python: python.Config{
			Python:  flags.String("python"),
			Sandbox: python.Level(flags.String("sandbox")),
			Env:     env,
			Secrets: secrets,
		},
		ReadVariables: rereadVariables(flags, log),
		Logger:        log,
	}
	if cfg.Credentials == "" {
		cfg.Credentials = filepath.Join(flags.String("data"), executor.CredentialsFile)
	}
	if cfg.Python.Read, cfg.Python.Write, err = sandboxPaths(flags, cfg.Credentials, cfg.Creds, flags.String("env-file"), flags.String("secrets-file"), flags.String(packagePasswordFlag)); err != nil {
		return err
	}
	cfg.Python.IdleConnected, err = readIdleWorkers(s.Line)
	if err != nil {
		return err
	}
	if cfg.Python.Packages, err = packageConfig(flags); err != nil {
		return err
	}
	p, err := executor.New(cfg)
	if err != nil {
		return cmderr.Usagef("%v: see belfry exec --help", err)
	}
	return serve(ctx, s.Term.Out, log, p, StopTimeout+grace, hangups)
}

func grace() cli.Flag {
	return &cli.StringFlag{Name: "grace", Usage: "when stopped, wait `DURATION` for runs to end, then give them back", Value: "5s"}
}

func slots() cli.Flag {
	return cmdkit.IntFlag("slots", "execute at most `N` runs at a time; 0 fits this machine, and adds slots beside long runs", "0")
}

func idleWorkers() cli.Flag {
	return cmdkit.IntFlag("idle-workers", "let at most `N` idle workers hold a connection, such as to a database; 0 for none", "twice the base number of --slots")
}

// readIdleWorkers returns python.Config.IdleConnected. Its own default fits automatic slots.
func readIdleWorkers(line *cmdkit.CommandLine) (*int, error) {
	most := line.Number("idle-workers")
	if most != nil && *most < 0 {
		return nil, cmderr.Usagef("--idle-workers %d is negative: use 0 or more", *most)
	}

	if slots := line.Flags.Int("slots"); most == nil && slots > 0 {
		return new(2 * slots), nil
	}
	return most, nil
}

func pythonProgram() cli.Flag {
	return &cli.StringFlag{Name: "python", Usage: "`PROGRAM` that runs the functions", Value: "python3"}
}

func sandboxLevel() cli.Flag {
	return &cli.StringFlag{
		Name: "sandbox", Usage: "`LEVEL` of the sandbox for functions: none, process, restricted or isolated",
		DefaultText: "restricted, if the kernel supports it",
	}
}

func checkCommand() cmdkit.Command {
	return cmdkit.Command{
		Name: "check", Usage: "show what an executor finds on this machine: Python, its packages, slots, sandboxes",
		Example: "belfry exec check --python /opt/reports/bin/python",
		Unbound: []cli.Flag{slots(), pythonProgram()},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			offer, err := executor.Check(ctx, executor.Config{
				Python: python.Config{Python: s.Line.Flags.String("python")}, Executor: exec.Config{Slots: s.Line.Flags.Int("slots")},
			})
			if err != nil {
				return err
			}
			if s.JSON {
				return s.Term.PrintAsJSON(offer)
			}
			return s.Term.Print(offerText(offer))
		},
	}
}

func offerText(offer executor.Offer) string {
	text := render.Align([][]string{
		{"python", render.Printable(offer.Python.Version), render.Printable(offer.Python.Path)},
		{"slots", strconv.Itoa(offer.Slots)},
		{"sandboxes", strings.Join(offer.Levels(), " "), render.Printable(offer.Lacks())},
		{"packages", strconv.Itoa(len(offer.Python.Packages))},
	})
	if len(offer.Python.Packages) == 0 {
		return text
	}
	return text + "\n" + render.Table([]render.Column[executor.Package]{
		{Head: "PACKAGE", Cell: func(p executor.Package) string { return p.Name }},
		{Head: "VERSION", Cell: func(p executor.Package) string { return p.Version }},
	}, offer.Python.Packages, true)
}
