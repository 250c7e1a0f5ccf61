package server

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/blocks"
	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/storage/backup"
	"github.com/belfryhq/belfry/node/storage/datadir"
)

// InitCluster makes the data directory of a stopped single node that of the member that cfg describes. It returns the backup
// for the member's Config.Restore. Unlike after other restores, the cluster is the same Belfry: it keeps the id of the stream
// and the secret of executors, and holds nothing. InitCluster may be interrupted, and is then called again.
func InitCluster(ctx context.Context, cfg Config) (_ *backup.File, err error) {
	cfg = cfg.WithDefaults()
	dir, err := datadir.OpenExisting(cfg.DataDir, "--from")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, dir.Close()) }()
	if _, err := cfg.clusterKey(dir); err != nil { // while the single node can still start
		return nil, err
	}
	path := dir.Join(datadir.Former, "backup.tar")
	_, noBackup := os.Stat(path)
	switch is := dir.Identity; {
	case is.PrefixOrDefault() != cfg.Prefix:
		return nil, fmt.Errorf("data directory %s belongs to a Belfry with --prefix %s, not %s: give that", dir.Path, is.PrefixOrDefault(), cfg.Prefix)
	case is.Restoring != "" && noBackup != nil:
		return nil, dir.Unfinished()
	case is.Restoring != "":
	case is.Mode == datadir.Clustered:
		return nil, fmt.Errorf("data directory %s is that of node %s of a cluster already: start it with \"belfry node --data %s\"", dir.Path, is.Node, dir.Path)
	default:
		if err := saveFormer(ctx, cfg, dir, path); err != nil {
			return nil, errors.Join(err, dir.RemoveFormer())
		}
	}
	file, err := backup.Open(path)
	if err != nil {
		return nil, err
	}
	if err := checkFormer(ctx, dir.Join(datadir.Former), file.Manifest); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	if dir.Identity.Mode == datadir.Clustered {
		return file, nil
	}
	member := cfg.identity()
	member.Origin, member.Restoring = file.Sum, file.Manifest.Stream
	if err := dir.BecomeMember(member); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	cfg.Logger.Info("the single node is becoming a member of the cluster; its old files are kept", "in", dir.Join(datadir.Former))
	return file, nil
}

// checkFormer returns an error if the operator has given up, and has started the kept single node. The backup lacks what
// that has done since.
func checkFormer(ctx context.Context, path string, saved backup.Manifest) error {
	found, _ := blocks.Check(ctx, broker.StreamDir((&datadir.Dir{Path: path}).Store(), eventlog.Prefix(saved.Prefix).Stream()))
	if found.LastSeq > saved.LastSeq {
		return fmt.Errorf("the single node in %s has run since this init began: start again with --from %[1]s, and with empty directories for the other nodes", path)
	}
	return nil
}

// saveFormer backs the single node up. It can still start afterwards.
func saveFormer(ctx context.Context, cfg Config, dir *datadir.Dir, path string) error {
	cfg.Logger.Info("backing up the single node")
	if _, err := credential.Make(dir.Join(credential.File)); err != nil { // a node that never listened has none
		return err
	}
	if err := dir.PrepareFormer(); err != nil {
		return err
	}
	source := backup.Stopped{Dir: dir, Store: dir.Store(), Logger: cfg.Logger}
	_, err := backup.WriteFile(ctx, backup.Config{Source: source.Save, Prefix: cfg.Prefix, Version: cfg.Version}, path)
	return err
}
