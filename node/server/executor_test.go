package server

import (
	"os"
	"testing"

	"github.com/belfryhq/belfry/node/storage/backup"
	"github.com/belfryhq/belfry/node/storage/datadir"
)

func TestOnlyAnEmptySingleNodeIsANewInstallation(t *testing.T) {
	member := Config{Cluster: &ClusterConfig{Name: "n1", Expect: 3}}
	for name, c := range map[string]struct {
		cfg  Config
		want bool
	}{
		"a single node":     {Config{}, true},
		"a restored backup": {Config{Restore: &backup.File{}}, false},
		"a member":          {member, false},
	} {
		t.Run(name, func(t *testing.T) {
			dir, err := datadir.Open(t.TempDir(), c.cfg.identity())
			if err != nil {
				t.Fatal(err)
			}
			defer dir.Close()
			if dir.Identity.Sandboxed != c.want {
				t.Errorf("it is new: %t, want %t", dir.Identity.Sandboxed, c.want)
			}

			os.Mkdir(dir.Join(datadir.Former), 0o700)
			err = dir.BecomeMember(member.identity())
			if err != nil || dir.Identity.Sandboxed != c.want {
				t.Errorf("after cluster init it is new: %t (%v), want %t", dir.Identity.Sandboxed, err, c.want)
			}
		})
	}
}
