package datadir

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/oklog/ulid/v2"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/clusterkey"
	"github.com/belfryhq/belfry/node/auth/secretkey"
)

// Identity is the content of belfry.json. It says which node a data directory belongs to.
type Identity struct {
	Mode   string `json:"mode"` // Standalone or Clustered
	Node   string `json:"node"`
	Format int    `json:"format"`
	// Instance is a ULID that names the directory of a member. A node that lost its directory
	// has the old name and another instance.
	Instance string `json:"instance,omitzero"`
	// Member says that the node has joined its cluster, so its Raft store must be there.
	Member bool `json:"member,omitzero"`
	// Served says that a single node has had events, so its event stream must be there.
	Served bool `json:"served,omitzero"`
	// Prefix of subjects and streams, or "" for the default one.
	Prefix string `json:"prefix,omitzero"`
	// External says that the streams are on an external NATS, which the user runs.
	External bool `json:"external,omitzero"`
	// Removed says that the cluster has removed the node. It can never join again.
	Removed bool `json:"removed,omitzero"`
	// Closed says that the node has had a cluster key, so it does not start without one.
	Closed bool `json:"closed,omitzero"`
	// Origin says that the node began with the events of a former Belfry: it is the checksum of the backup, or "adopted".
	Origin string `json:"origin,omitzero"`
	// Restoring is the id of the new event stream until that is complete. Only the command that began it may go on.
	Restoring string `json:"restoring,omitzero"`
	// Sandboxed says that the node began alone and without events, under a release after 0.5.0. So no function relies on the
	// weaker sandbox of earlier releases: see python.Config.NewInstallation.
	Sandboxed bool `json:"sandboxed,omitzero"`
}

// Modes of an Identity.
const (
	Standalone = "standalone"
	Clustered  = "clustered"
)

const (
	// StandaloneName is the name of every single node.
	StandaloneName = "local"
	// Format is the format of the data directories that this release writes. Releases that cannot read its event stream
	// know lower ones only, and refuse the directory.
	Format = 3
)

// ignoredFiles may be in a data directory that still counts as empty. An interrupted start leaves
// some, and file systems have others at their root. Operators put keys there before the first start.
var ignoredFiles = []string{lockFile, IdentityFile + ".new", "lost+found", ".snapshot", gitIgnoreFile, clusterkey.File, secretkey.File}

// identify reads belfry.json and compares it with owner, or writes it into an empty directory.
func (d *Dir) identify(owner Identity) error {
	if _, err := os.Stat(d.Join(IdentityFile)); errors.Is(err, fs.ErrNotExist) {
		return d.adopt(owner)
	}
	if err := d.readIdentity(); err != nil {
		return err
	}
	if d.Identity.Restoring != "" && d.Identity.Origin != owner.Origin {
		return d.Unfinished()
	}
	if problem := d.Identity.mismatch(owner); problem != "" {
		return fmt.Errorf("data directory %s %s", d.Path, problem)
	}
	return nil
}

// ReadIdentity reads belfry.json without locking the directory. The error is fs.ErrNotExist if there is none.
func ReadIdentity(path string) (Identity, error) {
	d := &Dir{Path: path}
	err := d.readIdentity()
	return d.Identity, err
}

func (d *Dir) readIdentity() error {
	file := d.Join(IdentityFile)
	raw, err := os.ReadFile(file)
	if err != nil {
		return fmt.Errorf("%s cannot be read (%w): %s", file, cause(err), remedy(err, d.Path, "--data"))
	}
	if err := json.Unmarshal(raw, &d.Identity); err != nil {
		return fmt.Errorf("%s is damaged (%w): restore it from a copy of the data directory", file, err)
	}
	found := d.Identity
	if found.Format <= 0 || found.Mode != Standalone && found.Mode != Clustered || found.Mode == Standalone && found.Node != StandaloneName {
		return fmt.Errorf("%s is damaged (it is of node %q in mode %q and format %d): restore it from a copy of the data directory", file, found.Node, found.Mode, found.Format)
	}
	if found.Format > Format {
		return fmt.Errorf("data directory %s has format %d, this version of belfry knows %d: use the version that wrote it", d.Path, found.Format, Format)
	}
	return nil
}

// mismatch returns why owner cannot use a directory with this identity, and what to do, or "".
func (i Identity) mismatch(owner Identity) string {
	const another = ", or choose another directory with --data"
	switch {
	case owner.Origin != "" && i.Restoring == "" && owner.Mode == Standalone:
		return "has a node already, and a restore replaces nothing: choose an empty directory with --data"
	case owner.Origin != "" && i.Origin != owner.Origin:
		return "has a node already, and a restore replaces nothing: leave --restore and --adopt out to start that node, or choose an empty directory with --data"
	case i.Mode != owner.Mode && owner.Mode == Clustered:
		return fmt.Sprintf("belongs to a %s node: start it with \"belfry up\"%s", i.Mode, another)
	case i.Mode != owner.Mode:
		return fmt.Sprintf("belongs to a %s node: start it with \"belfry node\"%s", i.Mode, another)
	case i.Node != owner.Node:
		return fmt.Sprintf("belongs to node %s, not %s: give that --name%s", i.Node, owner.Node, another)
	case i.Prefix != owner.Prefix:
		return fmt.Sprintf("belongs to a Belfry with --prefix %s, not %s: give that%s", i.PrefixOrDefault(), owner.PrefixOrDefault(), another)
	case i.External && !owner.External:
		return "is of a node whose streams are on an external NATS: name it with --nats" + another
	case i.External != owner.External:
		return "is of a node that runs NATS itself: leave --nats out" + another
	case i.Removed:
		return fmt.Sprintf("is of node %s, which was removed from its cluster for good: choose an empty one with --data, and another --name or --replace-lost", i.Node)
	}
	return ""
}

// IsClosed tells whether the directory has a cluster key, or has had one.
func (d *Dir) IsClosed() bool { return d.Identity.Closed || d.hasKey() }

func (d *Dir) hasKey() bool {
	_, err := os.Lstat(d.Join(clusterkey.File))
	return err == nil
}

// PrefixOrDefault returns the prefix of subjects and streams.
func (i Identity) PrefixOrDefault() string { return cmp.Or(i.Prefix, string(api.DefaultPrefix)) }

// adopt writes owner into an empty directory.
func (d *Dir) adopt(owner Identity) error {
	entries, err := os.ReadDir(d.Path)
	if err != nil {
		return err
	}
	for _, e := range entries {
		switch {
		case slices.Contains(ignoredFiles, e.Name()):
		case strings.HasPrefix(e.Name(), clusterkey.File): // an editor has left it, or has added an ending
			return fmt.Errorf("the new data directory %s has %s: name the key %s, and remove other copies", d.Path, e.Name(), clusterkey.File)
		case strings.HasPrefix(e.Name(), secretkey.File):
			return fmt.Errorf("the new data directory %s has %s: name the key %s, and remove other copies", d.Path, e.Name(), secretkey.File)
		case owner.Origin != "":
			return fmt.Errorf("data directory %s has %s, and a restore replaces nothing: choose an empty directory with --data", d.Path, e.Name())
		default:
			return fmt.Errorf("data directory %s has %s but no %s: restore the missing file from a copy of the directory, or, if the directory is not Belfry's, choose an empty one with --data", d.Path, e.Name(), IdentityFile)
		}
	}

	d.wasEmpty = true
	d.hadKey = d.hasKey()
	d.hadGitIgnore = slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == gitIgnoreFile })
	return d.Update(func(i *Identity) {
		*i = owner
		i.Format = Format
		if i.Mode == Clustered {
			i.Instance = ulid.Make().String()
		}
	})
}

// Update calls change with a copy of the identity, and stores that if it differs.
func (d *Dir) Update(change func(*Identity)) error {
	changed := d.Identity
	if change(&changed); changed == d.Identity {
		return nil
	}
	raw, err := json.Marshal(changed, jsontext.WithIndent("  "))
	if err != nil {
		return err
	}
	if err := d.Replace(IdentityFile, append(raw, '\n')); err != nil {
		return err
	}
	d.Identity = changed
	return nil
}

// RefuseEarlierReleases has all releases that cannot read this one's event stream refuse the directory.
func (d *Dir) RefuseEarlierReleases() error {
	return d.Update(func(i *Identity) { i.Format = Format })
}

// CheckRaftStore returns a LastingError if a member has lost its Raft store. Without it, the member could vote
// a second time, against what it has agreed to.
func (d *Dir) CheckRaftStore() error {
	store := d.Join(raftDir, "raft.db")
	if _, err := os.Stat(store); !d.Identity.Member || !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return lasting(fmt.Errorf("%s is gone, and with it what node %s has agreed to: restore it, or start a new node with another --name and an empty --data, and when that is ready run \"belfry cluster remove %s\"", store, d.Identity.Node, d.Identity.Node))
}
