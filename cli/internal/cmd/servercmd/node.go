//go:build !windows

package servercmd

import (
	"context"
	"errors"
	"slices"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/node/server"
	"github.com/belfryhq/belfry/node/storage/backup"
)

type nodeOptions struct {
	server     serverOptions
	member     memberOptions
	backupPath *string

	external      server.ExternalConfig
	credsGiven    bool
	replicasGiven bool
}

// Node is belfry node.
func Node() cmdkit.Command {
	var opts nodeOptions
	return cmdkit.Command{
		Name: "node", Usage: "run a member of a cluster in this process, until interrupted",
		Example: `belfry node --name n1 --data /var/lib/belfry --bootstrap-expect 3 \
  --join 10.0.0.1:7420,10.0.0.2:7420,10.0.0.3:7420 \
  --nats-addr 10.0.0.1:4222 --http-addr 10.0.0.1:8420 --raft-addr 10.0.0.1:7420 --cluster-addr 10.0.0.1:6222

# A single node on an external NATS:
belfry node --name n1 --data /var/lib/belfry --bootstrap-expect 1 --nats nats://nats-1:4222,nats://nats-2:4222 --nats-creds belfry.creds`,
		Flags: slices.Concat(bind.Flags{opts.server.dataFlag()}, opts.server.flags(), opts.member.flags(false), bind.Flags{
			// These flags hide the global ones. BELFRY_NATS says which node a client
			// asks, and must not decide where a node keeps its log.
			bind.String(&opts.external.URL, "nats", "`URL` of an external NATS, instead of a server in each node; BELFRY_NATS is ignored"),
			bind.String(&opts.external.Creds, "nats-creds", "`FILE` with credentials for that NATS; BELFRY_NATS_CREDS is ignored").Given(&opts.credsGiven),
			bind.Int(&opts.external.Replicas, "nats-replicas", "`N` replicas of each stream on that NATS: 1, 3 or 5; 0 for 3 on a cluster and 1 on a single server").
				DefaultText("0").Given(&opts.replicasGiven),
			bind.OptionalString(&opts.backupPath, "restore", "start the new cluster from the backup in `FILE`; give it to one node only, or add --restore-on"),
			bind.String(&opts.member.cfg.RestoreOn, "restore-on", "only the node with this `NAME` restores, and only when a new cluster forms; so all nodes can keep the same --restore"),
			bind.Bool(&opts.member.cfg.ReplaceLost, "replace-lost", "on an empty directory, replace the member of this --name: join as NAME-gen2, and have the cluster remove the lost member"),
			bind.Bool(&opts.member.cfg.Adopt, "adopt", "start the new cluster from the streams that lost nodes have left on --nats; give it to one node only"),
		}).Record(&opts.server.given),
		Run: opts.run,
	}
}

func (o *nodeOptions) run(ctx context.Context, s *cmdkit.Session) error {
	hangups := catchHangups()
	if err := o.checkNATS(); err != nil {
		return err
	}

	log, closeLog, err := o.server.log.open(s.Term.Errs)
	if err != nil {
		return err
	}
	defer closeLog()

	systemd := newNotifier(log)
	defer systemd.waitsForCluster(false)

	member := o.member.cfg
	if o.external.URL != "" {
		member.External = &o.external
	}
	cfg, err := o.server.config(s, log, &member, o.external.Creds)
	if err != nil {
		return err
	}

	systemd.waitsForCluster(member.RestoreOn != "") // the operator may bring the backup after the start
	cfg.Restore, err = o.backup(ctx, s, cfg)
	systemd.waitsForCluster(false)
	if ctx.Err() != nil {
		return nil // interrupted while it waited for the backup
	}
	if err != nil {
		return err
	}

	for {
		err := runNode(ctx, s.Term.Out, cfg, hangups, systemd)
		if !errors.Is(err, server.ErrRenamed) {
			return err
		}

		if cfg.Restore != nil {
			_ = cfg.Restore.Close() // it was only read
			cfg.Restore = nil
		}
	}
}

// backup returns the backup that this start restores, or nil.
func (o *nodeOptions) backup(ctx context.Context, s *cmdkit.Session, cfg server.Config) (*backup.File, error) {
	isShared := cfg.Cluster.RestoreOn != ""
	switch {
	case isShared && (o.backupPath == nil || *o.backupPath == "-" || *o.backupPath == ""):
		return nil, input.Usagef("--restore-on needs the file of a backup: name it with --restore")
	case isShared:
		file, err := server.AwaitBackup(ctx, cfg, *o.backupPath)
		return file, lasting(err)
	case o.backupPath == nil:
		return nil, nil
	}

	file, err := openBackup(ctx, s, *o.backupPath)
	if err != nil {
		return nil, input.Usagef("%v; a node that was restored already starts without --restore", err)
	}
	return file, nil
}

// checkNATS refuses a mix of the flags for an external NATS and for the embedded one.
func (o *nodeOptions) checkNATS() error {
	const (
		needsExternal = "%s needs an external NATS: name it with --nats after node, see belfry node --help"
		needsEmbedded = "%s and --nats are both given: keep one, because with --nats the node runs no NATS server"
	)

	isExternal := o.external.URL != ""
	switch {
	case !isExternal && o.credsGiven:
		return input.Usagef(needsExternal, "--nats-creds")
	case !isExternal && o.replicasGiven:
		return input.Usagef(needsExternal, "--nats-replicas")
	case isExternal && o.server.natsAddrGiven:
		return input.Usagef(needsEmbedded, "--nats-addr")
	case isExternal && o.member.addrGiven:
		return input.Usagef(needsEmbedded, "--cluster-addr")
	}
	return nil
}

// memberOptions place a node in a cluster.
type memberOptions struct {
	cfg       server.ClusterConfig
	addrGiven bool
}

// flags returns the flags of a member. With mustBootstrap, those that form a new cluster are required.
func (o *memberOptions) flags(mustBootstrap bool) bind.Flags {
	join := bind.List(&o.cfg.Join, "join", "Raft `ADDRESSES` of members, separated by commas; the node's own may be among them")
	expect := bind.Int(&o.cfg.Expect, "bootstrap-expect",
		"form a new cluster of `N` nodes as soon as they have found each other: 3 or 5, or 1 with --nats; 0 joins an existing cluster").DefaultText("0")
	if mustBootstrap {
		join = join.Required()
		expect = expect.Required()
	}

	return bind.Flags{
		bind.String(&o.cfg.Name, "name", "`NAME` of the node; never use the name of another node again, except with --replace-lost").Required(),
		bind.String(&o.cfg.Addr, "cluster-addr", "`ADDRESS` for connections between the nodes' NATS servers").Default("127.0.0.1:6222").Given(&o.addrGiven),
		join,
		expect,
	}
}

type initOptions struct {
	server serverOptions
	member memberOptions
}

// ClusterInit is belfry cluster init.
func ClusterInit() cmdkit.Command {
	var opts initOptions
	return cmdkit.Command{
		Name: "init", Usage: "turn the node of belfry up into the first node of a new cluster, with all its data, and run it",
		Example: `belfry cluster init --from /var/lib/belfry --name n1 --bootstrap-expect 3 \
  --join 10.0.0.1:7420,10.0.0.2:7420,10.0.0.3:7420 \
  --nats-addr 10.0.0.1:4222 --http-addr 10.0.0.1:8420 --raft-addr 10.0.0.1:7420 --cluster-addr 10.0.0.1:6222`,
		Flags: slices.Concat(
			bind.Flags{bind.String(&opts.server.cfg.DataDir, "from", "data `DIR` of belfry up, which must be stopped; the new node uses it").Required()},
			opts.server.flags(), opts.member.flags(true),
		).Record(&opts.server.given),
		Run: opts.run,
	}
}

func (o *initOptions) run(ctx context.Context, s *cmdkit.Session) error {
	hangups := catchHangups()
	log, closeLog, err := o.server.log.open(s.Term.Errs)
	if err != nil {
		return err
	}
	defer closeLog()

	systemd := newNotifier(log)
	defer systemd.waitsForCluster(false)

	cfg, err := o.server.config(s, log, &o.member.cfg, s.Conn.Options.Creds)
	if err != nil {
		return err
	}
	if cfg.Cluster.Expect == 0 {
		return input.Usagef("init starts a new cluster: give --bootstrap-expect 3 or 5, see belfry cluster init --help")
	}

	cfg.Restore, err = server.InitCluster(ctx, cfg)
	if ctx.Err() != nil {
		return nil // the next init continues
	}
	if err != nil {
		return err
	}

	return runNode(ctx, s.Term.Out, cfg, hangups, systemd)
}
