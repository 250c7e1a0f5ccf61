//go:build !windows

package servercmd

import (
	"context"
	"log/slog"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/connection"
	"github.com/belfryhq/belfry/node"
)

// Commands are the commands that run a node or an executor.
func Commands() []cmdkit.Command {
	return []cmdkit.Command{upCommand(), nodeCommand(), execCommand(), restoreCommand()}
}

func upCommand() cmdkit.Command {
	return cmdkit.Command{
		Name: "up", Usage: "run all of Belfry in this process, until interrupted",
		Example: "belfry up --data /var/lib/belfry",
		Unbound: append(serverFlags(), cmdkit.BoolFlag("hold", "run nothing until belfry cluster resume: for an older copy of a data directory")),
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			hangups := catchHangups()
			return withLog(s, func(log *slog.Logger) error {
				cfg, err := nodeConfig(s, log, "up", s.Line.Flags.String("data"), nil)
				if err != nil {
					return err
				}
				cfg.Hold = s.Line.Flags.Bool("hold")
				return runNode(ctx, s.Term.Out, cfg, hangups)
			})
		},
	}
}

// serverFlags are the flags of up and node.
func serverFlags() []cli.Flag {
	return append([]cli.Flag{
		&cli.StringFlag{Name: "data", Usage: "`DIR` for all data", Value: "./belfry-data"},
	}, addressFlags()...)
}

// addressFlags are the serverFlags without --data.
func addressFlags() []cli.Flag {
	return append([]cli.Flag{
		&cli.StringFlag{Name: "nats-addr", Usage: "`ADDRESS` for NATS, where clients connect", Value: "127.0.0.1:4222"},
		&cli.StringFlag{Name: "http-addr", Usage: "`ADDRESS` for HTTP: health, metrics, status", Value: connection.DefaultHTTPAddr},
		&cli.StringFlag{Name: "raft-addr", Usage: "`ADDRESS` for Raft, where other nodes connect", Value: "127.0.0.1:7420"},
		cmdkit.TextFlag("url", "the `ADDRESS` of the web page as people type it, for links in messages (default: that of --http-addr)"),
		cmdkit.TextFlag("advertise", "`HOST` at which others reach this node, also through a proxy; a member of a cluster needs it if it listens on 0.0.0.0"),
		cmdkit.BoolFlag("login", "close this Belfry, so that every caller needs a token: make cluster.key in the data directory if it has none"),
		cmdkit.BoolFlag("insecure", "stay open and unencrypted on addresses that other machines can reach; everyone who connects may then do everything"),
		cmdkit.TextFlag("tls-cert", "PEM `FILE` with the certificate for addresses that others can reach; it is read again when it changes (default: Belfry's own)"),
		cmdkit.TextFlag("tls-key", "PEM `FILE` with the private key of --tls-cert"),
		pythonProgram(), sandboxLevel(), slots(), idleWorkers(),
		cmdkit.BoolFlag("no-exec", "start no executor in this process; see belfry exec"),
		envFile(), secretsFile(), grace(), verifyMemory(),
		logLevel(), logFormat(),
	}, slices.Concat(sandboxPathFlags(), packageFlags(), oidcFlags())...)
}

// nodeConfig reads the flags of a node. member is nil for belfry up.
func nodeConfig(s *cmdkit.Session, log *slog.Logger, command, dir string, member *node.ClusterConfig) (node.Config, error) {
	line := s.Line
	flags := line.Flags
	env, secrets, err := functionEnv(flags, log)
	if err != nil {
		return node.Config{}, err
	}
	grace, err := line.Duration("grace")
	if err != nil {
		return node.Config{}, err
	}
	memory, err := readVerifyMemory(flags.String("verify-memory"))
	if err != nil {
		return node.Config{}, err
	}
	read, write, err := sandboxPaths(flags, dir, flags.String("env-file"), flags.String("secrets-file"), flags.String("nats-creds"), flags.String("oidc-secret-file"), flags.String("tls-key"), flags.String(packagePasswordFlag))
	if err != nil {
		return node.Config{}, err
	}
	packages, err := packageConfig(flags)
	if err != nil {
		return node.Config{}, err
	}
	oidc, err := oidcConfig(flags)
	if err != nil {
		return node.Config{}, err
	}
	idle, err := readIdleWorkers(line)
	if err != nil {
		return node.Config{}, err
	}
	cfg := node.Config{
		DataDir:   dir,
		Prefix:    flags.String("prefix"),
		NATSAddr:  flags.String("nats-addr"),
		HTTPAddr:  flags.String("http-addr"),
		RaftAddr:  flags.String("raft-addr"),
		Advertise: flags.String("advertise"), URL: flags.String("url"),
		Python:  flags.String("python"),
		Sandbox: flags.String("sandbox"),
		Slots:   flags.Int("slots"),
		Grace:   grace,
		NoGrace: grace == 0,
		NoExec:  flags.Bool("no-exec"),
		Cluster: member,
		Version: s.Version,
		Logger:  log,

		Login: flags.Bool("login"), Insecure: flags.Bool("insecure"), OIDC: oidc,
		TLSCert: flags.String("tls-cert"), TLSKey: flags.String("tls-key"),
		Judge: judgeCommand, VerifyMemory: memory,
		FunctionEnv: env, FunctionSecrets: secrets, ReadVariables: rereadVariables(flags, log),
		Read: read, Write: write, Packages: packages, IdleConnected: idle,
	}
	if err := cfg.WithDefaults().Validate(); err != nil {
		return cfg, cmderr.Usagef("%v: see belfry %s --help", err, command)
	}
	return cfg, nil
}
