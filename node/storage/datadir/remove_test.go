package datadir

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestADirectoryDeletesOnlyItsOwnFiles(t *testing.T) {
	for name, c := range map[string]struct {
		remove       func(*Dir) error
		ours, theirs []string
	}{
		"an interrupted restore starts again": {
			remove: (*Dir).Clear,
			ours:   []string{"nats/jetstream/BELFRY/streams/BELFRY_EVENTS/meta.inf", "raft/raft.db", "raft/snapshots/2-7-1767225600000/state.bin", "state/000004.sst", "reached"},
			theirs: []string{"nats/jetstream/SHOP/meta.inf", "raft/notes", "raft/snapshots/monday/disk.img", "state/notes", "snapshot/disk.img"},
		},
		"cluster init starts again": {
			remove: (*Dir).RemoveFormer,
			ours:   []string{"before-cluster/belfry.json", "before-cluster/backup.tar", "before-cluster/backup.tar.partial-1"},
			theirs: []string{"before-cluster/notes"},
		},
		"history is erased":                   {remove: (*Dir).RemoveSnapshot, ours: []string{"snapshot"}},
		"history is erased beside a namesake": {remove: (*Dir).RemoveSnapshot, theirs: []string{"snapshot/disk.img"}},
	} {
		t.Run(name, func(t *testing.T) {
			d := &Dir{Path: t.TempDir()}
			err := errors.Join(os.Symlink(t.TempDir(), d.Join(natsDir)), os.Symlink(t.TempDir(), d.Join(StoreDir)))
			for _, file := range append(c.ours, c.theirs...) {
				err = errors.Join(err, os.MkdirAll(filepath.Dir(d.Join(file)), 0o700), os.WriteFile(d.Join(file), nil, 0o600))
			}

			if err := errors.Join(err, c.remove(d)); err != nil {
				t.Fatal(err)
			}

			for _, file := range c.ours {
				if _, err := os.Stat(d.Join(file)); err == nil {
					t.Errorf("%s still exists", file)
				}
			}
			for _, file := range c.theirs {
				if _, err := os.Stat(d.Join(file)); err != nil {
					t.Error(err)
				}
			}
		})
	}
}
