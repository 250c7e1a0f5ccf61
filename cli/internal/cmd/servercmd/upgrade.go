//go:build !windows

package servercmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/node/server"
	"github.com/belfryhq/belfry/node/storage/datadir"
)

type upgradeOptions struct {
	dataDir string
	log     logOptions
}

// Upgrade is belfry upgrade.
func Upgrade() cmdkit.Command {
	return cmdkit.Group("upgrade", "prepare a data directory for this release, while the old one serves", prepareCommand(), discardCommand())
}

func prepareCommand() cmdkit.Command {
	var opts upgradeOptions
	return cmdkit.Command{
		Name: "prepare", Usage: "build the store of this release beside a running node, so that the restart takes seconds",
		Notes:   "Run it with the new program, on the node's machine, as root or as the node's user. It only reads the node's files. You can interrupt it, and a further call continues.",
		Example: "nice ./belfry upgrade prepare --data /var/lib/belfry",
		Flags:   append(bind.Flags{opts.dataFlag()}, opts.log.flags()...),
		Run:     opts.prepare,
	}
}

func discardCommand() cmdkit.Command {
	var opts upgradeOptions
	return cmdkit.Command{
		Name: "discard", Usage: "delete a prepared store, if you put off the upgrade",
		Example: "./belfry upgrade discard --data /var/lib/belfry",
		Flags:   bind.Flags{opts.dataFlag()},
		Run:     opts.discard,
	}
}

func (o *upgradeOptions) dataFlag() bind.Flag {
	return bind.String(&o.dataDir, "data", "data `DIR` of the node, which may run").Required()
}

func (o *upgradeOptions) prepare(ctx context.Context, s *cmdkit.Session) error {
	if err := becomeOwner(o.dataDir); err != nil {
		return err
	}
	log, closeLog, err := o.log.open(s.Term.Errs)
	if err != nil {
		return err
	}
	limitHeap()

	seq, err := server.PrepareUpgrade(ctx, server.Config{DataDir: o.dataDir, Logger: log})
	closeLog() // the notes follow the log

	switch {
	case err != nil && ctx.Err() != nil:
		return errors.New("interrupted: run the command again to continue")
	case err != nil:
		return lasting(err)
	case s.JSON:
		return s.Term.PrintAsJSON(map[string]any{"prepared": seq > 0, "seq": seq})
	case seq == 0:
		s.Term.Note("nothing to prepare: this program can start on %s as it is", o.dataDir)
	default:
		s.Term.Note("the store is prepared up to sequence %d: the next start of this program uses it", seq)
	}
	return nil
}

func (o *upgradeOptions) discard(_ context.Context, s *cmdkit.Session) error {
	if err := becomeOwner(o.dataDir); err != nil {
		return err
	}
	if err := server.DiscardUpgrade(o.dataDir); err != nil {
		return lasting(err)
	}

	s.Term.Note("%s has no prepared store now", o.dataDir)
	return nil
}

// becomeOwner makes root continue as the node's user. The node could not read root's files, and root would follow that
// user's links. The identity file names the user, since the directory itself may be a mount point of root's.
func becomeOwner(dataDir string) error {
	identity := filepath.Join(dataDir, datadir.IdentityFile)
	info, err := os.Lstat(identity)
	if errors.Is(err, fs.ErrPermission) { // a node's advice, to change the owner, would break the one that runs there
		return input.Usagef("you may not read %s: run the command as the node's user, or as root", dataDir)
	}
	if err != nil {
		return nil //nolint:nilerr // the next step explains it
	}

	owner := info.Sys().(*syscall.Stat_t)
	switch self := os.Geteuid(); {
	case self == int(owner.Uid):
		return nil
	case owner.Uid == 0 && syscall.Access(identity, readWrite) == nil: // through its group, as with Kubernetes' fsGroup
		return nil
	case self != 0:
		return input.Usagef("%s belongs to user %d: run the command as that user, or as root", dataDir, owner.Uid)
	}

	err = syscall.Setgroups(groupsOf(owner.Uid))
	if err == nil {
		err = syscall.Setgid(int(owner.Gid))
	}
	if err == nil {
		err = syscall.Setuid(int(owner.Uid))
	}
	if err != nil {
		return fmt.Errorf("cannot continue as user %d, who owns %s (%w): run the command as that user", owner.Uid, dataDir, err)
	}

	if _, err := os.Lstat(identity); errors.Is(err, fs.ErrPermission) {
		return input.Usagef("user %d, who owns %s, may not reach it from here: give --data the path that the node uses", owner.Uid, dataDir)
	}
	return nil
}

// readWrite is the mode R_OK|W_OK of access(2).
const readWrite = 6

// groupsOf returns the groups of a user, or none for a user without an account, as in a container.
func groupsOf(uid uint32) (groups []int) {
	account, err := user.LookupId(strconv.FormatUint(uint64(uid), 10))
	if err != nil {
		return nil
	}

	ids, _ := account.GroupIds() // most directories need no further group
	for _, id := range ids {
		if group, err := strconv.Atoi(id); err == nil {
			groups = append(groups, group)
		}
	}
	return groups
}
