//go:build !windows

package servercmd

import (
	"context"
	"log/slog"
	"os"
	"slices"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/connection"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/node/server"
)

type upOptions struct {
	server serverOptions
	hold   bool
}

// Up is belfry up.
func Up() cmdkit.Command {
	var opts upOptions
	return cmdkit.Command{
		Name: "up", Usage: "run all of Belfry in this process, until interrupted",
		Example: "belfry up --data /var/lib/belfry\nbelfry up --app shop.celery --python .venv/bin/python",
		Flags: slices.Concat(
			bind.Flags{opts.server.dataFlag()},
			opts.server.flags(),
			bind.Flags{bind.Bool(&opts.hold, "hold", "start in recovery mode, which runs nothing until belfry cluster resume; use it for an older copy of a data directory")},
		).Record(&opts.server.given),
		Run: opts.run,
	}
}

func (o *upOptions) run(ctx context.Context, s *cmdkit.Session) error {
	hangups := catchHangups()
	log, closeLog, err := o.server.log.open(s.Term.Errs)
	if err != nil {
		return err
	}
	defer closeLog()

	cfg, err := o.server.config(s, log, nil, s.Conn.Options.Creds)
	if err != nil {
		return err
	}

	cfg.Hold = o.hold
	return runNode(ctx, s.Term.Out, cfg, hangups, newNotifier(log))
}

// serverOptions are what up, node and cluster init share.
type serverOptions struct {
	cfg           server.Config // the fields that are just a flag
	natsAddrGiven bool
	graceGiven    bool
	given         []bind.Given

	backups backupOptions
	workers workerOptions
	runtime runtimeOptions
	oidc    oidcOptions
	log     logOptions
}

func (o *serverOptions) dataFlag() bind.Flag {
	return bind.String(&o.cfg.DataDir, "data", "`DIR` for all data").Default("./belfry-data")
}

// flags returns all flags but the dataFlag, for which cluster init has another name.
func (o *serverOptions) flags() bind.Flags {
	listeners := bind.Flags{
		bind.String(&o.cfg.NATSAddr, "nats-addr", "`ADDRESS` for NATS, where clients connect").Default("127.0.0.1:4222").Given(&o.natsAddrGiven),
		bind.String(&o.cfg.HTTPAddr, "http-addr", "`ADDRESS` for HTTP: the web UI, the API, health checks and metrics").Default(connection.DefaultHTTPAddr),
		bind.String(&o.cfg.RaftAddr, "raft-addr", "`ADDRESS` for Raft, where other nodes connect").Default("127.0.0.1:7420"),
		bind.String(&o.cfg.URL, "url", "the `ADDRESS` of the web UI as people type it, without a path, for links in notifications (default: that of --http-addr)"),
		bind.String(&o.cfg.Advertise, "advertise", "`HOST` at which the other members reach this one node; a member needs it if it listens on 0.0.0.0"),
		bind.Lists(&o.cfg.AllowedHosts, "allowed-host", "an additional `HOST` name for HTTP and Belfry's own certificate, such as belfry.prod.svc; repeat it, or use commas"),
		bind.Lists(&o.cfg.TrustedProxies, "trusted-proxy",
			"IP `ADDRESS` or network of a reverse proxy, such as 10.0.0.0/24: logs then name the caller in its X-Forwarded-For; it grants nothing; repeat it, or use commas"),
		bind.Bool(&o.cfg.Login, "login", "enable authentication, so that every caller needs a token; this creates cluster.key in the data directory if it is missing"),
		bind.Bool(&o.cfg.AllowLocalUsers, "allow-local-users", "with authentication off, give every user of this machine full access (default on Linux: only the node's own user, root and functions)"),
		bind.String(&o.cfg.ClusterKey, "cluster-key", "read the cluster key from `FILE`, such as a mounted secret (default: cluster.key in the data directory)"),
		bind.String(&o.cfg.ExecutorsKey, "executors-key", "read the key of executors from `FILE`; give all nodes the same one (default: the nodes make one)"),
		bind.String(&o.cfg.SecretsKey, "secrets-key", "read the key of stored secrets from `FILE`; give all nodes the same one (default: secrets.key in the data directory)"),
		bind.Bool(&o.cfg.Insecure, "insecure", "allow authentication and encryption to be off on addresses that other machines can reach; anyone who connects then has full access"),
		bind.String(&o.cfg.TLSCert, "tls-cert", "PEM `FILE` with the certificate for addresses that others can reach; it is read again when it changes (default: Belfry's own)"),
		bind.String(&o.cfg.TLSKey, "tls-key", "PEM `FILE` with the private key of --tls-cert"),
	}

	return slices.Concat(
		listeners, appFlags(&o.cfg.App), o.runtime.pythonFlags(), o.workers.flags(),
		bind.Flags{bind.Bool(&o.cfg.NoExec, "no-exec", "start no executor in this process; see belfry exec")},
		o.runtime.variables.Flags(),
		bind.Flags{graceFlag(&o.cfg.Grace).Given(&o.graceGiven), executorTimeoutFlag(&o.cfg), verifyMemoryFlag(&o.cfg.VerifyMemory)},
		o.backups.flags(&o.cfg), fileFlags(&o.cfg),
		o.log.flags(), bind.Flags{o.log.outputFlag()}, o.runtime.paths.flags(), o.runtime.packages.flags(), o.oidc.flags(),
	)
}

// config reads the files that the options name, and checks the result. member is nil for belfry up.
// natsCreds is a further file that functions must not reach.
func (o *serverOptions) config(s *cmdkit.Session, log *slog.Logger, member *server.ClusterConfig, natsCreds string) (server.Config, error) {
	cfg := o.cfg
	if err := o.backups.check(cfg); err != nil {
		return cfg, err
	}

	o.runtime.anchorApp(&cfg.App)
	runtime, err := o.runtime.config(log, cfg.DataDir, cfg.BackupDir, natsCreds, o.oidc.secretFile.Path, cfg.TLSKey, cfg.ClusterKey, cfg.ExecutorsKey, cfg.SecretsKey)
	if err != nil {
		return cfg, err
	}
	cfg.OIDC, err = o.oidc.config()
	if err != nil {
		return cfg, err
	}

	cfg.Prefix = s.Conn.Options.Prefix
	cfg.Cluster = member
	cfg.Flags = describeFlags(o.given)
	cfg.Version = s.Version
	cfg.Logger = log
	cfg.RunObserver = o.log.observer
	cfg.Judge = judgeCommand
	if os.Getenv("BELFRY_TEST_QUICK_CUTS") != "" { // tests cannot wait ten minutes for their history to be pruned
		cfg.CutGrace = 2 * time.Second
	}

	cfg.Slots = o.workers.slots
	cfg.IdleConnected = o.workers.idleConnected()
	cfg.Grace = graceFor(cfg.App, cfg.Grace, o.graceGiven)
	cfg.NoGrace = cfg.Grace == 0

	cfg.Python = runtime.Python
	cfg.Sandbox = string(runtime.Sandbox)
	cfg.Read = runtime.Read
	cfg.Write = runtime.Write
	cfg.Protected = runtime.Protected
	cfg.Packages = runtime.Packages
	cfg.FunctionEnv = runtime.Env
	cfg.FunctionSecrets = runtime.Secrets
	cfg.MixedSecrets = runtime.MixedSecrets
	cfg.ReadVariables = rereadVariables(o.runtime.variables, log)

	if err := cfg.WithDefaults().Validate(); err != nil {
		return cfg, input.Usagef("%v: see %s --help", err, s.Command)
	}
	return cfg, nil
}
