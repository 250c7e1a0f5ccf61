//go:build !windows

package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"slices"
	"syscall"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/node"
)

// stopTimeout bounds a clean stop, besides the grace for runs. The next start completes the rest from the log.
const stopTimeout = 30 * time.Second

// server is a *node.Node or a *process.Process.
type server interface {
	Start(context.Context) error
	Ready() string
	Reload() error
	Done() <-chan struct{}
	Err() error
	Stop(context.Context) error
}

// serverVerbs are the commands that run a node or an executor.
func serverVerbs() []verb { return []verb{upVerb(), nodeVerb(), execVerb(), restoreVerb()} }

func upVerb() verb {
	return verb{
		name: "up", usage: "run all of Belfry in this process, until interrupted",
		example: "belfry up --data /var/lib/belfry",
		flags:   append(serverFlags(), boolFlag("hold", "run nothing until belfry cluster resume: for an older copy of a data directory")),
		do: func(ctx context.Context, s *session) error {
			hangups := catchHangups()
			return withLog(s, func(log *slog.Logger) error {
				cfg, err := nodeConfig(s.line, log, "up", s.line.flags.String("data"), nil)
				if err != nil {
					return err
				}
				cfg.Hold = s.line.flags.Bool("hold")
				return runNode(ctx, s.term.out, cfg, hangups)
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
		&cli.StringFlag{Name: "http-addr", Usage: "`ADDRESS` for HTTP: health, metrics, status", Value: defaultHTTPAddr},
		&cli.StringFlag{Name: "raft-addr", Usage: "`ADDRESS` for Raft, where other nodes connect", Value: "127.0.0.1:7420"},
		textFlag("url", "the `ADDRESS` of the web page as people type it, for links in messages (default: that of --http-addr)"),
		textFlag("advertise", "`HOST` at which others reach this node, also through a proxy; a member of a cluster needs it if it listens on 0.0.0.0"),
		boolFlag("login", "close this Belfry, so that every caller needs a token: make cluster.key in the data directory if it has none"),
		boolFlag("insecure", "stay open and unencrypted on addresses that other machines can reach; everyone who connects may then do everything"),
		textFlag("tls-cert", "PEM `FILE` with the certificate for addresses that others can reach; it is read again when it changes (default: Belfry's own)"),
		textFlag("tls-key", "PEM `FILE` with the private key of --tls-cert"),
		pythonProgram(), sandboxLevel(), slots(), idleWorkers(),
		boolFlag("no-exec", "start no executor in this process; see belfry exec"),
		envFile(), secretsFile(), grace(), verifyMemory(),
		logLevel(), logFormat(),
	}, slices.Concat(sandboxPathFlags(), packageFlags(), oidcFlags())...)
}

// nodeConfig reads the flags of a node. member is nil for belfry up.
func nodeConfig(line *commandLine, log *slog.Logger, command, dir string, member *node.ClusterConfig) (node.Config, error) {
	flags := line.flags
	env, secrets, err := functionEnv(flags, log)
	if err != nil {
		return node.Config{}, err
	}
	grace, err := line.duration("grace")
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
		Version: version(),
		Logger:  log,

		Login: flags.Bool("login"), Insecure: flags.Bool("insecure"), OIDC: oidc,
		TLSCert: flags.String("tls-cert"), TLSKey: flags.String("tls-key"),
		Judge: judgeCommand, VerifyMemory: memory,
		FunctionEnv: env, FunctionSecrets: secrets, ReadVariables: rereadVariables(flags, log),
		Read: read, Write: write, Packages: packages, IdleConnected: idle,
	}
	if err := cfg.WithDefaults().Validate(); err != nil {
		return cfg, usagef("%v: see belfry %s --help", err, command)
	}
	return cfg, nil
}

// runNode runs a node until ctx ends.
func runNode(ctx context.Context, out io.Writer, cfg node.Config, hangups <-chan os.Signal) error {
	n, err := node.New(cfg)
	if err != nil {
		return usagef("%v", err)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go releaseMemory(ctx)
	return serve(ctx, out, cfg.Logger, n, stopTimeout+cfg.Grace, hangups)
}

// serve runs a server until ctx ends or it stops by itself. It prints "ready …" when the
// server is ready. timeout bounds a clean stop.
func serve(ctx context.Context, out io.Writer, log *slog.Logger, n server, timeout time.Duration, hangups <-chan os.Signal) error {
	reloading, stopReloading := context.WithCancel(ctx)
	defer stopReloading()
	go reloadOn(reloading, hangups, n)

	stop := func() error {
		stopping, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
		defer cancel()
		return n.Stop(stopping)
	}
	if err := n.Start(ctx); err != nil {
		if ctx.Err() != nil {
			return stop() // interrupted before it was ready
		}
		return errors.Join(lasting(err), stop())
	}
	sayReady(out, log, n)
	select {
	case <-ctx.Done():
		return stop()
	case <-n.Done():
		return errors.Join(n.Err(), stop())
	}
}

// lasting turns an error that every further start would have into one of the command line: a program that cannot be
// Python, a place that this user cannot write to, or data of another node or a later version. Its exit status tells
// service managers not to start Belfry again.
func lasting(err error) error {
	_, setting := errors.AsType[*python.SettingError](err)
	_, directory := errors.AsType[*node.LastingError](err)
	if setting || directory || slices.ContainsFunc([]error{fs.ErrPermission, syscall.EROFS, syscall.ENOTDIR, eventlog.ErrNewer}, func(lasts error) bool { return errors.Is(err, lasts) }) {
		return usagef("%v", err)
	}
	return err
}

// readyMax bounds the wait for the reader of standard output.
const readyMax = time.Second

// sayReady prints the line "ready …". If standard output is full, or its reader has ended or
// hangs, the server goes on.
func sayReady(out io.Writer, log *slog.Logger, n server) {
	said := make(chan error, 1)
	go func() {
		_, err := fmt.Fprintln(out, "ready", n.Ready())
		said <- err
	}()
	var err error
	select {
	case err = <-said:
	case <-time.After(readyMax):
		err = errors.New("its reader hangs")
	}
	if err != nil {
		log.Warn("cannot print the line \"ready\" to standard output: the server goes on", "error", err)
	}
}
