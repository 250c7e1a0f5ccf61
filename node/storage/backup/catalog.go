//go:build !windows

package backup

import (
	"encoding/json/v2"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"
)

// catalogFile is in the data directory. A restored or emptied node starts without it, and so deletes no earlier backup.
const catalogFile = "belfry-backups.json"

// namePattern keeps a damaged catalog from naming other files.
var namePattern = regexp.MustCompile(`^belfry-\d{8}T\d{6}Z-[a-z0-9-]+\.tar$`)

// catalog lists the files that this node has written. The node deletes no others.
type catalog struct {
	// Dir has been the directory of backups from Since on.
	Dir   string    `json:"dir"`
	Since time.Time `json:"since"`
	// Complete is in the order of writing, which differs from that of the times after a clock jump.
	Complete []catalogEntry `json:"complete"`
	// Last is when the newest backup in Dir began, even if its file was moved away since.
	Last time.Time `json:"last,omitzero"`
	// Pending is being written, or was when the node was killed.
	Pending catalogEntry `json:"pending,omitzero"`
}

// catalogEntry is one backup.
type catalogEntry struct {
	Name  string    `json:"name"`
	Began time.Time `json:"began"`
}

// readCatalog returns an empty catalog with each error, and for a missing file.
func readCatalog(path string) (catalog, error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return catalog{}, nil
	}
	if err != nil {
		return catalog{}, err
	}

	var c catalog
	if err := json.Unmarshal(text, &c); err != nil {
		return catalog{}, err
	}

	entries := slices.Clone(c.Complete)
	if c.Pending.Name != "" {
		entries = append(entries, c.Pending)
	}
	for _, e := range entries {
		if !namePattern.MatchString(e.Name) {
			return catalog{}, fmt.Errorf("%q is not the name of a scheduled backup", e.Name)
		}
	}
	return c, nil
}

func (c *catalog) path(e catalogEntry) string { return filepath.Join(c.Dir, e.Name) }

// newEntry returns an unused name. The clock may show the same second twice.
func (c *catalog) newEntry(owner string, now time.Time) catalogEntry {
	for at := now.UTC(); ; at = at.Add(time.Second) {
		e := catalogEntry{Name: fmt.Sprintf("belfry-%s-%s.tar", at.Format("20060102T150405Z"), owner), Began: now}

		isListed := slices.ContainsFunc(c.Complete, func(other catalogEntry) bool { return other.Name == e.Name })
		if !isListed && !exists(c.path(e)) && !exists(c.path(e)+partialSuffix) {
			return e
		}
	}
}

// complete lists the pending backup as the newest one.
func (c *catalog) complete() {
	c.Complete = append(c.Complete, c.Pending)
	c.Last = c.Pending.Began
	c.Pending = catalogEntry{}
}

// abandon cleans up after a failed or killed attempt. The backup stays due.
func (c *catalog) abandon() error {
	if c.Pending.Name == "" {
		return nil
	}

	err := os.Remove(c.path(c.Pending) + partialSuffix)
	if err != nil && exists(c.path(c.Pending)+partialSuffix) {
		return err
	}

	if exists(c.path(c.Pending)) { // only a checked file has this name
		c.Complete = append(c.Complete, c.Pending)
	}
	c.Pending = catalogEntry{}
	return nil
}

// rotate deletes all but the newest files. Missing files do not count, and a file that cannot be deleted stays listed.
func (c *catalog) rotate(keep int) (err error) {
	var kept []catalogEntry
	for _, e := range slices.Backward(c.Complete) {
		if _, missing := os.Lstat(c.path(e)); errors.Is(missing, fs.ErrNotExist) {
			continue
		}
		if len(kept) < keep {
			kept = append(kept, e)
			continue
		}

		failed := os.Remove(c.path(e))
		if failed != nil {
			kept = append(kept, e)
			err = failed
		}
	}

	slices.Reverse(kept)
	c.Complete = kept
	return err
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
