package grow

import (
	"context"
	"errors"

	"github.com/belfryhq/belfry/node"
)

// Init turns cfg.DataDir, the directory of a stopped single node, into that of the member that cfg describes. The other
// members start as usual, and wait for its events. When Init returns, the member can start with the same cfg.
// The files of the single node stay in datadir.Former. After an interruption, call Init again.
//
// Deprecated: use node.InitCluster, and start the member with its result as Config.Restore.
func Init(ctx context.Context, cfg node.Config) error {
	if err := validate(cfg.WithDefaults()); err != nil {
		return err
	}

	backup, err := node.InitCluster(ctx, cfg)
	if err != nil {
		return err
	}
	defer backup.Close() //nolint:errcheck // it is only read

	cfg.Restore = backup
	cfg.NoExec = true
	member, err := node.New(cfg)
	if err != nil {
		return err
	}

	err = member.Start(ctx)
	return errors.Join(err, member.Stop(context.WithoutCancel(ctx)))
}

func validate(cfg node.Config) error {
	switch {
	case cfg.Cluster == nil || cfg.DontListen:
		return errors.New("the node becomes a member of a cluster: set Config.Cluster, and let it listen")
	case cfg.Cluster.External != nil:
		return errors.New("the new cluster uses its embedded NATS: leave the external NATS out")
	case cfg.Cluster.Expect == 0:
		return errors.New("the node begins a new cluster: give --bootstrap-expect")
	}
	return cfg.Validate()
}
