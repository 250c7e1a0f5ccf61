//go:build !windows

package servercmd

import (
	"cmp"
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/connection"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	executor "github.com/belfryhq/belfry/exec/standalone"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/storage/datadir"
)

type execOptions struct {
	cfg     executor.Config // the fields that are just a flag
	dataDir string
	workers workerOptions
	runtime runtimeOptions
	log     logOptions

	poolGiven  bool
	graceGiven bool
	given      []bind.Given
}

// Exec is belfry exec, which runs an executor and has the subcommand check.
func Exec() cmdkit.Command {
	var opts execOptions
	return cmdkit.Command{
		Name: "exec", Usage: "run a standalone executor for a node that is already running, until interrupted",
		Example: "belfry exec --data /var/lib/belfry --pool reports --python /opt/reports/bin/python\nbelfry exec --data /var/lib/belfry --app shop.celery --pool default,mail --slots 8",
		Flags: slices.Concat(
			bind.Flags{
				bind.String(&opts.cfg.Executor.Name, "name", "`NAME` of the executor; it must be unique").DefaultText("the host name"),
				appFlag(&opts.cfg.App.Module),
				bind.String(&opts.cfg.Executor.Pool, "pool", "`POOL` whose functions it runs; with --app, several with commas, or * for all").
					Default("default").DefaultText("default, or the queues of --app").Given(&opts.poolGiven),
				bind.Int(&opts.workers.baseSlots, "base-slots", "begin with `N` slots, and add more while long runs occupy them").
					DefaultText("one for each processor, at least 4"),
			},
			opts.workers.flags(), opts.runtime.pythonFlags(), opts.runtime.variables.Flags(),
			bind.Flags{
				graceFlag(&opts.cfg.Executor.Grace).Given(&opts.graceGiven),
				bind.String(&opts.cfg.Credentials, "credentials", "`FILE` with the secret of the node's executors").
					Env("BELFRY_EXEC_CREDENTIALS").DefaultText("executors.key in --data"),
				bind.String(&opts.dataDir, "data", "the node's data `DIR`, where the credentials are").Default("./belfry-data"),
				bind.String(&opts.cfg.HealthAddr, "health-addr", "answer /healthz and /readyz over HTTP on `ADDRESS`, such as :8430").Env("BELFRY_EXEC_HEALTH_ADDR"),
				bind.Bool(&opts.cfg.External, "external", "--nats is an external NATS, so --credentials is not used; implied by --nats-creds, or a user in --nats"),
			},
			opts.log.flags(), bind.Flags{opts.log.outputFlag()}, opts.runtime.paths.flags(), opts.runtime.packages.flags(),
		).Record(&opts.given),
		Run:         opts.run,
		Subcommands: []cmdkit.Command{checkCommand()},
	}
}

// run runs an executor until it is interrupted.
func (o *execOptions) run(ctx context.Context, s *cmdkit.Session) error {
	if connection.IsHTTP(s.Conn.Options.URL) {
		return input.Usagef("an executor cannot connect over HTTP: give the address of Belfry's NATS with --nats")
	}

	hangups := catchHangups()
	log, closeLog, err := o.log.open(s.Term.Errs)
	if err != nil {
		return err
	}
	defer closeLog()

	systemd := newNotifier(log)
	systemd.waitsForCluster(true)
	defer systemd.waitsForCluster(false)

	cfg, err := o.config(s.Conn.Options, log)
	if err != nil {
		return err
	}

	p, err := executor.New(cfg)
	if err != nil {
		return input.Usagef("%v: see belfry exec --help", err)
	}
	return serve(ctx, s.Term.Out, log, p, StopTimeout+cfg.Executor.Grace, hangups, systemd)
}

func (o *execOptions) config(conn connection.Options, log *slog.Logger) (cfg executor.Config, err error) {
	cfg = o.cfg
	o.runtime.anchorApp(&cfg.App)

	cfg.URL = conn.URL
	cfg.Creds = conn.Creds
	cfg.Fingerprint = conn.Fingerprint
	cfg.Credentials = cmp.Or(cfg.Credentials, filepath.Join(o.dataDir, executor.CredentialsFile))
	cfg.ReadVariables = rereadVariables(o.runtime.variables, log)
	cfg.Logger = log

	cfg.Executor.Prefix = wire.Prefix(conn.Prefix)
	cfg.Executor.Slots = o.workers.slots
	cfg.Executor.BaseSlots = o.workers.baseSlots
	cfg.Executor.Grace = graceFor(cfg.App, cfg.Executor.Grace, o.graceGiven)
	cfg.Executor.NoGrace = cfg.Executor.Grace == 0
	cfg.Executor.GraceForReports = true
	cfg.Executor.Observer = o.log.observer

	if cfg.App.Module != "" {
		cfg.App.Pools, err = o.appPools()
		if err := cmp.Or(err, refuseStoredCodeFlags(o.given)); err != nil {
			return cfg, err
		}
		cfg.Executor.Pool = ""
	}

	cfg.Python, err = o.runtime.config(log, cfg.Credentials, cfg.Creds)
	cfg.Python.IdleConnected = o.workers.idleConnected()

	for _, dir := range []string{o.dataDir, filepath.Dir(cfg.Credentials)} {
		if _, err := os.Stat(filepath.Join(dir, datadir.IdentityFile)); err == nil { // a node on the same machine
			cfg.Python.Protected = append(cfg.Python.Protected, dir)
		}
	}
	return cfg, err
}

func checkCommand() cmdkit.Command {
	var cfg executor.Config
	return cmdkit.Command{
		Name: "check", Usage: "show what an executor finds on this machine: Python, its packages, slots, sandboxes",
		Example: "belfry exec check --python /opt/reports/bin/python",
		Flags: bind.Flags{
			slotsFlag(&cfg.Executor.Slots), pythonFlag(&cfg.Python.Python),
			bind.Strings(&cfg.Python.Protected, "data", "also check whether the sandbox can keep functions from this data `DIR`"),
		},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			cfg.Python.NewInstallation = slices.ContainsFunc(cfg.Python.Protected, beganSandboxed)

			offer, err := executor.Check(ctx, cfg)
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

// beganSandboxed reports whether a data directory is known to belong to a new installation.
func beganSandboxed(dir string) bool {
	identity, err := datadir.ReadIdentity(dir)
	return err == nil && identity.Sandboxed
}

func offerText(offer executor.Offer) string {
	text := render.Align([][]string{
		{"python", render.Printable(offer.Python.Version), render.Printable(offer.Python.Path)},
		{"slots", strconv.Itoa(offer.Slots)},
		{"sandboxes", strings.Join(offer.Levels(), " "), render.Printable(offer.Lacks())},
		{"packages", strconv.Itoa(len(offer.Python.Packages))},
	})
	text += gapsText(offer)
	if len(offer.Python.Packages) == 0 {
		return text
	}
	return text + "\n" + render.Table([]render.Column[executor.Package]{
		{Head: "PACKAGE", Cell: func(p executor.Package) string { return p.Name }},
		{Head: "VERSION", Cell: func(p executor.Package) string { return p.Version }},
	}, offer.Python.Packages, true)
}

// gapsText says which protections are missing on this machine: by default, and at each level.
func gapsText(offer executor.Offer) string {
	var rows [][]string
	if offer.DefaultGaps != "" {
		rows = append(rows, []string{"by default", render.Printable(offer.DefaultGaps)})
	}
	for _, sandbox := range offer.Sandboxes {
		if sandbox.Gaps != "" {
			rows = append(rows, []string{string(sandbox.Level), sandbox.Gaps})
		}
	}

	if len(rows) == 0 {
		return ""
	}
	return "\n" + render.Align(rows)
}
