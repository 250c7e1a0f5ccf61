//go:build !windows

package backup_test

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/storage/backup"
)

func TestRestartsNeitherAddNorDelayBackups(t *testing.T) {
	withNode(t, func(n *testNode) {
		for range 15 {
			n.restart(5 * time.Hour)
		}

		n.wantFiles("20000103 20000104")
		n.wantProblem("")
		if got := n.recorded.Load(); got != 4 {
			n.t.Errorf("75 hours have %d backups, want 4", got)
		}
	})
}

func TestOnlyTheOwnerReadsBackups(t *testing.T) {
	withNode(t, func(n *testNode) {
		n.restart(0)

		for _, path := range []string{n.cfg.Dir, n.cfg.Dir + "/belfry-20000101T000000Z-n1.tar"} {
			if info, err := os.Stat(path); err != nil || info.Mode().Perm()&0o077 != 0 {
				n.t.Errorf("%s is %v (%v)", path, info, err)
			}
		}
	})
}

func TestAClockJumpCausesOneBackupAndKeepsTheOrder(t *testing.T) {
	withNode(t, func(n *testNode) {
		n.restart(time.Hour)

		n.clockOffset.Store(int64(366 * day))
		n.pass(time.Hour)
		n.wantFiles("20000101 20010101")

		n.clockOffset.Store(0)
		n.pass(day + time.Hour)
		n.wantFiles("20000101 20000102")
		n.wantProblem("")
	})
}

func TestANodeDeletesOnlyWhatItHasWritten(t *testing.T) {
	for name, catalog := range map[string]string{
		"an emptied node":             "",
		"a truncated catalog":         `{"complete":[`,
		"a wrong name in the catalog": `{"complete":[{"name":"notes.txt"}]}`,
	} {
		t.Run(name, func(t *testing.T) {
			withNode(t, func(n *testNode) {
				n.restart(day)
				for _, name := range []string{"notes.txt", "belfry-19990101T000000Z-n2.tar.partial"} {
					os.WriteFile(filepath.Join(n.cfg.Dir, name), nil, 0o600)
				}

				n.cfg.Data = dataDir(n.t.TempDir())
				if catalog != "" {
					n.cfg.Data.Replace("belfry-backups.json", []byte(catalog))
				}
				n.restart(3 * day) // its first backup is in the same second as the last one before

				n.wantFiles("belfry-19990101T000000Z-n2.tar.partial 20000101 20000102 20000104 20000105 notes.txt")
			})
		})
	}
}

func TestAFileThatWasMovedAwayDoesNotCount(t *testing.T) {
	withNode(t, func(n *testNode) {
		n.restart(day)
		os.Remove(n.cfg.Dir + "/belfry-20000102T000000Z-n1.tar")

		n.restart(day)

		n.wantFiles("20000101 20000103")
	})
}

func TestAnotherDirectoryGetsABackupAtOnce(t *testing.T) {
	withNode(t, func(n *testNode) {
		n.restart(time.Hour)

		n.cfg.Dir = n.t.TempDir()
		n.restart(0)

		n.wantFiles("20000101")
	})
}

func TestAFailedBackupIsAProblemAndDeletesNothing(t *testing.T) {
	for want, fault := range map[string]func(*backup.ScheduleConfig){
		"no quorum": func(cfg *backup.ScheduleConfig) {
			cfg.Backup.Source = func(context.Context, string, io.Writer) (api.SavedStream, error) {
				return api.SavedStream{}, errors.New("no quorum")
			}
		},
		"cannot be restored": func(cfg *backup.ScheduleConfig) { cfg.Backup.Source = sourceOf("no events") },
		"less than 5120 MiB": func(cfg *backup.ScheduleConfig) {
			cfg.DiskSize = func(string) (int64, int64, error) { return 100 << 30, 5 << 30, nil }
		},
	} {
		t.Run(want, func(t *testing.T) {
			withNode(t, func(n *testNode) {
				n.restart(day)
				good := n.cfg

				fault(&n.cfg)
				n.restart(day + time.Minute)
				n.wantFiles("20000101 20000102")
				n.wantProblem(want)

				n.cfg = good
				n.restart(0)
				n.wantFiles("20000102 20000103")
				n.wantProblem("")
			})
		})
	}
}

func TestABackupStopsWhenTheDiskFillsMeanwhile(t *testing.T) {
	withNode(t, func(n *testNode) {
		var measurements atomic.Int64
		n.cfg.DiskSize = func(string) (int64, int64, error) { return 400 << 20, (104 - measurements.Add(1)) << 20, nil }
		n.cfg.Backup.Source = func(_ context.Context, _ string, to io.Writer) (api.SavedStream, error) {
			const skippedFrame = "\xff\x06\x00\x00S2sTwO\xfe\x00\x00\x80" // announces 8 MiB of padding
			written, err := to.Write(append([]byte(skippedFrame), make([]byte, 8<<20)...))
			if written != 3<<20 {
				n.t.Errorf("%d bytes were written, want the 3 MiB above the headroom", written)
			}
			return api.SavedStream{}, err
		}

		n.restart(0)

		n.wantFiles("")
		n.wantProblem("less than 100 MiB")
	})
}

func TestAFailedBackupIsRetriedWithinAnHour(t *testing.T) {
	withNode(t, func(n *testNode) {
		os.WriteFile(n.cfg.Dir, nil, 0o600)
		n.restart(9 * day)
		n.wantProblem("not a directory")

		os.Remove(n.cfg.Dir)
		n.pass(time.Hour)

		n.wantFiles("20000110")
		n.wantProblem("")
	})
}

func TestABackupThatNeverEndsIsOverdueDespiteRestarts(t *testing.T) {
	withNode(t, func(n *testNode) {
		n.cfg.Backup.Source = func(ctx context.Context, _ string, _ io.Writer) (api.SavedStream, error) {
			<-ctx.Done()
			return api.SavedStream{}, ctx.Err()
		}

		n.restart(2 * time.Hour)
		n.wantProblem("")

		n.restart(time.Minute)
		n.wantProblem("overdue since 2000-01-01T00:00:00Z")

		n.stop()
		n.wantFiles("")
	})
}

func TestANodeThatWasKilledDuringABackupPausesBeforeTheNext(t *testing.T) {
	withNode(t, func(n *testNode) {
		n.cfg.Data.Replace("belfry-backups.json", []byte(`{"pending":{"name":"belfry-20000101T000000Z-n1.tar","began":"2000-01-01T00:00:00Z"}}`))

		n.restart(9 * time.Minute)
		n.wantFiles("")

		n.restart(time.Minute)
		n.wantFiles("20000101")
	})
}

func TestRecoveryModeSuspendsBackups(t *testing.T) {
	withNode(t, func(n *testNode) {
		var paused atomic.Bool
		n.cfg.Paused = paused.Load
		n.restart(day)

		paused.Store(true)
		n.pass(day + 3*time.Hour)
		n.wantFiles("20000101 20000102")
		n.wantProblem("")

		paused.Store(false)
		n.pass(time.Second)
		n.wantFiles("20000102 20000103")
	})
}
