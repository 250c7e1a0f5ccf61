package project

import (
	"bytes"
	"os"
	"path/filepath"

	"github.com/go-git/go-git/v5/plumbing/format/index"
)

// tracked returns the absolute paths of the files that git tracks, without starting git. It returns none for an index that
// the library cannot read, such as one with SHA-256.
func (r repository) tracked() map[string]bool {
	content, _ := os.ReadFile(filepath.Join(r.gitDir(), "index")) // a new repository has none

	var read index.Index
	if index.NewDecoder(bytes.NewReader(content)).Decode(&read) != nil {
		return nil
	}

	files := map[string]bool{}
	for _, entry := range read.Entries {
		files[filepath.Join(string(r), entry.Name)] = true
	}
	return files
}
