package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/blocks"
)

// LastingError is the error of a data directory that no start can use until somebody acts.
type LastingError struct{ Err error }

func (e *LastingError) Error() string { return e.Err.Error() }

// Unwrap returns Err.
func (e *LastingError) Unwrap() error { return e.Err }

// lasting makes err a LastingError, unless the operating system refused something, such as room on the disk: that may
// pass.
func lasting(err error) error {
	if _, passes := errors.AsType[syscall.Errno](err); err == nil || passes {
		return err
	}
	return &LastingError{err}
}

func notWritable(err error, dir, flag string) error {
	return fmt.Errorf("data directory %s is not writable (%w): %s", dir, cause(err), remedy(err, dir, flag))
}

// remedy returns what to do if a data directory cannot be used. It advises another directory only if
// this one has no data of Belfry. Otherwise all events would seem lost.
func remedy(err error, dir, flag string) string {
	_, found := os.Stat(filepath.Join(dir, IdentityFile))
	switch {
	case errors.Is(err, syscall.ENOSPC):
		return "make room"
	case errors.Is(err, fs.ErrPermission) && found == nil:
		return takeOwnership(dir)
	case errors.Is(err, fs.ErrPermission) && errors.Is(found, fs.ErrPermission):
		return "if it is Belfry's, " + takeOwnership(dir) + "; if not, choose another with " + flag
	case errors.Is(err, syscall.EROFS) && found == nil:
		return "mount the disk so that it can be written"
	}
	return "choose another with " + flag
}

// takeOwnership returns the command that gives a data directory to the user of this process.
func takeOwnership(dir string) string {
	return fmt.Sprintf("as root, run \"chown -R %s %s && chmod -R u+rwX %s\"", userName(), dir, dir)
}

func userName() string {
	if u, err := user.Current(); err == nil {
		return u.Username
	}
	return strconv.Itoa(os.Geteuid())
}

// cause returns a file error without its path, which the message already has.
func cause(err error) error {
	var path *fs.PathError
	if errors.As(err, &path) {
		return path.Err
	}
	return err
}

// restore says how to restore a missing or damaged file.
func restore(what string) string {
	return fmt.Sprintf("restore %s from a copy of the data directory, replace the whole directory with that copy, or run \"belfry restore\" with a backup", what)
}

// IsDamage tells whether a file is damaged. It is false if this process only lacks permission, open
// files or disk space.
func IsDamage(fault *blocks.Fault) bool {
	return !slices.ContainsFunc([]error{fs.ErrPermission, syscall.EMFILE, syscall.ENFILE, syscall.ENOSPC, syscall.EDQUOT, syscall.EROFS}, func(err error) bool { return errors.Is(fault, err) })
}

// Explain adds to the error of a file in a data directory what the operator can do.
func Explain(err error, dir string) error {
	fault, path := new(blocks.Fault), new(fs.PathError)
	switch {
	case errors.As(err, &fault):
	case errors.As(err, &path):
		fault = &blocks.Fault{File: path.Path, Err: path.Err}
	default:
		return err
	}
	switch {
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("user %s may not read and write %s: %s", userName(), fault.File, takeOwnership(dir))
	case errors.Is(err, syscall.EMFILE), errors.Is(err, syscall.ENFILE):
		return fmt.Errorf("%s cannot be opened (%w): raise the limit of open files, with \"ulimit -n\" or LimitNOFILE= of systemd", fault.File, fault.Err)
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		return fmt.Errorf("%s cannot be written (%w): make room", fault.File, fault.Err)
	case errors.Is(err, syscall.EROFS):
		return fmt.Errorf("%s cannot be written (%w): mount the disk so that it can be written", fault.File, fault.Err)
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%w: %s is missing: %s", eventlog.ErrDamaged, fault.File, restore("it"))
	}
	return fmt.Errorf("%w: %w: %s", eventlog.ErrDamaged, fault, restore("that file"))
}
