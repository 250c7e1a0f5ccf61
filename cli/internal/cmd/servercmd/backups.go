//go:build !windows

package servercmd

import (
	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/node/server"
)

// backupOptions are the flags of scheduled backups.
type backupOptions struct {
	dirGiven, everyGiven, keepGiven bool
}

func (o *backupOptions) flags(cfg *server.Config) bind.Flags {
	return bind.Flags{
		bind.String(&cfg.BackupDir, "backup-dir", "write scheduled backups to `DIR`, and check each one (default: no scheduled backups)").
			Env("BELFRY_BACKUP_DIR").Given(&o.dirGiven),
		bind.Duration(&cfg.BackupEvery, "backup-every", "`DURATION` between two scheduled backups").Default("24h").Given(&o.everyGiven),
		bind.Int(&cfg.BackupKeep, "backup-keep", "keep the last `N` scheduled backups of this node").DefaultText("7").Given(&o.keepGiven),
	}
}

// check refuses flags without effect, and zeros, which server.Config would replace with its defaults.
func (o *backupOptions) check(cfg server.Config) error {
	switch {
	case (o.everyGiven || o.keepGiven) && !o.dirGiven:
		return input.Usagef("--backup-every and --backup-keep need a directory: name it with --backup-dir")
	case o.everyGiven && cfg.BackupEvery == 0:
		return input.Usagef("--backup-every 0s is too short: use a duration such as 6h, or leave --backup-dir out")
	case o.keepGiven && cfg.BackupKeep == 0:
		return input.Usagef("--backup-keep 0 would keep no backup: use 1 or more")
	}
	return nil
}
