package datadir

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/clusterkey"
	"github.com/belfryhq/belfry/node/auth/secretkey"
)

const gitIgnoreFile = ".gitignore"

// The patterns name Belfry's files one by one, since "*" would also hide those that a user puts beside them.
var (
	keyPatterns  = []string{clusterkey.File + "*", secretkey.File + "*", credential.File + "*", credential.CertificateFile + "*"}
	nodePatterns = []string{
		IdentityFile + "*", "belfry-*.json*", lockFile, api.LocalAccessFile + "*", "losses.json*",
		natsDir + "/", natsDir + ".*-*/", raftDir + "/", StoreDir + "/", "python/", Former + "/",
		ackedFile, ReclaimedFile, ReclaimedFile + ".new", SnapshotFile,
	}
)

// HideFromGit makes git ignore the files of the node. The default data directory lies in the working directory, which is
// often a repository.
func (d *Dir) HideFromGit() error { return ignore(d.Path, slices.Concat(keyPatterns, nodePatterns)) }

// HideKeysFromGit makes git ignore the keys in any directory. Call it before a key is written there.
func HideKeysFromGit(dir string) error { return ignore(dir, keyPatterns) }

// ignore adds the missing patterns to the .gitignore of a directory, and keeps the lines that it has.
func ignore(dir string, patterns []string) error {
	path := filepath.Join(dir, gitIgnoreFile)
	content, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}

	if len(content) == 0 && !isWorkingDir(dir) { // there the user will add lines, and commit the file
		patterns = append([]string{gitIgnoreFile}, patterns...)
	}

	present := strings.Fields(string(content))
	var missing []string
	for _, pattern := range patterns {
		if !slices.Contains(present, "/"+pattern) {
			missing = append(missing, "/"+pattern)
		}
	}
	if len(missing) == 0 {
		return nil
	}

	text := "# The keys and the data of Belfry\n" + strings.Join(missing, "\n") + "\n"
	if len(content) > 0 {
		text = "\n" + text
	}

	file, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = file.WriteString(text)
	return errors.Join(err, file.Close())
}

func isWorkingDir(dir string) bool {
	given, _ := os.Stat(dir) // SameFile is false for nil
	working, _ := os.Stat(".")
	return os.SameFile(given, working)
}
