package datadir

import (
	"errors"
	"os"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/auth/clusterkey"
)

// startFiles are what a node writes before it belongs to a cluster and has events. The identity is the last one,
// because a start refuses the others without it.
var startFiles = []string{raftDir, "python", StoreDir, SnapshotFile, credential.CertificateFile, IdentityFile}

// Discard undoes a first start that was refused: it leaves the directory as Open found it. So the next start may
// have another name. If the directory was in use before, its files stay. Call Close afterwards.
func (d *Dir) Discard() error {
	if d.wasEmpty {
		for _, name := range startFiles {
			if err := os.RemoveAll(d.Join(name)); err != nil {
				return err
			}
		}
	}
	if d.wasEmpty && !d.hadKey { // this start may have made a key, which is still unused
		if err := os.RemoveAll(d.Join(clusterkey.File)); err != nil {
			return err
		}
	}
	if d.wasEmpty && !d.hadGitIgnore {
		if err := os.RemoveAll(d.Join(gitIgnoreFile)); err != nil {
			return err
		}
	}
	if d.hadLock {
		return nil
	}
	return os.Remove(d.lock.Name())
}

// WasEmpty tells whether this is the first start in the directory.
func (d *Dir) WasEmpty() bool { return d.wasEmpty }

// abandon is Discard and Close, after err.
func (d *Dir) abandon(err error) error { return errors.Join(err, d.Discard(), d.Close()) }
