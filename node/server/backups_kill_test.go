package server

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/storage/backup"
	"github.com/belfryhq/belfry/node/storage/disk"
	"github.com/belfryhq/belfry/testing/natstest"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// The node runs in a child process, which sends itself SIGKILL at an exact point of its second backup. It keeps only one
// backup, so an early deletion would leave none.
func TestAScheduledBackupRestoresAfterAKillDuringTheNext(t *testing.T) {
	setting.Long(t)
	if point := os.Getenv("BACKUP_KILL_POINT"); point != "" {
		backUpUntilKilled(t, os.Getenv("BACKUP_KILL_DIR"), point)
	}

	for point, want := range map[string]struct{ complete, partial int }{
		"reading":      {1, 1},
		"half written": {1, 1},
		"catalog 2":    {2, 0}, // renamed, and still listed as pending
		"catalog 3":    {1, 0}, // the first one is deleted, and still listed
	} {
		t.Run(point, func(t *testing.T) {
			root := t.TempDir()
			child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestAScheduledBackupRestoresAfterAKillDuringTheNext$")
			child.Env = append(os.Environ(), "BACKUP_KILL_POINT="+point, "BACKUP_KILL_DIR="+root)
			if out, err := child.CombinedOutput(); fmt.Sprint(err) != "signal: killed" {
				t.Fatalf("the node was not killed: %v\n%s", err, out)
			}

			complete, partial := glob(root+"/backups/*.tar"), glob(root+"/backups/*.partial")
			if len(complete) != want.complete || len(partial) != want.partial {
				t.Fatalf("the kill has left %v and %v, want %+v", complete, partial, want)
			}
			for _, path := range complete {
				checkRestoresAnn(t, path)
			}

			cfg := quietConfig(t)
			cfg.DataDir, cfg.BackupDir, cfg.BackupEvery, cfg.BackupKeep = root+"/data", root+"/backups", time.Second, 1
			startWith(t, cfg)
			wait.Until(t, "a new backup has replaced all that the kill has left", func() bool {
				left := glob(root + "/backups/*")
				return len(left) == 1 && left[0] > complete[len(complete)-1] && filepath.Ext(left[0]) == ".tar"
			})
		})
	}
}

func backUpUntilKilled(t *testing.T, root, point string) {
	n := startSingle(t, root+"/data")
	c := adminOf(t, n)
	must(t, func() (api.User, error) { return c.Users().Create(t.Context(), api.UserInput{ID: "ann"}) })

	for range 3 { // so that the file takes more than one write
		noise := make([]byte, 500_000)
		rand.Read(noise)
		if _, err := natstest.JetStream(t, n.conn).Publish(t.Context(), "belfry.logs.local.noise", noise); err != nil {
			t.Fatal(err)
		}
	}

	isSecond, saves := false, 0
	reach := func(reached string) {
		if isSecond && reached == point {
			syscall.Kill(os.Getpid(), syscall.SIGKILL)
			select {}
		}
	}

	cfg := n.backupsConfig(func(ctx context.Context, kind string, to io.Writer) (api.SavedStream, error) {
		defer reach("reading")
		return c.SaveStream(ctx, kind, to)
	})
	cfg.Dir, cfg.Every, cfg.Keep = root+"/backups", time.Millisecond, 1
	cfg.Ready = func(context.Context) bool { return true }
	cfg.Record = func(context.Context, api.RecordBackup) error {
		isSecond, saves = true, 0
		return nil
	}
	cfg.DiskSize = func(dir string) (total, free int64, err error) {
		if info, err := os.Stat(glob(dir + "/*.partial")[0]); err == nil && info.Size() > 0 {
			reach("half written")
		}
		return disk.Size(dir)
	}
	cfg.Data = watchedDir{n.dir, func() {
		saves++
		reach("catalog " + strconv.Itoa(saves))
	}}

	backup.NewSchedule(cfg).Run(wait.Context(t))
	t.Fatalf("no backup has reached %q", point)
}

type watchedDir struct {
	backup.DataDir
	beforeReplace func()
}

func (d watchedDir) Replace(name string, content []byte) error {
	d.beforeReplace()
	return d.DataDir.Replace(name, content)
}

func checkRestoresAnn(t *testing.T, path string) {
	t.Helper()
	cfg := quietConfig(t)
	cfg.Restore = must(t, func() (*backup.File, error) { return backup.Open(path) })
	if err := Restore(t.Context(), cfg); err != nil {
		t.Fatal(err)
	}

	if _, err := adminOf(t, startSingle(t, cfg.DataDir)).Ask(t.Context(), "user", "get", api.Get{ID: "ann"}); err != nil {
		t.Errorf("after the restore of %s: %v", path, err)
	}
}

func adminOf(t *testing.T, n *Node) *client.Client {
	t.Helper()
	conn, err := n.CallerConn("test")
	if err != nil {
		t.Fatal(err)
	}
	return client.New(conn, api.Admin)
}
