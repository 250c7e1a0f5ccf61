package atomicfile_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/belfryhq/belfry/exec/sys/atomicfile"
)

func TestWriteReplacesAFileAfterACrash(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	os.WriteFile(path, []byte("old"), 0o600)
	os.WriteFile(path+".new", []byte("left by a crash"), 0o600)

	if err := atomicfile.Write(path, ".new", []byte("new"), 0o600); err != nil {
		t.Fatal(err)
	}

	if content, _ := os.ReadFile(path); string(content) != "new" {
		t.Errorf("the file has %q, want new", content)
	}
}

func TestAFailedWriteLeavesNoTemporaryFile(t *testing.T) {
	folder := t.TempDir()

	if err := atomicfile.Write(folder, ".new", []byte("new"), 0o600); err == nil {
		t.Error("Write replaced a folder, want an error")
	}

	if _, err := os.Stat(folder + ".new"); err == nil {
		t.Error("the temporary file still exists")
	}
}
