package server

import (
	"cmp"
	"context"
	"math"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/service"
	"github.com/belfryhq/belfry/node/service/runfiles"
	"github.com/belfryhq/belfry/node/storage/backup"
	"github.com/belfryhq/belfry/node/storage/disk"
	"github.com/belfryhq/belfry/node/storage/filestream"
)

const (
	// By default, files take at most 1/filesDiskShare of the disk.
	filesDiskShare = 4
	// filesReserves is how many reserves of the disk files leave free. Below that, the node warns of an almost full disk.
	filesReserves = 4
	// sweepIdles is the pause between two sweeps of files, in Config.Idle.
	sweepIdles = 60
	// uploadGrace is how long an upload waits for its item.
	uploadGrace = time.Hour
)

// openFiles prepares the files of runs, before the scheduler starts.
func (n *Node) openFiles() error {
	conn, err := n.nats.NodeConn("files") // a separate connection, so that no commit waits behind a chunk
	if err != nil {
		return err
	}

	js, err := jetstream.New(conn)
	if err != nil {
		return err
	}

	n.files = filestream.New(js, n.cfg.Prefix)
	n.fileKeeper = runfiles.New(runfiles.Config{
		Scheduler: n.scheduler, Stream: n.files, Room: n.roomForFiles, Logger: n.cfg.Logger,
		FileBytes: n.cfg.MaxFileSize, TotalBytes: cmp.Or(n.cfg.MaxFilesTotal, n.defaultFilesTotal()), Keep: n.cfg.KeepFiles,
		UploadGrace: uploadGrace,
	})
	return nil
}

// answerFile is scheduler.Config.Files. The keeper needs the scheduler, so it is made later.
func (n *Node) answerFile(ctx context.Context, by command.RunningAttempt, in wire.FileRequest) (wire.FileResult, error) {
	return n.fileKeeper.Answer(ctx, by, in)
}

func (n *Node) defaultFilesTotal() int64 {
	capacity, _, _ := disk.Size(n.cfg.DataDir) // the start has measured the same disk before
	if n.external != nil {
		capacity = n.external.MaxStore() / int64(n.external.Replicas()) // the account pays for each replica
	}

	const mebibyte = 1 << 20
	return min(capacity/filesDiskShare/mebibyte*mebibyte, runfiles.DefaultTotalBytes)
}

func (n *Node) roomForFiles() int64 {
	if n.external != nil {
		return math.MaxInt64
	}

	_, free, _ := disk.Size(n.cfg.DataDir) // the last measurement may be several files old
	_, reserve := n.disk.Free()
	return free - filesReserves*reserve
}

// sweepFiles expires files while this node leads. A purge during a backup could cost that backup other chunks.
func (n *Node) sweepFiles(ctx context.Context) {
	every := min(sweepIdles*n.cfg.Idle, max(n.cfg.KeepFiles, time.Second))
	n.fileKeeper.Run(ctx, every, func(ctx context.Context) bool {
		return n.scheduler.Leader() == n.cfg.name() && backup.CheckIdle(ctx, n.conn, n.cfg.Prefix) == nil
	})
}

// fileSettings must agree among members, since those of the leader apply.
func (c Config) fileSettings() []service.Setting {
	total := "the default"
	if c.MaxFilesTotal != 0 {
		total = eventlog.Size(c.MaxFilesTotal).String()
	}

	return []service.Setting{
		service.PublicSetting("--max-file-size", eventlog.Size(c.MaxFileSize).String()),
		service.PublicSetting("--max-files-total", total),
		service.PublicSetting("--keep-files", eventlog.Duration(c.KeepFiles).String()),
	}
}
