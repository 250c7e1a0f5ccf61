package runcmd

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// nameBytesMax is the longest name on common file systems.
const nameBytesMax = 255

var (
	// unsafeInName matches what would leave the directory, hide a file, look like a flag, control a terminal, or fail on Windows.
	unsafeInName = regexp.MustCompile(`^[-. ]|[. ]$|[/\\:*?"<>|\p{Cc}\x{202A}-\x{202E}\x{2066}-\x{2069}]`)
	// deviceName matches the devices that Windows has in each directory.
	deviceName = regexp.MustCompile(`(?i)^(con|conin\$|conout\$|prn|aux|nul|(com|lpt)[\d¹²³]) *(\.|$)`)
)

// localNames has the names of one download, in lower case, since some file systems ignore case.
type localNames map[string]bool

// take returns a safe and unused name for a file that a function has named.
func (taken localNames) take(name string) string {
	name = unsafeInName.ReplaceAllString(name, "_")
	if name == "" || deviceName.MatchString(name) {
		name = "_" + name
	}

	local := withSuffix(name, "")
	for n := 2; taken[strings.ToLower(local)]; n++ {
		local = withSuffix(name, fmt.Sprintf("-%d", n))
	}

	taken[strings.ToLower(local)] = true
	return local
}

// withSuffix inserts a suffix before the extension, and shortens the name to fit.
func withSuffix(name, suffix string) string {
	extension := filepath.Ext(name)
	if len(extension) > nameBytesMax/2 {
		extension = ""
	}

	stem := strings.TrimSuffix(name, extension)
	stem = stem[:min(len(stem), nameBytesMax-len(suffix)-len(extension))]
	return strings.ToValidUTF8(stem, "") + suffix + extension
}

func checkTarget(path string, overwrite bool) error {
	info, err := os.Lstat(path)
	switch {
	case errors.Is(err, os.ErrNotExist):
		return nil
	case err != nil:
		return fmt.Errorf("%s cannot be written (%w): choose another --dir", path, errors.Unwrap(err))
	case info.IsDir():
		return fmt.Errorf("%s is a directory: choose another --dir", path)
	case !overwrite:
		return fmt.Errorf("%s exists: add --overwrite, or choose another --dir", path)
	}
	return nil
}

// writeWhole gives a file its name only after write has succeeded. It replaces a link, and never follows it.
func writeWhole(path string, overwrite bool, write func(io.Writer) error) error {
	dir := filepath.Dir(path)
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return fmt.Errorf("%w: choose another --dir", err)
	}

	partial, err := os.CreateTemp(dir, ".belfry-partial-*")
	if err != nil {
		return fmt.Errorf("%s cannot be written (%w): choose another --dir", path, errors.Unwrap(err))
	}
	defer os.Remove(partial.Name()) //nolint:errcheck // it is gone after the rename

	if err := cmp.Or(write(partial), partial.Sync(), partial.Close()); err != nil {
		return err
	}
	if err := checkTarget(path, overwrite); err != nil { // a download takes time
		return err
	}
	return os.Rename(partial.Name(), path)
}
