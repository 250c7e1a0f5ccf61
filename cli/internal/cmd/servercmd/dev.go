//go:build !windows

package servercmd

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/server"
)

// devDir has the data of belfry dev, in the project. No flag moves it, since belfry dev overwrites and deletes records.
const devDir = ".belfry-dev"

type devOptions struct {
	server serverOptions
}

// Dev is belfry dev.
func Dev() cmdkit.Command {
	var opts devOptions
	server := &opts.server
	return cmdkit.Command{
		Name: "dev", Usage: "run a project on a local node, apply it again at each save, and print what its runs do", Argument: "[DIR]",
		Notes: `DIR contains belfry.toml, and defaults to the current directory. With --app, belfry.toml may be missing.
The node keeps its data in DIR/` + devDir + `, which git ignores. Delete that folder to start over.
A save with an error keeps the last good code. No other Belfry is changed, whatever --nats, BELFRY_SERVER or belfry login name.`,
		Example: "belfry dev\nbelfry dev --app shop.celery --python .venv/bin/python",
		Flags: slices.Concat(
			server.flags().Only("nats-addr", "http-addr", "raft-addr", "url", "allowed-host", "allow-local-users", "insecure", "app", "python", "sandbox", "slots"),
			server.runtime.variables.Flags(),
			bind.Flags{
				bind.Duration(&server.cfg.Grace, "grace", "when stopped, wait `DURATION` for runs to end").Default("5s"),
				server.log.levelFlag().Default("warn"),
			},
			server.runtime.paths.flags(), server.runtime.packages.flags(),
		),
		Run: opts.run,
	}
}

func (o *devOptions) run(ctx context.Context, s *cmdkit.Session) error {
	if s.JSON {
		return input.Usagef("belfry dev prints for people: leave -o json out, or use belfry up --log-output --log-format json")
	}

	o.server.log.format = "text"
	log, closeLog, err := o.server.log.open(s.Term.Errs)
	if err != nil {
		return err
	}
	defer closeLog()

	dir := cmp.Or(s.Arg(), ".")
	console := &devConsole{term: s.Term}
	cfg, err := o.config(s, dir, console, log)
	if err != nil {
		return err
	}

	variables := o.server.runtime.variables
	loop := &devLoop{dir: dir, cfg: cfg, console: console}
	return loop.run(ctx, []string{variables.Env.Path, variables.Secrets.Path, filepath.Join(dir, ".env")})
}

func (o *devOptions) config(s *cmdkit.Session, dir string, console *devConsole, log *slog.Logger) (server.Config, error) {
	o.server.cfg.DataDir = filepath.Join(dir, devDir, "data")
	o.server.graceGiven = true // an application's default would delay Ctrl-C

	cfg, err := o.server.config(s, slog.New(devLog{Handler: log.Handler(), console: console}), nil, s.Conn.Options.Creds)
	if err != nil {
		return cfg, err
	}

	cfg.Prefix = "" // BELFRY_PREFIX is about another Belfry
	cfg.RunObserver = console
	return cfg, checkDevAddresses(cfg)
}

func checkDevAddresses(cfg server.Config) error {
	if _, port, _ := net.SplitHostPort(cfg.HTTPAddr); port == "0" {
		return input.Usagef("belfry dev needs a fixed port, which it tells the application: give one in --http-addr")
	}

	for _, addr := range []string{cfg.HTTPAddr, cfg.NATSAddr, cfg.RaftAddr} {
		host, _, _ := net.SplitHostPort(addr) // Validate has checked it
		if !credential.IsLoopback(host) && !cfg.Insecure {
			return input.Usagef("other machines can reach %s, and belfry dev has no authentication: use 127.0.0.1, or add --insecure", addr)
		}
	}
	return nil
}

// localAddr returns the address at which this machine reaches a listener.
func localAddr(listener string) string {
	host, port, _ := net.SplitHostPort(listener)
	if host == "" || net.ParseIP(host).IsUnspecified() {
		host = "127.0.0.1"
	}
	return net.JoinHostPort(host, port)
}

// makeDevDir creates the devDir of a project, and hides it from git.
func makeDevDir(projectDir string) error {
	dir := filepath.Join(projectDir, devDir)

	err := os.MkdirAll(dir, 0o700)
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, ".gitignore"), []byte("*\n"), 0o600)
	}
	if err != nil {
		return fmt.Errorf("cannot store data in the project (%w): make its directory writable", err)
	}
	return nil
}
