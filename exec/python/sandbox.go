package python

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"golang.org/x/sys/unix"
)

// Level is a level of isolation. Each level includes the restrictions of the one before it.
type Level string

// The levels; see shim/belfry_shim/isolation/sandbox.py.
const (
	LevelNone       Level = "none"
	LevelProcess    Level = "process"
	LevelRestricted Level = "restricted"
	LevelIsolated   Level = "isolated"
)

// Levels returns all levels, the least isolated first.
func Levels() []Level {
	return []Level{LevelNone, LevelProcess, LevelRestricted, LevelIsolated}
}

func (l Level) rank() int { return slices.Index(Levels(), l) }

// limitsFiles says whether functions can only use the paths that they are given.
func (l Level) limitsFiles() bool { return l.rank() >= LevelRestricted.rank() }

// Offer is a level, and whether this machine supports it.
type Offer struct {
	Level Level  `json:"level"`
	Why   string `json:"why,omitzero"` // why the machine does not support it, or ""
	// Gaps says which protections of a supported level the kernel is missing, or is "".
	Gaps string `json:"gaps,omitzero"`
}

// Offers returns all levels. New has tried each of them on this machine.
func (r *Runtime) Offers() (all []Offer) {
	for _, l := range Levels() {
		all = append(all, Offer{Level: l, Why: r.sandboxes.why[l], Gaps: r.sandboxes.kernelGaps(l)})
	}
	return all
}

// Level returns the level of functions that do not ask for a higher one.
func (r *Runtime) Level() Level { return r.sandboxes.level }

// sandboxes are the levels on this machine.
type sandboxes struct {
	why   map[Level]string // for each level, why this machine does not support it, or ""
	level Level            // of functions that do not ask for a higher one

	isDefault      bool // the operator has chosen no level
	landlock       int  // the kernel's version of it, or 0
	ownUsers       bool // workers have users of their own
	protectProcess bool // the level process keeps functions from Config.Protected

	knowsOwnFiles bool               // Config.Protected is set
	exposed       map[Level][]string // for each level, those of its paths that stay open
}

// newSandboxes takes the level from the Config. Without one there, it takes the highest level up to restricted that this
// machine supports, but see Config.NewInstallation. ownUsers says that workers have users of their own.
func newSandboxes(cfg Config, found hello, ownUsers bool) (sandboxes, error) {
	s := sandboxes{why: found.Levels, level: cfg.Sandbox, landlock: found.Landlock, ownUsers: ownUsers, protectProcess: found.ProtectProcess}
	s.knowsOwnFiles = len(cfg.Protected) > 0
	s.exposed = found.Exposed

	if cfg.Sandbox != "" {
		if why := s.why[cfg.Sandbox]; why != "" {
			return sandboxes{}, fmt.Errorf("the sandbox %s is not available (%s): ask for a lower level with --sandbox", cfg.Sandbox, why)
		}
		return s, nil
	}

	s.isDefault = true
	s.level = highestDefault(cfg, s.why)

	if s.level == LevelRestricted && !s.limitsSignals() && !cfg.NewInstallation {
		s.level = LevelProcess
		cfg.Logger.Warn("functions run in a weaker sandbox, because they may rely on files that earlier releases left open", "reason", s.gaps())
	}
	if s.level == LevelProcess && s.protectProcess && s.knowsOwnFiles {
		cfg.Logger.Info("functions cannot create files directly in a protected data directory, not even SQLite's journal: " +
			"move their files out of the data directory, or use --sandbox process")
	}
	return s, nil
}

// highestDefault returns the highest level up to restricted that this machine supports.
func highestDefault(cfg Config, why map[Level]string) Level {
	for _, l := range []Level{LevelRestricted, LevelProcess} {
		if why[l] == "" {
			return l
		}
		cfg.Logger.Warn("functions run in a weaker sandbox, because this machine does not support a better one", "unsupported", string(l), "reason", why[l])
	}
	return LevelNone
}

// levelFor returns the level for a function that asks for at least the level want.
func (s sandboxes) levelFor(want string) (Level, error) {
	l := Level(want)
	if want == "" || l.rank() <= s.level.rank() && l.rank() >= 0 {
		return s.level, nil
	}
	if l.rank() < 0 {
		return "", fmt.Errorf("there is no sandbox %q", want)
	}
	if why := s.why[l]; why != "" {
		return "", fmt.Errorf("the function wants the sandbox %s, and this executor reaches %s (%s)", l, s.level, why)
	}
	return l, nil
}

// warnOfExposed logs that functions can reach Belfry's own files.
func (s sandboxes) warnOfExposed(cfg Config) {
	if s.level.limitsFiles() && len(s.exposed[s.level]) > 0 {
		cfg.Logger.Warn("functions run in a weaker sandbox, because files of Belfry lie in a directory that they can read", "reason", s.gaps())
	}
}

// warnOfPrivate logs that one private path opens the private files in all others. The kernel has no such right for a
// single path.
func warnOfPrivate(cfg Config, level Level, private []string) {
	if len(private) > 0 && len(cfg.Read)+len(cfg.Write) > 0 && level.limitsFiles() {
		cfg.Logger.Warn("functions may read root's private files in all directories of --read and --write, because only root may read this path: "+
			"open it, and the directories above it, to their group", "path", private[0], "group", usersGroup)
	}
}

// checkPaths returns an error if functions cannot read a path of Config.Read, or write to one of Config.Write. ownUsers says
// that functions have users of their own, with the group usersGroup.
func checkPaths(cfg Config, ownUsers bool) error {
	for _, path := range cfg.Read {
		need := uint32(unix.R_OK)
		if info, err := os.Stat(path); err == nil && info.IsDir() {
			need |= unix.X_OK
		}
		switch err := unix.Faccessat(unix.AT_FDCWD, path, need, unix.AT_EACCESS); {
		case errors.Is(err, unix.EACCES):
			return fmt.Errorf("functions cannot read %s with the rights of Belfry's user: as the owner of the directory, run chmod -R a+rX %s", path, path)
		case err != nil:
			return fmt.Errorf("functions cannot read %s: %w", path, err)
		}
	}
	for _, path := range cfg.Write {
		info, err := os.Stat(path)
		if err != nil {
			return fmt.Errorf("functions cannot write to %s: %w", path, err)
		}
		need := os.FileMode(unix.W_OK)
		if info.IsDir() {
			need |= unix.X_OK
		}
		switch err := unix.Faccessat(unix.AT_FDCWD, path, uint32(need), unix.AT_EACCESS); {
		case errors.Is(err, unix.EROFS):
			return fmt.Errorf("functions cannot write to %s, which is read-only for Belfry: mount it so that it can be written, or add it to ReadWritePaths= of Belfry's systemd unit", path)
		case errors.Is(err, unix.EACCES):
			return cannotWrite(path, os.Getegid())
		case err != nil:
			return fmt.Errorf("functions cannot write to %s: %w", path, err)
		}
		if ownUsers && !groupMay(info, need) {
			return cannotWrite(path, usersGroup)
		}
	}
	return nil
}

// checkCache returns an error if workers with users of their own cannot reach the environments in a directory.
func checkCache(dir string) error {
	for at := dir; at != filepath.Dir(at); at = filepath.Dir(at) {
		if info, err := os.Stat(at); err == nil && !groupMay(info, unix.X_OK) {
			return fmt.Errorf("functions cannot enter %s to read their packages: run chmod a+x on it, or name another directory with --package-cache", at)
		}
	}
	return nil
}

// groupMay tells whether workers with users of their own have the rights of need: by their group, or because everybody has them.
func groupMay(info os.FileInfo, need os.FileMode) bool {
	mode := info.Mode().Perm()
	s, ok := info.Sys().(*syscall.Stat_t)
	return ok && s.Gid == usersGroup && mode>>3&need == need || mode&need == need
}

func cannotWrite(path string, group int) error {
	return fmt.Errorf("functions cannot write to %s with the rights of their group %d: chgrp -R %d %s && chmod -R g+rwX %s", path, group, group, path, path)
}

// sandboxConfig is the part of the sandbox that is the same for all workers. The parent gets it at its
// start.
type sandboxConfig struct {
	// OwnUser is the first id in a block of OwnUsers user ids. It is reserved for the process that
	// kills workers; workers get the others. If it is nil, workers run as the executor's user.
	OwnUser  *int `json:"own_user"`
	OwnUsers int  `json:"own_users"`
	// Group is the group of workers with users of their own.
	Group int `json:"group"`
	// Read and Write are copied from the Config.
	Read  []string `json:"read"`
	Write []string `json:"write"`
	// Protected is Config.Protected, as absolute paths. ProtectProcess says that it also applies at the level process.
	Protected      []string `json:"protected"`
	ProtectProcess bool     `json:"protect_process"`
	// Work holds the workers' directories. The parent removes it when it ends.
	Work string `json:"work"`
}

func newSandboxConfig(cfg Config, own resources) sandboxConfig {
	c := sandboxConfig{Read: cfg.Read, Write: cfg.Write, Work: own.work, ProtectProcess: cfg.Sandbox == ""}
	for _, path := range cfg.Protected {
		absolute, err := filepath.Abs(path) // it fails if the working directory is gone, and then so is the file
		if path != "" && err == nil {
			c.Protected = append(c.Protected, absolute)
		}
	}

	if own.users != nil {
		c.OwnUser, c.OwnUsers, c.Group = &own.users.first, usersBlock, usersGroup
	}
	return c
}
