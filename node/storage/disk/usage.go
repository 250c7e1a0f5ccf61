package disk

import (
	"io/fs"
	"path/filepath"
)

// Usage sums up the sizes of the files in a folder. It leaves out what it cannot read, as files come and go meanwhile.
func Usage(dir string) (bytes int64) {
	// The separator makes it follow a folder that is a link.
	_ = filepath.WalkDir(dir+string(filepath.Separator), func(_ string, entry fs.DirEntry, err error) error { // it returns no error
		if err == nil && entry.Type().IsRegular() {
			if info, err := entry.Info(); err == nil {
				bytes += info.Size()
			}
		}
		return nil
	})
	return bytes
}
