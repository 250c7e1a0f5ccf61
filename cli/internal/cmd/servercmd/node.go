//go:build !windows

package servercmd

import (
	"context"
	"log/slog"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/node"
)

func nodeCommand() cmdkit.Command {
	return cmdkit.Command{
		Name: "node", Usage: "run a member of a cluster in this process, until interrupted",
		Example: `belfry node --name n1 --data /var/lib/belfry --bootstrap-expect 3 \
  --join 10.0.0.1:7420,10.0.0.2:7420,10.0.0.3:7420 \
  --nats-addr 10.0.0.1:4222 --http-addr 10.0.0.1:8420 --raft-addr 10.0.0.1:7420 --cluster-addr 10.0.0.1:6222

A node by itself, on a NATS of your own:
belfry node --name n1 --data /var/lib/belfry --bootstrap-expect 1 --nats nats://nats-1:4222,nats://nats-2:4222 --nats-creds belfry.creds`,
		Unbound: append(append(serverFlags(), memberFlags()...),
			// These flags hide the global ones. BELFRY_NATS says which node a client
			// asks, and must not decide where a node keeps its log.
			cmdkit.TextFlag("nats", "`URL` of a NATS of your own, instead of a server in each node; BELFRY_NATS is ignored"),
			cmdkit.TextFlag("nats-creds", "`FILE` with credentials for that NATS; BELFRY_NATS_CREDS is ignored"),
			cmdkit.IntFlag("nats-replicas", "`N` replicas of each stream on that NATS: 1, 3 or 5; 0 for 3 on a cluster and 1 on a single server", "0"),
			cmdkit.TextFlag("restore", "begin the new cluster with the backup in `FILE`; give it to one node only"),
			cmdkit.BoolFlag("adopt", "begin the new cluster with the streams that lost nodes have left on --nats; give it to one node only"),
		),
		Required: []string{"name"},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			hangups := catchHangups()
			member := readMember(s.Line.Flags)
			var err error
			if member.External, err = readExternal(s.Line.Flags); err != nil {
				return err
			}
			member.Adopt = s.Line.Flags.Bool("adopt")
			return withLog(s, func(log *slog.Logger) error {
				cfg, err := nodeConfig(s, log, "node", s.Line.Flags.String("data"), member)
				if err != nil {
					return err
				}
				if s.Line.Flags.IsSet("restore") {
					if cfg.Restore, err = openBackup(s, s.Line.Flags.String("restore")); err != nil {
						return cmderr.Usagef("%v; a node that was restored already starts without --restore", err)
					}
				}
				return runNode(ctx, s.Term.Out, cfg, hangups)
			})
		},
	}
}

// memberFlags are the flags for clusters.
func memberFlags() []cli.Flag {
	return []cli.Flag{
		cmdkit.TextFlag("name", "`NAME` of the node; never use the name of another node again"),
		&cli.StringFlag{Name: "cluster-addr", Usage: "`ADDRESS` for connections between the nodes' NATS servers", Value: "127.0.0.1:6222"},
		cmdkit.TextFlag("join", "Raft `ADDRESSES` of members, separated by commas; the node's own may be among them"),
		cmdkit.IntFlag("bootstrap-expect", "form a new cluster of `N` nodes as soon as they have found each other: 3 or 5, or 1 with --nats; 0 joins an existing cluster", "0"),
	}
}

// readMember reads the memberFlags.
func readMember(flags *cli.Context) *node.ClusterConfig {
	return &node.ClusterConfig{
		Name: flags.String("name"), Addr: flags.String("cluster-addr"),
		Join:   strings.FieldsFunc(flags.String("join"), func(r rune) bool { return r == ',' || r == ' ' }),
		Expect: flags.Int("bootstrap-expect"),
	}
}

// ClusterInit is belfry cluster init.
func ClusterInit() cmdkit.Command {
	return cmdkit.Command{
		Name: "init", Usage: "turn the node of belfry up into the first node of a new cluster, with all its data, and run it",
		Example: `belfry cluster init --from /var/lib/belfry --name n1 --bootstrap-expect 3 \
  --join 10.0.0.1:7420,10.0.0.2:7420,10.0.0.3:7420 \
  --nats-addr 10.0.0.1:4222 --http-addr 10.0.0.1:8420 --raft-addr 10.0.0.1:7420 --cluster-addr 10.0.0.1:6222`,
		Unbound: append(append([]cli.Flag{
			cmdkit.TextFlag("from", "data `DIR` of belfry up, which must be stopped; the new node uses it"),
		}, addressFlags()...), memberFlags()...),
		Required: []string{"from", "name", "join", "bootstrap-expect"},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			hangups := catchHangups()
			return withLog(s, func(log *slog.Logger) error {
				cfg, err := nodeConfig(s, log, "cluster init", s.Line.Flags.String("from"), readMember(s.Line.Flags))
				if err != nil {
					return err
				}
				if cfg.Cluster.Expect == 0 {
					return cmderr.Usagef("init starts a new cluster: give --bootstrap-expect 3 or 5, see belfry cluster init --help")
				}
				if cfg.Restore, err = node.InitCluster(ctx, cfg); ctx.Err() != nil {
					return nil // the next init continues
				} else if err != nil {
					return err
				}
				return runNode(ctx, s.Term.Out, cfg, hangups)
			})
		},
	}
}

// readExternal reads the flags of an external NATS, and returns nil if there is none.
func readExternal(flags *cli.Context) (*node.ExternalConfig, error) {
	url := flags.String("nats")
	for _, flag := range []string{"nats-creds", "nats-replicas"} {
		if url == "" && flags.IsSet(flag) {
			return nil, cmderr.Usagef("--%s needs a NATS of your own: name it with --nats after node, see belfry node --help", flag)
		}
	}
	for _, flag := range []string{"nats-addr", "cluster-addr"} {
		if url != "" && flags.IsSet(flag) {
			return nil, cmderr.Usagef("--%s and --nats are both given: keep one, because with --nats the node runs no NATS server", flag)
		}
	}
	if url == "" {
		return nil, nil //nolint:nilnil // no external NATS
	}
	return &node.ExternalConfig{URL: url, Creds: flags.String("nats-creds"), Replicas: flags.Int("nats-replicas")}, nil
}
