package server

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/service/output"
	"github.com/belfryhq/belfry/node/storage/backup"
	"github.com/belfryhq/belfry/node/storage/disk"
)

const (
	// backupEveryMin is the resolution of the time in a backup's name.
	backupEveryMin = time.Second
	// backupKeepMax bounds the list of backups, which the node rewrites for each one.
	backupKeepMax = 10_000
	// backupWait bounds the wait for the streams before a backup, and for a backup at a stop. Its disk may hang.
	backupWait = 2 * time.Second
	// installationChars is how much of the event stream's id is in a backup's name. The end of an id is random.
	installationChars = 6
)

func (c Config) validateBackups() error {
	switch {
	case c.BackupDir == "":
		return nil
	case c.BackupEvery < backupEveryMin:
		return fmt.Errorf("--backup-every %s is too short: use %s or more", c.BackupEvery, backupEveryMin)
	case c.BackupKeep < 1 || c.BackupKeep > backupKeepMax:
		return fmt.Errorf("--backup-keep %d: use 1 to %d", c.BackupKeep, backupKeepMax)
	case strings.Contains(c.BackupDir, "://"):
		return fmt.Errorf("--backup-dir is a URL: name a directory on this machine, and copy its files as %q shows", "belfry docs backup")
	}

	backups := resolvedDir(c.BackupDir)
	data := resolvedDir(c.DataDir)
	switch {
	case strings.HasPrefix(backups, data):
		return fmt.Errorf("--backup-dir %s is in the data directory, and would be lost with it: choose another directory", c.BackupDir)
	case strings.HasPrefix(data, backups):
		return fmt.Errorf("--backup-dir %s contains the data directory, so copies of it would contain the keys: choose another directory", c.BackupDir)
	}
	return nil
}

// resolvedDir returns an absolute path without links, which ends with a slash. The directory may be missing.
func resolvedDir(path string) string {
	path, _ = filepath.Abs(path) // without a working directory, the start fails anyway
	if path == filepath.Dir(path) {
		return path
	}

	resolved, err := filepath.EvalSymlinks(path)
	if err != nil {
		resolved = resolvedDir(filepath.Dir(path)) + filepath.Base(path)
	}
	return strings.TrimSuffix(resolved, "/") + "/"
}

// newBackups returns nil without Config.BackupDir.
func (n *Node) newBackups(source backup.Source, outputs *output.Stream) *backup.Schedule {
	if n.cfg.BackupDir == "" {
		return nil
	}

	cfg := n.backupsConfig(source)
	cfg.Ready = func(ctx context.Context) bool {
		ctx, cancel := context.WithTimeout(ctx, backupWait)
		defer cancel()

		events, eventsErr := n.events.log.Info(ctx)
		_, _, outputErr := outputs.Erased(ctx)
		return eventsErr == nil && events.LastSeq > 0 && outputErr == nil
	}
	return backup.NewSchedule(cfg)
}

func (n *Node) backupsConfig(source backup.Source) backup.ScheduleConfig {
	dir, _ := filepath.Abs(n.cfg.BackupDir) // as in resolvedDir
	stream := strings.ToLower(n.members.State().Stream.ID)

	return backup.ScheduleConfig{
		Dir: dir, Every: n.cfg.BackupEvery, Keep: n.cfg.BackupKeep, Owner: n.cfg.name() + "-" + stream[max(len(stream)-installationChars, 0):],
		Backup: backup.Config{Source: source, Prefix: n.cfg.Prefix, Version: n.cfg.Version},
		Paused: n.scheduler.Held,
		Record: func(ctx context.Context, made api.RecordBackup) error { return n.service.RecordBackup(ctx, made) },
		Data:   n.dir, DiskSize: disk.Size, Clock: time.Now, Logger: n.cfg.Logger,
	}
}

// backupsOnDataDisk is for the forecast, which runs before the start has made the schedule.
func (n *Node) backupsOnDataDisk() (bytes int64, count int) {
	if !n.phase.Started() || n.backups == nil {
		return 0, 0
	}

	bytes, count = n.backups.OnDataDisk()
	return n.fileUsage.historyIn(bytes, n.forecast.Bytes()), count
}

// runBackups makes the scheduled backups until ctx ends.
func (n *Node) runBackups(ctx context.Context) {
	if n.backups == nil {
		return
	}
	n.cfg.Logger.Info("scheduled backups are on; they do not contain secrets.key, so keep a copy of that file",
		"dir", n.cfg.BackupDir, "every", n.cfg.BackupEvery, "keep", n.cfg.BackupKeep)

	ended := make(chan struct{})
	go func() {
		defer close(ended)
		n.backups.Run(ctx)
	}()

	<-ctx.Done()
	select {
	case <-ended:
	case <-time.After(backupWait): // the next start cleans up, as after a kill
	}
}
